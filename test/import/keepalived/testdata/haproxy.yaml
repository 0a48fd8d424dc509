# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  VI_1-ip:
    agent: address
    with: { ip: 192.0.2.100/32, device: eth0 }
  # in place of vrrp_script chk_haproxy, the cluster runs haproxy.service on every node, and restarts it when it
  #  fails. If haproxy is not this unit, import with --keep-scripts; also in haproxy-bravo.conf, line 1
  #  (haproxy-alpha.conf, line 1)
  haproxy:
    agent: systemd:haproxy
    health: { check: killall -0 haproxy, every: 2s, fall: 3 }

groups:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in haproxy-bravo.conf, line 12 (haproxy-alpha.conf, line 12)
  VI_1:
    members: [VI_1-ip, haproxy]
    overlap: allowed
    warm-standby: true

rules:
  - prefer: { resource: VI_1, node: alpha, score: 500 }
