#!/bin/bash
# Starts and stops the coordination service where the test suites of ZooKeeper's clients would do so with ZooKeeper.
# SERVERS is a directory with a file for each server of a group (see server-files.ts); NODE, PROGRAM and NICENESS run the service.
set -eu

# serve GROUP-SIZE NUMBER DATA PORT PEER-PORT CONNECTIONS READ-ONLY
serve() {
  mkdir -p "$3"
  sed -e "s|@DATA@|$3|; s|\"@PORT@\"|$4|; s|\"@PEER_PORT@\"|$5|; s|\"@CONNECTIONS@\"|$6|; s|\"@READ_ONLY@\"|$7|" \
    "$SERVERS/$1-$2.json" > "$3/service.json"
  exec nice -n "$NICENESS" "$NODE" "$PROGRAM" "$3/service.json" >> "$SERVERS/journal" 2>&1
}

# The Go client calls `java -jar FILE server zoo.cfg`, and kills that process.
if [ "$1" = -jar ]; then
  data=$(sed -n 's/^dataDir=//p' "$4")
  port=$(sed -n 's/^clientPort=//p' "$4")
  peer_port=$(sed -n 's/^server\.1=.*:\(.*\):.*/\1/p' "$4")
  serve "$(grep -c '^server\.' "$4")" "$(cat "$data/myid")" "$data" "$port" "$peer_port" 1000 false
fi

# The C client calls `start`, `startClean`, `startCleanReadOnly` or `stop`. Each ends the former server.
data=$SERVERS/data
port=22181
answers() {
  { exec 3<> "/dev/tcp/127.0.0.1/$port" && printf %s "$1" >&3 && grep -q "$2" <&3; } 2> /dev/null
}

if [ -e "$SERVERS/pid" ]; then
  pid=$(cat "$SERVERS/pid")
  rm "$SERVERS/pid"
  kill -KILL "$pid" 2> /dev/null || true
  while grep -qs '^State:.[^Z]' "/proc/$pid/status"; do sleep 0.02; done
fi
case $1 in
  stop) exit 0 ;;
  start) ;;
  startClean | startCleanReadOnly) rm -rf "$data" ;;
  *) echo "server.sh: unknown command $1" >&2 && exit 64 ;;
esac
# One server of three has no majority.
if [ "$1" = startCleanReadOnly ]; then
  size=3 read_only=true word=ruok answer=imok
else
  size=1 read_only=false word=srvr answer=Mode:
fi
serve "$size" 1 "$data" "$port" 22888 "${ZKMAXCNXNS:-100}" "$read_only" &
echo $! > "$SERVERS/pid"
until (answers "$word" "$answer"); do
  ((SECONDS < 60)) || { echo "server.sh: the server does not start" >&2 && exit 69; }
  sleep 0.05
done
