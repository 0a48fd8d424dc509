<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>holdfast sites</short>
  <description>Tickets and mirrors between clusters and their arbiter.</description>
  <port protocol="tcp" port="7390"/>
</service>
