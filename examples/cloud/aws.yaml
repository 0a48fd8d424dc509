# A web server on AWS. Its address lies outside the range of the VPC, and a route leads it to the active instance.
# Rights and preparations: docs/guides/cloud.md.
cluster: shop

fencing:
  devices:
    ec2:
      agent: fence_aws
      nodes: { alpha: i-0123456789abcdef0, bravo: i-0123456789abcdef1, charlie: i-0123456789abcdef2 }
      with: { region: eu-central-1, power_timeout: 240 }
      timeout: 5min

resources:
  ip:
    agent: ocf:heartbeat:aws-vpc-move-ip
    with: { ip: 192.0.2.100, routing_table: rtb-0123456789abcdef0, interface: ens5, region: eu-central-1 }
    start: { timeout: 180s }
    monitor: { every: 60s, timeout: 30s }
  web:
    agent: systemd:nginx

groups:
  site: { members: [ip, web] }
