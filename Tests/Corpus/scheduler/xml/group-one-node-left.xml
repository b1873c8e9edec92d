<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="16" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-batch-limit" name="batch-limit" value="8"/>
        <nvpair id="cib-bootstrap-options-cluster-recheck-inte" name="cluster-recheck-interval" value="4min"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="ash">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="2" uname="elm"/>
      <node id="3" uname="oak">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="pdu" class="stonith" type="fence_apc_snmp">
        <instance_attributes id="pdu-instance_attributes">
          <nvpair id="pdu-instance_attributes-ip" name="ip" value="192.0.2.9"/>
          <nvpair id="pdu-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="ash:1;elm:2;oak:3"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="pdu-monitor-interval-60s"/>
        </operations>
      </primitive>
      <group id="share">
        <primitive id="disk" class="ocf" type="Filesystem" provider="heartbeat">
          <instance_attributes id="disk-instance_attributes">
            <nvpair id="disk-instance_attributes-device" name="device" value="/dev/vg/share"/>
            <nvpair id="disk-instance_attributes-directory" name="directory" value="/srv/share"/>
            <nvpair id="disk-instance_attributes-fstype" name="fstype" value="ext4"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="25s" id="disk-monitor-interval-25s"/>
          </operations>
        </primitive>
        <primitive id="address" class="ocf" type="IPaddr2" provider="heartbeat">
          <instance_attributes id="address-instance_attributes">
            <nvpair id="address-instance_attributes-cidr_netmask" name="cidr_netmask" value="24"/>
            <nvpair id="address-instance_attributes-ip" name="ip" value="192.0.2.40"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="15s" id="address-monitor-interval-15s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="backup" class="ocf" type="Dummy" provider="pacemaker">
        <meta_attributes id="backup-meta_attributes">
          <nvpair id="backup-meta_attributes-migration-threshold" name="migration-threshold" value="1"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="30s" id="backup-monitor-interval-30s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-pdu-elm-1" rsc="pdu" node="elm" score="1"/>
      <rsc_location id="location-pdu-oak-2" rsc="pdu" node="oak" score="2"/>
      <rsc_location id="location-share-ash-70" rsc="share" node="ash" score="70"/>
      <rsc_location id="location-share-elm-30" rsc="share" node="elm" score="30"/>
      <rsc_location id="location-backup-oak-25" rsc="backup" node="oak" score="25"/>
      <rsc_location id="location-backup-elm-10" rsc="backup" node="elm" score="10"/>
      <rsc_order first="share" then="backup" first-action="start" then-action="start" id="order-share-backup-mandatory"/>
      <rsc_colocation rsc="backup" with-rsc="share" score="-INFINITY" id="colocation-backup-share--INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-meta_attributes-resource-stickiness" name="resource-stickiness" value="40"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="ash" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="pdu" class="stonith" type="fence_apc_snmp">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="b87554752602c49855adc71e52bdb41b"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="heartbeat" type="Filesystem">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f0d51c4886989e83c26d0dc22e2d169e"/>
            <lrm_rsc_op id="disk_monitor_25000" operation_key="disk_monitor_25000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="25000" op-digest="203467e8ec8f5ffacd4116fcdca40544"/>
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="0c435a55b01eac1e502f37e3812ff13e"/>
            <lrm_rsc_op id="address_monitor_15000" operation_key="address_monitor_15000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="15000" op-digest="ab728aa297ebd74d774aaecec51b2573"/>
          </lrm_resource>
          <lrm_resource id="backup" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="backup_last_0" operation_key="backup_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="elm" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="pdu" class="stonith" type="fence_apc_snmp">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="b87554752602c49855adc71e52bdb41b"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="heartbeat" type="Filesystem">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f0d51c4886989e83c26d0dc22e2d169e"/>
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="0c435a55b01eac1e502f37e3812ff13e"/>
          </lrm_resource>
          <lrm_resource id="backup" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="backup_last_0" operation_key="backup_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="oak" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="pdu" class="stonith" type="fence_apc_snmp">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="b87554752602c49855adc71e52bdb41b"/>
            <lrm_rsc_op id="pdu_monitor_60000" operation_key="pdu_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" op-digest="26dd961dd29e510c7cc806c228d23b98"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="heartbeat" type="Filesystem">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f0d51c4886989e83c26d0dc22e2d169e"/>
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="0c435a55b01eac1e502f37e3812ff13e"/>
          </lrm_resource>
          <lrm_resource id="backup" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="backup_last_0" operation_key="backup_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="backup_monitor_30000" operation_key="backup_monitor_30000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="30000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
