<agents>
  <resource-agent name="heartbeat:IPaddr2"><actions>
    <action name="start" timeout="20s" />
    <action name="stop" timeout="20s" />
    <action name="monitor" depth="0" timeout="20s" interval="10s" />
  </actions></resource-agent>
  <resource-agent name="heartbeat:nginx"><actions>
    <action name="start" timeout="40s" />
    <action name="stop" timeout="60s" />
    <action name="monitor" timeout="30s" depth="0" interval="10s" />
    <action name="monitor" timeout="30s" depth="10" interval="30s" />
    <action name="monitor" timeout="45s" depth="20" />
    <action name="monitor" timeout="60s" depth="30" />
  </actions></resource-agent>
  <resource-agent name="heartbeat:Filesystem"><actions>
    <action name="start" timeout="60s" />
    <action name="stop" timeout="60s" />
    <action name="monitor" depth="0" timeout="40s" interval="20s" />
  </actions></resource-agent>
  <resource-agent name="heartbeat:pgsql"><actions>
    <action name="start" timeout="120s" />
    <action name="stop" timeout="120s" />
    <action name="monitor" depth="0" timeout="30s" interval="30s"/>
    <action name="monitor" depth="0" timeout="30s" interval="29s" role="Promoted" />
    <action name="promote" timeout="120s" />
    <action name="demote" timeout="120s" />
    <action name="notify" timeout="90s" />
    <action name="methods" timeout="5s" />
  </actions></resource-agent>
  <resource-agent name="pacemaker:ping"><actions>
    <action name="start" timeout="60s" />
    <action name="stop" timeout="20s" />
    <action name="monitor" depth="0" timeout="60s" interval="10s"/>
  </actions></resource-agent>
  <resource-agent name="pacemaker:Dummy"><actions>
    <action name="start" timeout="20s" />
    <action name="stop" timeout="20s" />
    <action name="monitor" timeout="20s" interval="10s" depth="0"/>
    <action name="migrate_to" timeout="20s" />
    <action name="migrate_from" timeout="20s" />
  </actions></resource-agent>
</agents>
