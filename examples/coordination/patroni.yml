# /etc/patroni/config.yml: a PostgreSQL of Debian 12, managed by Patroni. Only `name`, `listen` and `connect_address` differ from node to node.
scope: shop
name: alpha

zookeeper:
  # All servers: with only one, its restart can stop the primary.
  hosts: ['192.0.2.1:2181', '192.0.2.2:2181', '192.0.2.3:2181']

restapi:
  listen: 192.0.2.1:8008
  connect_address: 192.0.2.1:8008
  # Without this, every machine that reaches the port can restart or switch the database.
  authentication: { username: patroni, password: change-me-3 }

bootstrap:
  dcs:
    ttl: 30
    loop_wait: 5
    retry_timeout: 10
    # A commit is confirmed when a standby has it, and only that standby can be promoted.
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
  initdb:
    - encoding: UTF8
    - data-checksums
  pg_hba:
    - local all postgres peer
    - host replication replicator 192.0.2.0/24 scram-sha-256
    - host all all 192.0.2.0/24 scram-sha-256

postgresql:
  listen: 192.0.2.1,127.0.0.1:5432
  connect_address: 192.0.2.1:5432
  data_dir: /var/lib/postgresql/15/shop
  bin_dir: /usr/lib/postgresql/15/bin
  authentication:
    superuser: { username: postgres, password: change-me-1 }
    replication: { username: replicator, password: change-me-2 }
