# Imported from keepalived.conf. Check it with `holdfast config check`.
# left out: router_id: an option of keepalived's own processes; also in pair-bravo.conf, line 3
#  (pair-alpha.conf, line 3)

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  # left out: virtual_router_id, advert_int, authentication: only for VRRP; the nodes of holdfast find each other
  #  over encrypted links of their own; also in pair-bravo.conf, lines 9, 11, 12 (pair-alpha.conf, lines 9, 11, 12)
  VI_WEB:
    agent: address
    with: { ip: 192.0.2.10/24, device: eth0 }
    overlap: allowed

rules:
  - prefer: { resource: VI_WEB, node: alpha, score: 500 }
