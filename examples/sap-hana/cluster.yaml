# SAP HANA with system replication (scale-up) on alpha and bravo, with SUSE's resource agents. charlie only votes.
# The system is HA1 with the instance 10. Install HANA, its replication and the hook first: see README.md.
cluster: hana

options:
  # sapstartsrv starts the database, so only a fence device can make sure that a lost node no longer runs it.
  takeover: fencing

fencing:
  devices:
    ipmi-alpha:
      agent: fence_ipmilan
      nodes: [alpha]
      with: { ip: 192.0.2.201, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-alpha }
    ipmi-bravo:
      agent: fence_ipmilan
      nodes: [bravo]
      with: { ip: 192.0.2.202, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-bravo }
    ipmi-charlie:
      agent: fence_ipmilan
      nodes: [charlie]
      with: { ip: 192.0.2.203, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-charlie }

resources:
  # Reports the site and the role of each node as attributes.
  hana-topology:
    agent: ocf:suse:SAPHanaTopology
    with: { SID: HA1, InstanceNumber: "10" }
    start: { timeout: 10min }
    stop: { timeout: 5min }
    monitor: { every: 10s, timeout: 10min }

  hana-database:
    agent: ocf:suse:SAPHana
    with:
      SID: HA1
      InstanceNumber: "10"
      # After a crash of the primary the secondary takes over, which is faster than a restart.
      PREFER_SITE_TAKEOVER: true
      # A former primary becomes the secondary, and its data is overwritten. With false, you register it by hand.
      AUTOMATED_REGISTER: true
      # Seconds between the last signs of life of two primaries before the older one is registered.
      DUPLICATE_PRIMARY_TIMEOUT: 7200
    start: { timeout: 1h }
    stop: { timeout: 1h }
    promote: { timeout: 1h }
    demote: { timeout: 6min }
    monitor:
      - { every: 61s, timeout: 12min }
      - { every: 60s, timeout: 12min, role: promoted }

  primary-address:
    agent: address
    with: { ip: 192.0.2.155/24 }
    # The agent leaves its score on a node in standby. This keeps the primary in place when that node returns.
    stickiness: 1000

clones:
  topology: { of: hana-topology, max: 2, interleave: true }
  # The agent refuses any other number of copies.
  hana: { of: hana-database, max: 2, interleave: true, promotable: true }

rules:
  - never: { resource: topology, node: charlie }
  - never: { resource: hana, node: charlie }
  - order: { first: topology, then: hana, optional: true }
  - together: { dependent: primary-address, with: promoted hana }
  # Clients reach a database only after its takeover.
  - order: { first: promote hana, then: start primary-address }
