<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>holdfast coordination servers</short>
  <description>Replication between the coordination servers of a cluster.</description>
  <port protocol="tcp" port="2888"/>
</service>
