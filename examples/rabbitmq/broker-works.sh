#!/bin/sh
# Succeeds if the broker of this node accepts clients and is connected to another broker. Two of three are a majority.
# It asks the kernel, because each call of rabbitmq-diagnostics starts an Erlang machine and takes about a second.

if [ -z "$(ss -Htn state listening 'sport = :5672')" ]; then
  echo "the broker accepts no clients"
  exit 1
fi

# The last two columns are the ends of a connection. Those of rabbitmqctl have both ends on this node.
if ! ss -Htn state established '( sport = :25672 or dport = :25672 ) and not dst 127.0.0.0/8' |
  awk '{ sub(/:[0-9]+$/, "", $3); sub(/:[0-9]+$/, "", $4) } $3 != $4 { found = 1 } END { exit !found }'; then
  echo "the broker is connected to no other broker"
  exit 1
fi
