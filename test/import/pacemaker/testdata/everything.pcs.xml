<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="63" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="balanced"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="alpha">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="1"/>
        </instance_attributes>
        <utilization id="nodes-1-utilization">
          <nvpair id="nodes-1-utilization-cpu" name="cpu" value="8"/>
        </utilization>
      </node>
      <node id="2" uname="bravo">
        <instance_attributes id="nodes-2"/>
      </node>
      <node id="3" uname="charlie">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="ipmi-alpha" class="stonith" type="fence_ipmilan">
        <instance_attributes id="ipmi-alpha-instance_attributes">
          <nvpair id="ipmi-alpha-instance_attributes-ip" name="ip" value="alpha-bmc"/>
          <nvpair id="ipmi-alpha-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="alpha"/>
          <nvpair id="ipmi-alpha-instance_attributes-username" name="username" value="admin"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="ipmi-alpha-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="ipmi-bravo" class="stonith" type="fence_ipmilan">
        <instance_attributes id="ipmi-bravo-instance_attributes">
          <nvpair id="ipmi-bravo-instance_attributes-ip" name="ip" value="bravo-bmc"/>
          <nvpair id="ipmi-bravo-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="bravo"/>
          <nvpair id="ipmi-bravo-instance_attributes-username" name="username" value="admin"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="ipmi-bravo-monitor-interval-60s"/>
        </operations>
      </primitive>
      <group id="site">
        <primitive id="ip" class="ocf" type="IPaddr2" provider="heartbeat">
          <instance_attributes id="ip-instance_attributes">
            <nvpair id="ip-instance_attributes-cidr_netmask" name="cidr_netmask" value="24"/>
            <nvpair id="ip-instance_attributes-ip" name="ip" value="192.0.2.10"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="30s" id="ip-monitor-interval-30s"/>
            <op name="start" interval="0s" timeout="20s" id="ip-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="ip-stop-interval-0s"/>
          </operations>
        </primitive>
        <primitive id="files" class="ocf" type="Filesystem" provider="heartbeat">
          <instance_attributes id="files-instance_attributes">
            <nvpair id="files-instance_attributes-device" name="device" value="/dev/sdb1"/>
            <nvpair id="files-instance_attributes-directory" name="directory" value="/srv/www"/>
            <nvpair id="files-instance_attributes-fstype" name="fstype" value="xfs"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="20s" timeout="40s" id="files-monitor-interval-20s"/>
            <op name="start" interval="0s" timeout="60s" id="files-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="60s" id="files-stop-interval-0s"/>
          </operations>
        </primitive>
        <primitive id="web" class="ocf" type="nginx" provider="heartbeat">
          <instance_attributes id="web-instance_attributes">
            <nvpair id="web-instance_attributes-configfile" name="configfile" value="/etc/my site.conf"/>
          </instance_attributes>
          <meta_attributes id="web-meta_attributes">
            <nvpair id="web-meta_attributes-failure-timeout" name="failure-timeout" value="10min"/>
            <nvpair id="web-meta_attributes-migration-threshold" name="migration-threshold" value="3"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="30s" id="web-monitor-interval-10s"/>
            <op name="monitor" interval="30s" timeout="30s" id="web-monitor-interval-30s">
              <instance_attributes id="web-monitor-interval-30s-instance_attributes">
                <nvpair id="web-monitor-interval-30s-instance_attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
            <op name="monitor" interval="60s" timeout="45s" id="web-monitor-interval-60s">
              <instance_attributes id="web-monitor-interval-60s-instance_attributes">
                <nvpair id="web-monitor-interval-60s-instance_attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="20"/>
              </instance_attributes>
            </op>
            <op name="monitor" interval="61" timeout="60s" id="web-monitor-interval-61">
              <instance_attributes id="web-monitor-interval-61-instance_attributes">
                <nvpair id="web-monitor-interval-61-instance_attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="30"/>
              </instance_attributes>
            </op>
            <op name="reload" interval="0s" timeout="40s" id="web-reload-interval-0s"/>
            <op name="start" interval="0s" timeout="40s" id="web-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="60s" id="web-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="site-meta_attributes">
          <nvpair id="site-meta_attributes-critical" name="critical" value="false"/>
        </meta_attributes>
      </group>
      <primitive id="mail" class="systemd" type="postfix">
        <meta_attributes id="mail-meta_attributes">
          <nvpair id="mail-meta_attributes-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <operations>
          <op name="monitor" timeout="1min" interval="60s" id="mail-monitor-interval-60s"/>
          <op name="start" timeout="3min" interval="0s" id="mail-start-interval-0s"/>
          <op name="stop" timeout="2min" interval="0s" id="mail-stop-interval-0s"/>
        </operations>
      </primitive>
      <clone id="db-clone">
        <primitive id="db" class="ocf" type="pgsql" provider="heartbeat">
          <instance_attributes id="db-instance_attributes">
            <nvpair id="db-instance_attributes-rep_mode" name="rep_mode" value="sync"/>
          </instance_attributes>
          <operations>
            <op name="demote" interval="0s" timeout="120s" id="db-demote-interval-0s"/>
            <op name="methods" interval="0s" timeout="5s" id="db-methods-interval-0s"/>
            <op name="monitor" interval="30s" timeout="30s" id="db-monitor-interval-30s"/>
            <op name="monitor" interval="29s" timeout="30s" role="Promoted" id="db-monitor-interval-29s"/>
            <op name="notify" interval="0s" timeout="90s" id="db-notify-interval-0s"/>
            <op name="promote" interval="0s" timeout="120s" id="db-promote-interval-0s"/>
            <op name="start" interval="0s" timeout="120s" id="db-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="120s" id="db-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="db-clone-meta_attributes">
          <nvpair id="db-clone-meta_attributes-notify" name="notify" value="true"/>
          <nvpair id="db-clone-meta_attributes-promotable" name="promotable" value="true"/>
          <nvpair id="db-clone-meta_attributes-promoted-max" name="promoted-max" value="1"/>
        </meta_attributes>
      </clone>
      <clone id="uplink-clone">
        <primitive id="uplink" class="ocf" type="ping" provider="pacemaker">
          <instance_attributes id="uplink-instance_attributes">
            <nvpair id="uplink-instance_attributes-host_list" name="host_list" value="192.0.2.1"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="60s" id="uplink-monitor-interval-10s"/>
          </operations>
        </primitive>
        <meta_attributes id="uplink-clone-meta_attributes">
          <nvpair id="uplink-clone-meta_attributes-interleave" name="interleave" value="true"/>
        </meta_attributes>
      </clone>
      <primitive id="a" class="ocf" type="Dummy" provider="pacemaker">
        <instance_attributes id="a-instance_attributes">
          <nvpair id="a-instance_attributes-state" name="state" value="/run/a"/>
        </instance_attributes>
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="a-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="a-migrate_to-interval-0s"/>
          <op id="a-monitor-interval-7s" name="monitor" interval="7s" on-fail="block"/>
          <op name="reload" interval="0s" timeout="20s" id="a-reload-interval-0s"/>
          <op name="reload-agent" interval="0s" timeout="20s" id="a-reload-agent-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="a-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="a-stop-interval-0s"/>
          <op id="a-monitor-interval-1h" name="monitor" interval="1h">
            <instance_attributes id="params-a-monitor-interval-1h">
              <nvpair name="OCF_CHECK_LEVEL" value="10" id="a-monitor-interval-1h-OCF_CHECK_LEVEL-10"/>
            </instance_attributes>
          </op>
        </operations>
        <meta_attributes id="a-meta_attributes">
          <nvpair id="a-meta_attributes-priority" name="priority" value="2"/>
        </meta_attributes>
        <utilization id="a-utilization">
          <nvpair id="a-utilization-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <primitive id="d" class="ocf" type="Dummy" provider="pacemaker">
        <meta_attributes id="d-meta_attributes">
          <nvpair id="d-meta_attributes-is-managed" name="is-managed" value="false"/>
        </meta_attributes>
        <instance_attributes id="d-instance_attributes">
          <nvpair id="d-instance_attributes-fake" name="fake" value="none"/>
        </instance_attributes>
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="d-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="d-migrate_to-interval-0s"/>
          <op name="reload" interval="0s" timeout="20s" id="d-reload-interval-0s"/>
          <op name="reload-agent" interval="0s" timeout="20s" id="d-reload-agent-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="d-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="d-stop-interval-0s"/>
        </operations>
      </primitive>
      <clone id="copies">
        <group id="more">
          <primitive id="c" class="ocf" type="Dummy" provider="pacemaker">
            <instance_attributes id="c-instance_attributes">
              <nvpair id="c-instance_attributes-fake" name="fake" value="none"/>
            </instance_attributes>
            <operations>
              <op name="migrate_from" interval="0s" timeout="20s" id="c-migrate_from-interval-0s"/>
              <op name="migrate_to" interval="0s" timeout="20s" id="c-migrate_to-interval-0s"/>
              <op name="monitor" interval="10s" timeout="20s" id="c-monitor-interval-10s"/>
              <op name="reload" interval="0s" timeout="20s" id="c-reload-interval-0s"/>
              <op name="reload-agent" interval="0s" timeout="20s" id="c-reload-agent-interval-0s"/>
              <op name="start" interval="0s" timeout="20s" id="c-start-interval-0s"/>
              <op name="stop" interval="0s" timeout="20s" id="c-stop-interval-0s"/>
            </operations>
          </primitive>
          <primitive id="b" class="ocf" type="Dummy" provider="pacemaker">
            <instance_attributes id="b-instance_attributes">
              <nvpair id="b-instance_attributes-fake" name="fake" value="b"/>
            </instance_attributes>
            <operations>
              <op name="migrate_from" interval="0s" timeout="20s" id="b-migrate_from-interval-0s"/>
              <op name="migrate_to" interval="0s" timeout="20s" id="b-migrate_to-interval-0s"/>
              <op name="monitor" interval="10s" timeout="20s" id="b-monitor-interval-10s"/>
              <op name="reload" interval="0s" timeout="20s" id="b-reload-interval-0s"/>
              <op name="reload-agent" interval="0s" timeout="20s" id="b-reload-agent-interval-0s"/>
              <op name="start" interval="0s" timeout="20s" id="b-start-interval-0s"/>
              <op name="stop" interval="0s" timeout="20s" id="b-stop-interval-0s"/>
            </operations>
          </primitive>
        </group>
        <meta_attributes id="copies-meta_attributes">
          <nvpair id="copies-meta_attributes-clone-max" name="clone-max" value="2"/>
        </meta_attributes>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="location-ipmi-alpha-alpha--INFINITY" rsc="ipmi-alpha" node="alpha" score="-INFINITY"/>
      <rsc_location id="location-ipmi-bravo-bravo--INFINITY" rsc="ipmi-bravo" node="bravo" score="-INFINITY"/>
      <rsc_location id="location-site-bravo-20" rsc="site" node="bravo" score="20"/>
      <rsc_location id="location-site-alpha-70" rsc="site" node="alpha" score="70"/>
      <rsc_location id="far" rsc-pattern="^ma" node="charlie" score="10" resource-discovery="never"/>
      <rsc_location id="location-site" rsc="site">
        <rule id="location-site-rule" boolean-op="or" score="-INFINITY">
          <expression id="location-site-rule-expr" operation="lt" attribute="pingd" type="integer" value="1"/>
          <expression id="location-site-rule-expr-1" operation="not_defined" attribute="pingd"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-db-clone" rsc="db-clone">
        <rule id="location-db-clone-rule" boolean-op="and" role="Promoted" score="30">
          <expression id="location-db-clone-rule-expr" operation="eq" attribute="#uname" value="alpha"/>
          <rule id="location-db-clone-rule-rule" boolean-op="or" score="0">
            <expression id="location-db-clone-rule-rule-expr" operation="eq" attribute="rack" value="1"/>
            <expression id="location-db-clone-rule-rule-expr-1" operation="eq" attribute="rack" value="2"/>
          </rule>
        </rule>
      </rsc_location>
      <rsc_location id="location-a" rsc="a">
        <rule id="location-a-rule" score="5">
          <date_expression id="location-a-rule-expr" operation="date_spec">
            <date_spec id="location-a-rule-expr-datespec" hours="9-16" weekdays="1-5"/>
          </date_expression>
        </rule>
      </rsc_location>
      <rsc_location id="later" rsc="a">
        <rule id="later-rule" score="INFINITY">
          <date_expression id="later-rule-expr" operation="in_range" start="2030-01-01">
            <duration id="later-rule-expr-duration" months="2"/>
          </date_expression>
        </rule>
      </rsc_location>
      <rsc_colocation rsc="site" with-rsc="db-clone" score="INFINITY" rsc-role="Started" with-rsc-role="Promoted" id="colocation-site-db-clone-INFINITY"/>
      <rsc_colocation rsc="a" with-rsc="db-clone" score="INFINITY" with-rsc-role="Master" node-attribute="rack" id="colocation-a-db-clone-INFINITY"/>
      <rsc_colocation rsc="mail" with-rsc="site" score="-100" id="colocation-mail-site--100"/>
      <rsc_colocation score="20" id="colocation_set_aaddml">
        <resource_set sequential="false" id="colocation_set_aaddml_set">
          <resource_ref id="a"/>
          <resource_ref id="d"/>
        </resource_set>
        <resource_set id="colocation_set_aaddml_set-1">
          <resource_ref id="mail"/>
        </resource_set>
      </rsc_colocation>
      <rsc_order first="db-clone" then="site" first-action="promote" then-action="start" symmetrical="false" id="order-db-clone-site-mandatory"/>
      <rsc_order first="site" then="mail" kind="Optional" first-action="start" then-action="start" id="order-site-mail-Optional"/>
      <rsc_order id="order_set_aaddge">
        <resource_set action="start" id="order_set_aaddge_set">
          <resource_ref id="a"/>
          <resource_ref id="d"/>
        </resource_set>
        <resource_set id="order_set_aaddge_set-1">
          <resource_ref id="mail"/>
        </resource_set>
      </rsc_order>
      <rsc_ticket loss-policy="stop" ticket="north" rsc="site" id="ticket-north-site"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
      <meta_attributes id="slow">
        <rule id="slow-rule" boolean-op="and" score="INFINITY">
          <rsc_expression id="slow-rule-rsc-Dummy" type="Dummy"/>
        </rule>
        <nvpair id="slow-priority" name="priority" value="5"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op_defaults-meta_attributes">
        <nvpair id="op_defaults-meta_attributes-timeout" name="timeout" value="40s"/>
      </meta_attributes>
    </op_defaults>
    <fencing-topology>
      <fencing-level index="1" devices="ipmi-alpha" target="alpha" id="fl-alpha-1"/>
      <fencing-level index="1" devices="ipmi-bravo" target="bravo" id="fl-bravo-1"/>
    </fencing-topology>
    <tags>
      <tag id="front">
        <obj_ref id="site"/>
        <obj_ref id="mail"/>
      </tag>
    </tags>
    <alerts>
      <alert id="page" path="/usr/local/bin/page">
        <meta_attributes id="page-meta_attributes">
          <nvpair id="page-meta_attributes-timeout" name="timeout" value="15s"/>
        </meta_attributes>
        <instance_attributes id="page-instance_attributes">
          <nvpair id="page-instance_attributes-level" name="level" value="2"/>
        </instance_attributes>
        <recipient id="page-recipient" value="ops@example.org"/>
      </alert>
    </alerts>
  </configuration>
  <status/>
</cib>
