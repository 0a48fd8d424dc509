# Imported from keepalived.conf. Check it with `holdfast config check`.
# left out: no file matches conf.d/*.local (keepalived.conf, line 6)
# left out: router_id, enable_script_security: an option of keepalived's own processes (keepalived.conf, lines
#  2, 3)

cluster: keepalived

nodes:
  alpha: {}

resources:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own (20-instance.conf, line 3)
  # priority 130 of one node: the priorities of the others are missing, so no node is preferred. Import the files
  #  of all nodes together: holdfast import keepalived alpha=FILE bravo=FILE (20-instance.conf, line 1)
  site:
    agent: address
    with: { ip: 192.0.2.20/24, device: eth0 }
    overlap: allowed
    health:
      check: 443
      every: 1s
      timeout: 1s
      fall: 3
      connect-only: true
  port:
    agent: check
    with: { command: bash -c '</dev/tcp/127.0.0.1/443', fall: "1", attribute: port }
    start: { timeout: 1s }
    monitor: { every: 1s, timeout: 1s }

clones:
  port-clone: { of: port }

rules:
  - never: { resource: site, when: port != ok }
