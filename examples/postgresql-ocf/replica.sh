#!/bin/sh
# Replaces the database of this node by a copy of the primary. Run as root:
#   sh replica.sh alpha             at the beginning, from the first node
#   sh replica.sh 192.0.2.150       later, on a new node, or on one whose data is no longer needed
# Needs ~postgres/.pgpass, owned by postgres, mode 600, with one line: *:*:*:replicator:PASSWORD
set -eu
primary=${1:?usage: replica.sh HOST}
programs=/usr/lib/postgresql/15/bin
data=/var/lib/postgresql/shop
cluster=/var/lib/postgresql/shop-cluster

as_postgres() { su postgres -s /bin/sh -c "cd / && $1"; }

if as_postgres "$programs/pg_ctl -D $data status" > /dev/null 2>&1; then
  echo "a database runs here: take the node into standby before" >&2
  exit 1
fi
install -d -o postgres -g postgres -m 0755 /var/log/postgresql
# Without a primary, the data of this node may be the only one with all commits.
as_postgres "psql -Xqw -o /dev/null -d 'host=$primary user=replicator replication=true' -c IDENTIFY_SYSTEM"
rm -rf $data
as_postgres "$programs/pg_basebackup -h $primary -U replicator -D $data -X stream -c fast"
# The lock of a former primary, whose data could contain unacknowledged commits. The data is new now.
rm -f $cluster/PGSQL.lock
