# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in active-active-bravo.conf, line 4 (active-active-alpha.conf, line 4)
  # left out: preempt_delay: keepalived ignores it with state MASTER (active-active-alpha.conf, line 9)
  # left out: preempt_delay: the setting of the node with the highest priority counts for all
  #  (active-active-bravo.conf, line 9)
  first:
    agent: address
    with: { ip: 192.0.2.1/24, device: eth0 }
    overlap: allowed
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in active-active-bravo.conf, line 14 (active-active-alpha.conf, line 14)
  # left out: preempt_delay: keepalived ignores it with state MASTER (active-active-bravo.conf, line 19)
  # left out: preempt_delay: the setting of the node with the highest priority counts for all
  #  (active-active-alpha.conf, line 19)
  second:
    agent: address
    with: { ip: 192.0.2.2/24, device: eth0 }
    overlap: allowed

rules:
  - prefer: { resource: first, node: alpha, score: 500 }
  - prefer: { resource: second, node: bravo, score: 500 }
