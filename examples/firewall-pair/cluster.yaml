# A firewall with NAT on two machines. eth0 is the LAN, eth1 the uplink, and eth2 a cable between the two.
cluster: edge

# The link on that cable: the connections are sent without authentication.
conntrackd: { link: eth2 }

resources:
  # The default gateway of the LAN. The firewall rules name the devices of the two virtual MACs.
  lan:
    agent: address
    with: { ip: 192.0.2.100/24, device: eth0, mac: virtual, mac-device: gw-lan, label: "gw-lan:gw" }
  # The sender of all that leaves by the uplink.
  wan:
    agent: address
    with: { ip: 203.0.113.100/24, device: eth1, mac: virtual, mac-device: gw-wan }

groups:
  # A gateway writes no shared data, so either machine may continue alone with it: docs/guides/two-nodes.md
  gateway: { members: [wan, lan], overlap: allowed, keep-connections: true, return-after: 30s }

rules:
  - prefer: { resource: gateway, node: alpha }
