# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in track-interface-bravo.conf, line 4 (track-interface-alpha.conf, line 4)
  router:
    agent: address
    with: { ip: 192.0.2.30/24, device: eth0 }
    overlap: allowed
  link-eth1:
    agent: check
    with: { command: grep -qsx 1 /sys/class/net/eth1/carrier, fall: "1", attribute: link-eth1 }
    start: { timeout: 1s }
    monitor: { every: 1s, timeout: 1s }
  link-eth2:
    agent: check
    with: { command: grep -qsx 1 /sys/class/net/eth2/carrier, fall: "1", attribute: link-eth2 }
    start: { timeout: 1s }
    monitor: { every: 1s, timeout: 1s }

clones:
  link-eth1-clone: { of: link-eth1 }
  link-eth2-clone: { of: link-eth2 }

rules:
  - prefer: { resource: router, node: alpha, score: 200 }
  - never: { resource: router, when: link-eth1 != ok }
  - prefer: { resource: router, when: link-eth2 != failed, score: 400 }
