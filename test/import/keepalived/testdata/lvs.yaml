# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  # left out: lvs_sync_daemon_interface: connections through a farm end when another balancer takes over; also in
  #  lvs-bravo.conf, line 4 (lvs-alpha.conf, line 4)
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in lvs-bravo.conf, line 5 (lvs-alpha.conf, line 5)
  balancer:
    agent: address
    with: { ip: 192.0.2.90/24, device: eth0 }
    overlap: allowed

rules:
  - prefer: { resource: balancer, node: alpha, score: 500 }
  - together: { dependent: balancer, with: lvs-192.0.2.90-80, score: 20000 }
  - order: { first: lvs-192.0.2.90-80, then: balancer, optional: true }
  - together: { dependent: balancer, with: lvs-192.0.2.90-443, score: 20000 }
  - order: { first: lvs-192.0.2.90-443, then: balancer, optional: true }

farms:
  # the back ends of a farm see the address of the balancer, not that of the client. Without direct routing they
  #  must listen at their own address, and their answers pass the balancer. A back end on a balancer itself must
  #  not listen on all addresses at port 80, because the farm needs that port
  #  (docs/start/coming-from-keepalived.md#virtual-servers); also in lvs-bravo.conf, line 12 (lvs-alpha.conf, line
  #  12)
  lvs-192.0.2.90-80:
    on: [alpha, bravo]
    listen: [192.0.2.90:80]
    own-addresses: false
    mode: tcp
    algorithm: roundrobin
    check: { timeout: 3s, every: 6s, rise: 1 }
    overlap: allowed
    to: 192.0.2.91:80
  # the back ends of a farm see the address of the balancer, not that of the client. Without direct routing they
  #  must listen at their own address, and their answers pass the balancer. A back end on a balancer itself must
  #  not listen on all addresses at port 443, because the farm needs that port
  #  (docs/start/coming-from-keepalived.md#virtual-servers); also in lvs-bravo.conf, line 25 (lvs-alpha.conf, line
  #  25)
  lvs-192.0.2.90-443:
    on: [alpha, bravo]
    listen: [192.0.2.90:443]
    own-addresses: false
    mode: tcp
    overlap: allowed
    to: 192.0.2.91:443
