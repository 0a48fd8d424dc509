# PostgreSQL on a disk that DRBD replicates between two nodes. With a fence device for each of them, either node continues
# alone once the other one is confirmed to be off.
cluster: shop

fencing:
  devices:
    ipmi-alpha:
      agent: fence_ipmilan
      nodes: [alpha]
      with: { ip: 192.0.2.201, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-alpha }
    ipmi-bravo:
      agent: fence_ipmilan
      nodes: [bravo]
      with: { ip: 192.0.2.202, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-bravo }

resources:
  r0:
    agent: ocf:linbit:drbd
    with:
      drbd_resource: r0
      # The kernel calls the handler unfence-peer once. This repeats it, in case that call has failed.
      unfence_if_all_uptodate: true
    start: { timeout: 4min }
    stop: { timeout: 100s, on-fail: fence }
    promote: { timeout: 90s }
    demote: { timeout: 90s }
    monitor:
      - { every: 20s, timeout: 20s, role: unpromoted }
      - { every: 10s, timeout: 20s, role: promoted }

  files:
    agent: ocf:heartbeat:Filesystem
    with: { device: /dev/drbd0, directory: /var/lib/database, fstype: ext4 }
    start: { timeout: 60s }
    stop: { timeout: 60s, on-fail: fence }
    monitor: { every: 20s, timeout: 40s }

  postgres:
    agent: ocf:heartbeat:pgsql
    with:
      pgctl: /usr/lib/postgresql/15/bin/pg_ctl
      pgdata: /var/lib/database/data
      socketdir: /run/postgresql
    # After a power failure it replays its log first.
    start: { timeout: 10min }
    stop: { timeout: 2min }
    # Longer than the writes may be frozen while a node is fenced.
    monitor: { every: 10s, timeout: 60s }

  ip:
    agent: address
    with: { ip: 192.0.2.120/24 }

clones:
  disk: { of: r0, promotable: true, notify: true }

groups:
  database: { members: [files, postgres, ip] }

rules:
  - together: { dependent: database, with: promoted disk }
  - order: { first: promote disk, then: start database }
