#!/bin/sh
# Replaces the data of this node by a dump of the primary, and keeps the former data beside it. As root:
#   holdfast node standby NODE --wait
#   umask 077
#   ssh PRIMARY mariadb-dump --all-databases --routines --events --single-transaction --master-data --gtid > dump.sql
#   sh replica.sh dump.sql
#   holdfast node online NODE
set -eu
dump=${1:?usage: replica.sh DUMP}
data=/var/lib/mysql
refuse() { echo "$1" >&2; exit 1; }

if mariadb-admin ping > /dev/null 2>&1; then refuse 'a database runs here: take the node into standby first'; fi
tail -n 1 "$dump" | grep -q '^-- Dump completed' || refuse "$dump is not a complete dump"
grep -q '^SET GLOBAL gtid_slave_pos' "$dump" || refuse "$dump has no position: make it with --master-data --gtid"

former=$data.before-$(date +%Y%m%dT%H%M%S)
mv $data "$former"
mariadb-install-db --user=mysql --datadir=$data --skip-test-db --skip-log-bin > /dev/null
install -d -o mysql -g mysql /run/mysqld
mariadbd --user=mysql --skip-networking --skip-log-bin --log-error=/var/log/mariadb.log &
server=$!
trap 'kill $server; wait' EXIT
until mariadb-admin ping > /dev/null 2>&1; do kill -0 $server; sleep 0.2; done
mariadb < "$dump"
echo "The data is replaced. Remove $former when you no longer need it."
