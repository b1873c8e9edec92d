<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="17" num_updates="23" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-symmetric-cluster" name="symmetric-cluster" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="ash">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-tier" name="tier" value="front"/>
        </instance_attributes>
      </node>
      <node id="2" uname="elm">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-tier" name="tier" value="front"/>
        </instance_attributes>
      </node>
      <node id="3" uname="oak">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-tier" name="tier" value="back"/>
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
      <clone id="cache-clone">
        <primitive id="cache" class="ocf" type="Dummy" provider="pacemaker">
          <operations>
            <op name="monitor" interval="20s" id="cache-monitor-interval-20s"/>
          </operations>
        </primitive>
        <meta_attributes id="cache-clone-meta_attributes">
          <nvpair id="cache-clone-meta_attributes-interleave" name="interleave" value="true"/>
        </meta_attributes>
      </clone>
      <primitive id="queue" class="ocf" type="Dummy" provider="pacemaker">
        <operations>
          <op name="monitor" interval="20s" id="queue-monitor-interval-20s"/>
        </operations>
      </primitive>
      <primitive id="worker" class="ocf" type="Dummy" provider="pacemaker">
        <operations>
          <op name="monitor" interval="20s" id="worker-monitor-interval-20s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-pdu-elm-1" rsc="pdu" node="elm" score="1"/>
      <rsc_location id="location-pdu-oak-2" rsc="pdu" node="oak" score="2"/>
      <rsc_location id="location-cache-clone" rsc="cache-clone">
        <rule id="location-cache-clone-rule" score="5">
          <expression id="location-cache-clone-rule-expr" operation="eq" attribute="tier" value="front"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-queue-oak-90" rsc="queue" node="oak" score="90"/>
      <rsc_location id="location-queue-elm-20" rsc="queue" node="elm" score="20"/>
      <rsc_location id="location-worker" rsc="worker">
        <rule id="location-worker-rule" score="15">
          <expression id="location-worker-rule-expr" operation="defined" attribute="tier"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="colocation_set_qewr" score="INFINITY">
        <resource_set id="colocation_set_qewr_set">
          <resource_ref id="queue"/>
          <resource_ref id="worker"/>
        </resource_set>
      </rsc_colocation>
      <rsc_order id="order_set_ceqewr">
        <resource_set id="order_set_ceqewr_set">
          <resource_ref id="cache-clone"/>
          <resource_ref id="queue"/>
          <resource_ref id="worker"/>
        </resource_set>
      </rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="ash" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="pdu" class="stonith" type="fence_apc_snmp">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="b87554752602c49855adc71e52bdb41b"/>
          </lrm_resource>
          <lrm_resource id="cache" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="cache_last_0" operation_key="cache_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="cache_monitor_20000" operation_key="cache_monitor_20000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="20000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="queue" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="queue_last_0" operation_key="queue_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="worker" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="worker_last_0" operation_key="worker_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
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
          <lrm_resource id="cache" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="cache_last_0" operation_key="cache_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="cache_monitor_20000" operation_key="cache_monitor_20000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="20000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="queue" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="queue_last_0" operation_key="queue_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="worker" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="worker_last_0" operation_key="worker_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="oak" in_ccm="false" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="pdu" class="stonith" type="fence_apc_snmp">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="b87554752602c49855adc71e52bdb41b"/>
            <lrm_rsc_op id="pdu_monitor_60000" operation_key="pdu_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="60000" op-digest="26dd961dd29e510c7cc806c228d23b98"/>
          </lrm_resource>
          <lrm_resource id="cache" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="cache_last_0" operation_key="cache_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="queue" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="queue_last_0" operation_key="queue_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="queue_monitor_20000" operation_key="queue_monitor_20000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="20000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="worker" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="worker_last_0" operation_key="worker_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="worker_monitor_20000" operation_key="worker_monitor_20000" operation="monitor" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="20000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
