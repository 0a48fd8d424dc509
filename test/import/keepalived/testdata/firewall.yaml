# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  wan-ip:
    agent: address
    with: { ip: 203.0.113.1/28, device: eth0, mac: 00:00:5e:00:01:0a, mac-device: vrrp.10 }
  lan-ip:
    agent: address
    with: { ip: 10.1.0.1/16, device: eth1, mac: 00:00:5e:00:01:0b, mac-device: inside }
  lan-ip-inside-dns:
    agent: address
    with: { ip: 10.1.0.53/16, device: eth1, mac: 00:00:5e:00:01:0b, mac-device: inside, label: inside:dns }

groups:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own (lines 13, 24)
  # in place of the script for conntrackd, the cluster runs conntrackd with a file of its own. On each node:
  #  systemctl disable --now conntrackd (docs/guides/gateways.md) (lines 6, 7, 8)
  firewall:
    members: [wan-ip, lan-ip, lan-ip-inside-dns]
    return-after: 1min
    keep-connections: true
    overlap: allowed

rules:
  - prefer: { resource: firewall, node: alpha, score: 500 }
