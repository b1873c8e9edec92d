<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="12" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="ash">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-master-db" name="master-db" value="300"/>
        </instance_attributes>
      </node>
      <node id="2" uname="elm">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-master-db" name="master-db" value="200"/>
        </instance_attributes>
      </node>
      <node id="3" uname="oak">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-master-db" name="master-db" value="100"/>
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
      <clone id="db-clone">
        <primitive id="db" class="ocf" type="Stateful" provider="pacemaker">
          <operations>
            <op name="monitor" interval="14s" role="Promoted" id="db-monitor-interval-14s"/>
            <op name="monitor" interval="17s" role="Unpromoted" id="db-monitor-interval-17s"/>
          </operations>
        </primitive>
        <meta_attributes id="db-clone-meta_attributes">
          <nvpair id="db-clone-meta_attributes-notify" name="notify" value="true"/>
          <nvpair id="db-clone-meta_attributes-promotable" name="promotable" value="true"/>
          <nvpair id="db-clone-meta_attributes-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
      </clone>
      <primitive id="writer" class="ocf" type="IPaddr2" provider="heartbeat">
        <instance_attributes id="writer-instance_attributes">
          <nvpair id="writer-instance_attributes-ip" name="ip" value="192.0.2.41"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="15s" id="writer-monitor-interval-15s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-pdu-elm-1" rsc="pdu" node="elm" score="1"/>
      <rsc_location id="location-pdu-oak-2" rsc="pdu" node="oak" score="2"/>
      <rsc_colocation rsc="writer" with-rsc="db-clone" score="INFINITY" rsc-role="Started" with-rsc-role="Promoted" id="colocation-writer-db-clone-INFINITY"/>
      <rsc_order first="db-clone" then="writer" first-action="promote" then-action="start" id="order-db-clone-writer-mandatory"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="ash" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="pdu" class="stonith" type="fence_apc_snmp">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="b87554752602c49855adc71e52bdb41b"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_post_notify_start_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_pre_notify_promote_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_post_notify_promote_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_14000" operation_key="db_monitor_14000" operation="monitor" crm_feature_set="3.16.1" transition-key="7:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:8;7:-1:8:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="7" rc-code="8" op-status="0" interval="14000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="writer" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="writer_last_0" operation_key="writer_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="53785f76c3088ede6b5ba0e7bb5758ca"/>
            <lrm_rsc_op id="writer_monitor_15000" operation_key="writer_monitor_15000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="15000" op-digest="b4a4ca5af43facb844d5fcd377ba52bc"/>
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
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_post_notify_start_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_pre_notify_promote_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_post_notify_promote_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_17000" operation_key="db_monitor_17000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="17000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="writer" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="writer_last_0" operation_key="writer_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="53785f76c3088ede6b5ba0e7bb5758ca"/>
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
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_post_notify_start_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_pre_notify_promote_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_post_notify_promote_0" operation_key="db_notify_0" operation="notify" crm_feature_set="3.16.1" transition-key="5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;5:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_17000" operation_key="db_monitor_17000" operation="monitor" crm_feature_set="3.16.1" transition-key="6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;6:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="17000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="writer" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="writer_last_0" operation_key="writer_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="53785f76c3088ede6b5ba0e7bb5758ca"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
