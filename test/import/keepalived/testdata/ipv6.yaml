# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  six-ip:
    agent: address
    with: { ip: "fe80::66/64,2001:db8:1::66/64,192.0.2.66/24", device: eth0 }
    variants:
      - when: node = bravo
        with: { device: enp1s0 }
  six-ip-eth1:
    agent: address
    with: { ip: 2001:db8:2::66/64, device: eth1 }

groups:
  # left out: preferred_lft forever of 2001:db8:2::66/64: there is no counterpart; also in ipv6-bravo.conf, line
  #  14 (ipv6-alpha.conf, line 14)
  # left out: version, virtual_router_id, advert_int: only for VRRP; the nodes of holdfast find each other over
  #  encrypted links of their own; also in ipv6-bravo.conf, lines 2, 5, 7 (ipv6-alpha.conf, lines 2, 5, 7)
  six:
    members: [six-ip, six-ip-eth1]
    overlap: allowed

rules:
  - prefer: { resource: six, node: alpha, score: 1000 }
