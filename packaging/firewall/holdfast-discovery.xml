<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>holdfast service discovery</short>
  <description>HTTP interface, status page and DNS of service discovery.</description>
  <port protocol="tcp" port="8500"/>
  <port protocol="tcp" port="8501"/>
  <port protocol="tcp" port="8600"/>
  <port protocol="udp" port="8600"/>
</service>
