# Imported from keepalived.conf. Check it with `holdfast config check`.
# with keepalived, the last node has the addresses. Here a majority of the 3 nodes must work
#  (docs/concepts/lease.md)

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}
  charlie: {}

resources:
  # left out: virtual_router_id, unicast_src_ip, unicast_peer: only for VRRP; the nodes of holdfast find each
  #  other over encrypted links of their own (lines 11, 13, 14, 15, 16)
  cloud:
    agent: address
    with: { ip: 10.20.0.100/24, device: ens5 }
    overlap: allowed
  cloud-notify:
    agent: notify
    with: { follows: 10.20.0.100, master: /usr/local/bin/move-address.sh 10.20.0.100, devices: ens5 }

clones:
  cloud-notify-clone: { of: cloud-notify, overlap: allowed }

rules:
  - prefer: { resource: cloud, node: alpha, score: 1000 }
  - prefer: { resource: cloud, node: bravo, score: 500 }
