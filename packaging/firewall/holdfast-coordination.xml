<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>holdfast coordination clients</short>
  <description>Clients of the coordination service, without and with TLS.</description>
  <port protocol="tcp" port="2181"/>
  <port protocol="tcp" port="2281"/>
</service>
