# RabbitMQ on three nodes, and an address that is always on a node with a working broker. RabbitMQ replicates the
# messages by itself, in quorum queues; see README.md.
cluster: messages

resources:
  rabbitmq:
    agent: process
    with:
      command: /usr/lib/rabbitmq/bin/rabbitmq-server
      user: rabbitmq
      directory: /var/lib/rabbitmq
      limits: nofile=16384
      # Only for the start. A monitor must not restart a broker that has closed this port because it is in a minority:
      # it would start alone, as if it were the last one.
      ready: "5672"
    # After a stop of all brokers, each one waits up to five minutes for the others.
    start: { timeout: 6min }
    stop: { timeout: 2min }
    # A broker has its data on its node, and no other node can take its place.
    restarts: unlimited

  # Sets the attribute "broker" of each node to ok or failed.
  broker-works:
    agent: check
    with: { command: sh /etc/rabbitmq/broker-works.sh, attribute: broker, fall: 2 }
    monitor: { every: 1s, timeout: 10s }

  ip:
    agent: address
    with: { ip: 192.0.2.130/24 }

clones:
  brokers: { of: rabbitmq }
  broker-checks: { of: broker-works }

rules:
  - only: { resource: brokers, nodes: [alpha, bravo, charlie] }
  # With a rule "together" the address would stay with a broker that restarts, and that can take minutes.
  - never: { resource: ip, when: broker != ok }
