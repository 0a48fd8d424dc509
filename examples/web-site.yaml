# A web server behind a floating IP, on any of three nodes.
# Check it with `holdfast config check web-site.yaml`, then `holdfast apply -f web-site.yaml`.
cluster: demo

resources:
  ip:
    agent: address
    with: { ip: 192.0.2.100/24 } # a free address of your network
  web:
    # The unit of the package nginx. The cluster starts it, so stop it first: systemctl stop nginx
    agent: systemd:nginx
    # The nodes ask whether it answers at the floating address: docs/concepts/health.md
    health: http
    start: { timeout: 40s }
    monitor: { every: 10s, timeout: 20s }

# The members of a group run on the same node: the address starts first, then the web server.
groups:
  site: { members: [ip, web] }

rules:
  - prefer: { resource: site, node: alpha, score: 100 }
