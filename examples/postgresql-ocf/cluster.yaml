# PostgreSQL: one primary and two replicas with synchronous replication, and the address under which the primary is
# found. first-node.sh and replica.sh make the three databases before the cluster starts them; see README.md.
cluster: database

resources:
  postgres:
    agent: ocf:heartbeat:pgsql
    with:
      pgctl: /usr/lib/postgresql/15/bin/pg_ctl
      psql: /usr/bin/psql
      pgdata: /var/lib/postgresql/shop
      logfile: /var/log/postgresql/shop.log
      socketdir: /var/run/postgresql
      # A commit succeeds when a replica has also written it to disk.
      rep_mode: sync
      node_list: alpha bravo charlie
      # Replicas find the primary by its address.
      master_ip: 192.0.2.150
      repuser: replicator
      primary_conninfo_opt: "keepalives_idle=5 keepalives_interval=2 keepalives_count=3"
      tmpdir: /var/lib/postgresql/shop-cluster
    # A former primary gets the data of the next one by itself, and keeps its own as shop.before-reinit.
    reinit: auto
    start: { timeout: 2min }
    stop: { timeout: 2min }
    promote: { timeout: 2min }
    demote: { timeout: 2min }
    notify: { timeout: 90s }
    monitor:
      - { every: 7s, timeout: 60s }
      # The monitor of the primary decides which replicas may be promoted, so it runs more often.
      - { every: 3s, timeout: 60s, role: promoted }

  primary-address:
    agent: address
    with: { ip: 192.0.2.150/24 }

clones:
  database:
    of: postgres
    promotable: true
    notify: true
    # A replica that does not meet these conditions leaves the service below. The primary remains the primary: a
    # demotion shuts it down, and the disks of all copies fill simultaneously.
    fit: { lag: 16MB, disk-free: 5%, demote: false }

services:
  database: { of: database, port: 5432 }

rules:
  # The address is on the node of the primary.
  - together: { dependent: primary-address, with: promoted database }
  - order: { first: promote database, then: start primary-address, symmetrical: false }
  # The address stays until the primary has shut down, because the replicas get its last records through it.
  - order: { first: demote database, then: stop primary-address, optional: true, symmetrical: false }
