# Imported from a Compose file. Check it with `holdfast config check`.
# left out: the service debug: it needs a profile; import it with COMPOSE_PROFILES=debug (line 63)

cluster: shop

resources:
  shop-ip:
    agent: address
    with: { ip: 192.0.2.100/24 }
  # no failover, because only the node of its first start has volume shop_data: write `data: local` to accept
  #  that, `data: shared` if its data is on shared or replicated storage, or `data: disposable` if it may start
  #  empty (line 51)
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
    restarts: unlimited
    independent: true
  # it runs at each start on a node, and must end within the timeout of its start (line 41)
  shop-migrate:
    agent: container
    with: { image: registry.example/shop/app:8, command: migrate, network: shop, aliases: migrate, finish: required }
    start: { timeout: 10min }
    stop: { timeout: 13s }
    restarts: unlimited
    independent: true
  # store the secret first: holdfast secret set shop-tls-key < /srv/shop/tls.key (line 28)
  # DATABASE_PASSWORD has the same value as POSTGRES_PASSWORD, and uses its secret (line 24)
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
      finish: allowed
      memory: 1g
      options: --cap-drop=ALL --init --ulimit=nofile=1024:4096
    stop: { timeout: 13s }
    restarts: unlimited
    independent: true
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
    restarts: unlimited
    independent: true

groups:
  # All run on one node, and only the rules order them. A service that fails is restarted there;
  # remove its `restarts` to move all of them after its fourth failure.
  # the networks back, default, front are one network, shop: each container reaches all others (line 67)
  shop:
    members: [shop-ip, shop-db, shop-migrate, shop-app, shop-proxy]

rules:
  - order: { first: shop-db, then: shop-app, restart: false }
  - order: { first: shop-migrate, then: shop-app, restart: false }
  - order: { first: shop-app, then: shop-proxy, restart: false }
