# A web server on Google Cloud. Its address lies outside all subnets of the VPC, and a route leads it to the active
# instance. Rights and preparations: docs/guides/cloud.md.
cluster: shop

fencing:
  devices:
    gce:
      agent: fence_gce
      nodes: { alpha: shop-alpha, bravo: shop-bravo, charlie: shop-charlie }
      with:
        project: shop-project
        power_timeout: 240
      timeout: 5min

resources:
  ip:
    agent: ocf:heartbeat:gcp-vpc-move-route
    with: { ip: 192.0.2.100, vpc_network: default, interface: ens4, route_name: shop-site }
    start: { timeout: 180s }
    # The stop deletes the route, through the API.
    stop: { timeout: 180s }
    monitor: { every: 60s, timeout: 30s }
  web:
    agent: systemd:nginx

groups:
  site: { members: [ip, web] }
