# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in nopreempt-bravo.conf, line 5 (nopreempt-alpha.conf, line 5)
  database:
    agent: address
    with: { ip: 198.51.100.20/26, device: ens18, label: ens18:db, announce: 60s }
    stickiness: 10000
    overlap: allowed

rules:
  - prefer: { resource: database, node: alpha, score: 10 }
