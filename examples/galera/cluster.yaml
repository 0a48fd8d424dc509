# MariaDB with Galera on three nodes, and one address for applications. See README.md.
cluster: database

resources:
  galera:
    agent: ocf:heartbeat:galera
    with:
      # The names of the nodes in holdfast.
      wsrep_cluster_address: gcomm://alpha,bravo,charlie
      # Not the default mysqld_safe, which restarts a crashed server without the cluster.
      binary: /usr/sbin/mariadbd
      pid: /run/mysqld/mysqld.pid
      log: /var/log/mariadb.log
    # A start only reads the last commit from the disk, after a crash recovery if necessary.
    start: { timeout: 5min }
    stop: { timeout: 2min }
    # A promotion starts the server, which may have to copy all data from another node. Allow the time for that.
    promote: { timeout: 30min }
    demote: { timeout: 5min }
    monitor:
      - { every: 5s, timeout: 60s }
      - { every: 4s, timeout: 60s, role: promoted }

  database-address:
    agent: address
    with: { ip: 192.0.2.150/24 }

clones:
  database: { of: galera, promotable: true, promoted-max: 3, min: 1 }

rules:
  # The address is on a node whose server runs and has caught up.
  - together: { dependent: database-address, with: promoted database }
