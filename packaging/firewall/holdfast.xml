<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>holdfast cluster</short>
  <description>Heartbeats and replication between the nodes of a cluster.</description>
  <port protocol="tcp" port="7400"/>
  <port protocol="udp" port="7400"/>
</service>
