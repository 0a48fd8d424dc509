# Imported from keepalived.conf. Check it with `holdfast config check`.
# left out: virtual_server 192.0.2.90 80: there is no load balancing by LVS; `farms:` does it with HAProxy, and
#  for UDP with nftables (lvs-alpha.conf, line 12)
# left out: virtual_server 192.0.2.90 443: there is no load balancing by LVS; `farms:` does it with HAProxy, and
#  for UDP with nftables (lvs-alpha.conf, line 25)

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  # left out: lvs_sync_daemon_interface: there is no counterpart (lvs-alpha.conf, line 4)
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own (lvs-alpha.conf, line 5)
  balancer:
    agent: address
    with: { ip: 192.0.2.90/24, device: eth0 }
    overlap: allowed

rules:
  - prefer: { resource: balancer, node: alpha, score: 500 }
