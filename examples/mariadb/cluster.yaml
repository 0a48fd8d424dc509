# MariaDB: one primary and two replicas with semi-synchronous replication, and the address of the primary.
# The agent is the file mariadb-semisync in this folder; see README.md.
cluster: database

resources:
  mariadb:
    agent: ocf:local:mariadb-semisync
    with:
      # All nodes that have a copy, by their names in holdfast. These names must resolve on each of them.
      nodes: alpha bravo charlie
      password: secret://replication
      # With this the cluster notices the end of the server immediately.
      pid: /run/mysqld/mysqld.pid
    start: { timeout: 5min }
    stop: { timeout: 3min }
    # Includes the time to apply all commits that the replica has received.
    promote: { timeout: 10min }
    monitor:
      # The monitor of a replica connects it to a new primary, so a failover waits for it.
      - { every: 2s, timeout: 60s }
      - { every: 5s, timeout: 60s, role: promoted }

  database-address:
    agent: address
    with: { ip: 192.0.2.150/24 }

clones:
  database: { of: mariadb, promotable: true }

rules:
  - together: { dependent: database-address, with: promoted database }
  - order: { first: promote database, then: start database-address }
