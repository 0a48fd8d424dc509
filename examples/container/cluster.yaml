# A container behind a floating IP, on one of three nodes.
#
#   holdfast config check cluster.yaml
#   holdfast apply -f cluster.yaml
cluster: web

resources:
  ip:
    agent: address
    with: { ip: 192.0.2.100/24 }

  web:
    agent: container
    with:
      # A fixed version, so that all nodes run the same one.
      image: docker.io/library/nginx:1.27
      # Only at the floating IP, not at the addresses of the node.
      ports: 192.0.2.100:80:80
      volumes: /var/www/site:/usr/share/nginx/html:ro
      env.TZ: Europe/Paris
      # The start waits for this page. Three failures in a row restart the container.
      health: http://192.0.2.100/
    monitor: { every: 5s }

groups:
  # The members run on the same node. The address starts first and stops last.
  site: { members: [ip, web] }
