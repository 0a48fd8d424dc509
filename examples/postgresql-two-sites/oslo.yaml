# PostgreSQL on two sites: the ticket says which site has the primary. See README.md. The files of the two sites differ
# only in the name of the cluster, the list of nodes, and the addresses of the primary.
cluster: oslo

sites:
  paris: { at: [192.0.2.11, 192.0.2.12] }
  oslo: { at: [198.51.100.11, 198.51.100.12] }

tickets:
  shop: { failover: manual }

resources:
  postgres:
    agent: ocf:heartbeat:pgsql
    with:
      pgctl: /usr/lib/postgresql/15/bin/pg_ctl
      psql: /usr/bin/psql
      pgdata: /var/lib/postgresql/shop
      logfile: /var/log/postgresql/shop.log
      socketdir: /var/run/postgresql
      # A commit waits for a replica of the same site, and never for the line.
      rep_mode: sync
      node_list: oslo1 oslo2
      # Replicas try the floating addresses of both sites. Only one of them exists at a time.
      master_ip: 198.51.100.150,192.0.2.150
      repuser: replicator
      # Without tcp_user_timeout a replica waits for two minutes at the address of a site that is lost.
      primary_conninfo_opt: "keepalives_idle=5 keepalives_interval=2 keepalives_count=3 tcp_user_timeout=10000"
      tmpdir: /var/lib/postgresql/shop-cluster
    start: { timeout: 2min }
    stop: { timeout: 2min }
    promote: { timeout: 2min }
    demote: { timeout: 2min }
    notify: { timeout: 90s }
    monitor:
      - { every: 7s, timeout: 60s }
      - { every: 3s, timeout: 60s, role: promoted }

  primary-address:
    agent: address
    with: { ip: 198.51.100.150/24 }

clones:
  database:
    of: postgres
    promotable: true
    notify: true
    # The ticket moves only to a site with a replica that meets these conditions.
    fit: { lag: 16MB, disk-free: 5%, demote: false, every: 3s }

services:
  # Clients of both sites find the primary under this name, wherever it is.
  primary: { of: promoted database, port: 5432, elsewhere: nearest }
  # The databases of this site, for reading.
  database: { of: database, port: 5432 }

discovery: {}

rules:
  # Without the ticket all copies of this site are replicas.
  - ticket: { name: shop, resource: promoted database, on-loss: demote }
  - together: { dependent: primary-address, with: promoted database }
  - order: { first: promote database, then: start primary-address, symmetrical: false }
  # The address stays until the primary has shut down, because the replicas of both sites get its last records through it.
  - order: { first: demote database, then: stop primary-address, optional: true, symmetrical: false }
