# Imported from keepalived.conf. Check it with `holdfast config check`.
# left out: router_id, lvs_id: an option of keepalived's own processes (lines 5, 6)

cluster: keepalived

resources:
  VI_1-ip:
    agent: address
    with: { ip: 192.0.2.250/32, device: eth0:1 }
  VI_1-ip-eth0:
    agent: address
    with: { ip: 192.0.2.249/32, device: eth0 }
  # in place of vrrp_script chk_squid, the cluster runs squid.service on every node, and restarts it when it
  #  fails. If squid is not this unit, import with --keep-scripts (line 9)
  squid:
    agent: systemd:squid
    health: { check: pidof squid, every: 1s }

groups:
  # left out: '192.0.2.250./24' is not an IP address (line 26)
  # left out: brd 192.0.2.255, scope link of 192.0.2.249/32: there is no counterpart (line 27)
  # left out: virtual_router_id, mcast_src_ip, authentication: only for VRRP; the nodes of holdfast find each
  #  other over encrypted links of their own (lines 17, 20, 21)
  # left out: track_script chk_gone: it is not defined (line 31)
  # left out: frobnicate: there is no counterpart (line 34)
  # left out: nopreempt: keepalived ignores it with state MASTER (line 19)
  # priority 100 of one node: the priorities of the others are missing, so no node is preferred. Import the files
  #  of all nodes together: holdfast import keepalived alpha=FILE bravo=FILE (line 13)
  VI_1:
    members: [VI_1-ip, VI_1-ip-eth0, squid]
    overlap: allowed
    warm-standby: true

alerts:
  mail:
    mail: [root@localhost]
