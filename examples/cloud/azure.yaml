# A web server on Azure. The address belongs to a load balancer, whose TCP probe on port 61000 finds the active machine.
# With an HTTP probe of /health/web you need no resource `probe`. Rights and preparations: docs/guides/cloud.md.
cluster: shop

fencing:
  devices:
    azure:
      agent: fence_azure_arm
      nodes: { alpha: shop-alpha, bravo: shop-bravo, charlie: shop-charlie }
      with:
        msi: true
        resourceGroup: shop
        subscriptionId: 00000000-0000-0000-0000-000000000000
        power_timeout: 240
      timeout: 5min

resources:
  web:
    agent: systemd:nginx
  # The last member: it starts after the service, and stops before it.
  probe:
    agent: ocf:heartbeat:azure-lb
    with: { port: 61000, nc: /usr/bin/socat }
    monitor: { every: 10s, timeout: 20s }

groups:
  site: { members: [web, probe] }
