# Imported from a Pacemaker configuration. Check it with `holdfast config check`.

cluster: shop

# `without-quorum: freeze` has no effect: a node without a quorum loses its lease, and `on-lease-lost` and
#  `overlap` decide about its resources (line 3)
# left out: batch-limit=30 has no counterpart: see `operations-at-once`, which counts for each node (line 8)
# two nodes, each with a fence device: when one is lost, the other goes on once the device says that it is off
options:
  without-quorum: freeze
  stickiness: 0
  placement: default
  shutdown-lock: 30min
  start-failure: ban

nodes:
  alpha:
    attributes: { site: north }
    capacity: { cpu: 8 }
  bravo: { standby: true }

defaults:
  resources: { stickiness: 1, restarts: unlimited, failure-window: forever }
  operations: { timeout: 20s }

templates:
  dummy:
    agent: ocf:pacemaker:Dummy
    monitor: { timeout: 30s }

# Pacemaker moved site and two without regard to local data, and "data: disposable" keeps that. Remove it from a
#  service that must stay with its data
resources:
  # left out: start-delay=3s of monitor has no counterpart (line 41)
  ip:
    agent: ocf:heartbeat:IPaddr2
    with: { ip: 192.0.2.10 }
    stop: { timeout: 1min, on-fail: fence }
    monitor: { every: 5s }
    variants:
      - when: node = bravo
        with: { nic: eth1 }
  one:
    template: dummy
    uses: { cpu: 2 }
  db:
    agent: ocf:heartbeat:pgsql
    monitor:
      - { every: 15s }
      - { every: 7s, role: promoted, on-fail: demote }
  two: { template: dummy, stopped: true, data: disposable }

groups:
  site:
    members: [ip, one]
    stickiness: 500
    data: disposable

clones:
  database:
    of: db
    promotable: true
    notify: true
    restarts: 3
    failure-window: 1min

# s3: left out: there is no resource 'nobody' (line 78)
rules:
  - prefer: { resource: site, node: alpha, score: 50, id: l1 }
  - never: { resource: promoted database, when: undefined pingd or pingd < 100 as number, id: l2 }
  # weekdays=1-5 hours=9-16 was the local time of the nodes; here times are UTC (line 73)
  - prefer: { resource: two, when: date in weekdays=1-5 hours=9-16, id: l4 }
  - together: { dependent: site, with: promoted database, id: k1 }
  - order: { first: promote database, then: start site, id: s1 }
  - order: { sets: [{ resources: [one, ip], sequential: false }, [two]], id: s2 }
  - ticket:
      name: north
      resource: promoted database
      on-loss: demote
      id: t9

# left out: rule l3: fence devices have no place; see run-on (line 72)
fencing:
  devices:
    # write the value of passwd into /etc/holdfast/fence/power-passwd on each node (line 21)
    # pcmk_delay_base=5s is `two-node-delay` in the options: the node that runs less waits; `priority` of resources
    #  says which one that is (line 21)
    power:
      agent: fence_ipmilan
      nodes: { alpha: "10", bravo: "11" }
      with: { ip: 192.0.2.9 }
      secrets: { passwd: /etc/holdfast/fence/power-passwd }
  levels:
    alpha: [power]

alerts:
  mail: { script: /bin/mail }
