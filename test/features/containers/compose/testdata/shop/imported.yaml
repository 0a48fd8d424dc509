# Imported from a Compose file. Check it with `holdfast config check`.
# left out: the service migrate: it runs once, and a resource must keep running; run it by hand before the
#  others (line 41)
# left out: the service debug: it needs a profile; import it with COMPOSE_PROFILES=debug (line 63)

cluster: shop

resources:
  shop-ip:
    agent: address
    with: { ip: 192.0.2.100/24 }
  # no failover, because only the node of its first start has volume shop_data: write `data: local` to accept
  #  that, `data: shared` if it is on shared or replicated storage, or `data: disposable` if it may begin empty
  #  (line 51)
  # store the value of POSTGRES_PASSWORD first: holdfast secret set shop-postgres_password (line 48)
  # left out: logging: the output goes to the journal: holdfast logs --resource (line 3)
  shop-db:
    agent: container
    with:
      image: docker.io/library/postgres:16
      network: shop
      aliases: db
      volumes: shop_data:/var/lib/postgresql/data
      env.POSTGRES_PASSWORD: secret://shop-postgres_password
      env.PG_VERSION: "16.10"
      health: /bin/sh -c 'pg_isready -U "${POSTGRES_USER:-postgres}" || exit 1'
      fall: "5"
      options: --shm-size=128mb
    start: { timeout: 115s }
    stop: { timeout: 75s }
    monitor: { every: 5s, timeout: 5s }
  # store the secret first: holdfast secret set shop-tls-key < /srv/shop/tls.key (line 28)
  # DATABASE_PASSWORD has the same value as POSTGRES_PASSWORD, and uses its secret (line 24)
  # left out: mem_limit: containers have no limits of control groups (line 38)
  shop-app:
    agent: container
    with:
      image: registry.example/shop/app:8
      command: serve --title 'My shop'
      network: shop
      aliases: app backend
      env.GREETING: |-
        Hello
        world
      env.RELEASE: v8
      env.DATABASE_HOST: db
      env.DATABASE_PASSWORD: secret://shop-postgres_password
      env.PRICE: $5
      secret.tls-key: secret://shop-tls-key
      options: --cap-drop=ALL --init --ulimit=nofile=1024:4096
    stop: { timeout: 13s }
  # /srv/shop/nginx.conf must exist on each node (line 14)
  # left out: logging: the output goes to the journal: holdfast logs --resource (line 3)
  shop-proxy:
    agent: container
    with:
      image: docker.io/library/nginx:1.27
      network: shop
      aliases: proxy
      ports: 80:80 192.0.2.100:8443:443
      volumes: /srv/shop/nginx.conf:/etc/nginx/nginx.conf:ro
    stop: { timeout: 13s }

groups:
  # All run on one node and start in this order. A restart of one also restarts those after it.
  # the networks back, front are one network, shop: each container reaches all others (line 67)
  shop:
    members: [shop-ip, shop-db, shop-app, shop-proxy]
