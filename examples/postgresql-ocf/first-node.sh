#!/bin/sh
# Makes the database of the first node. Run as root on that node, once:
#   sh first-node.sh 192.0.2.0/24
# The password of replication is read from ~postgres/.pgpass (replica.sh says what it looks like).
set -eu
: "${1:?usage: first-node.sh NETWORK..., as 192.0.2.0/24}"
programs=/usr/lib/postgresql/15/bin
data=/var/lib/postgresql/shop
password=$(awk -F: '$4 == "replicator" { print $5; exit }' /var/lib/postgresql/.pgpass)

as_postgres() { su postgres -s /bin/sh -c "cd / && $1"; }

install -d -o postgres -g postgres -m 0755 /var/log/postgresql
install -d -o postgres -g postgres -m 2775 /var/run/postgresql
as_postgres "$programs/initdb -D $data --locale=C.UTF-8 --encoding=UTF8 --auth-local=peer --auth-host=scram-sha-256 --data-checksums"
cat >> $data/postgresql.conf <<CONF
listen_addresses = '*'
unix_socket_directories = '/var/run/postgresql'
wal_level = replica
hot_standby = on
max_wal_senders = 10
wal_keep_size = 256MB
# After the crash of a backend the server stops, so that the cluster notices it.
restart_after_crash = off
# A commit waits for the replica. The agent sets synchronous_standby_names.
synchronous_commit = on
# A replica that has failed delays commits for this time, until the agent removes it from the list.
wal_sender_timeout = 10s
# Commits also wait while the replica connects again.
wal_retrieve_retry_interval = 500ms
CONF
for network in "$@"; do
  echo "host replication replicator $network scram-sha-256"
  echo "host all         all        $network scram-sha-256"
done >> $data/pg_hba.conf
as_postgres "$programs/pg_ctl -D $data -w -l /var/log/postgresql/shop.log start"
as_postgres "psql -q -c \"create role replicator with replication login password '$password'\""
echo "The database runs, until: su postgres -c '$programs/pg_ctl -D $data stop'"
