#!/usr/bin/env python3
"""Writes to a database from one machine at a time.

    fenced_write.py --hosts 192.0.2.1,192.0.2.2,192.0.2.3 /shop/lock stock.db 42

A lock alone does not prevent every overlap: a program that is suspended for longer than its session may write after
another one has got the lock. So each holder has a fencing token, which grows from holder to holder, and the database
refuses a token that is older than the last one. The token is the number of the change (czxid) that created the node of
the lock.
"""

import argparse
import sqlite3
import sys
import time

from kazoo.client import KazooClient


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("lock", help="path of the lock")
    parser.add_argument("database", help="SQLite file")
    parser.add_argument("value")
    parser.add_argument("--work-seconds", type=float, default=0, help="time between lock and write")
    parser.add_argument("--hosts", required=True, help="all servers, such as 192.0.2.1,192.0.2.2,192.0.2.3")
    options = parser.parse_args()

    client = KazooClient(hosts=options.hosts, timeout=4)
    client.start()
    lock = client.Lock(options.lock)
    lock.acquire()
    _, stat = client.get(f"{options.lock}/{lock.node}")
    print(f"holds the lock with token {stat.czxid}", flush=True)
    time.sleep(options.work_seconds)
    is_written = write(options.database, stat.czxid, options.value)
    print("written" if is_written else "refused: another program has had the lock since", flush=True)
    client.stop()
    return 0 if is_written else 1


def write(database, token, value):
    """Returns whether the database accepted the token. One statement, so nothing can come between check and write."""
    with sqlite3.connect(database, timeout=10) as connection:
        connection.execute("CREATE TABLE IF NOT EXISTS stock (id INTEGER PRIMARY KEY, value, token)")
        connection.execute("INSERT OR IGNORE INTO stock VALUES (1, NULL, 0)")
        changed = connection.execute(
            "UPDATE stock SET value = ?, token = ? WHERE id = 1 AND token <= ?",
            (value, token, token),
        )
        return changed.rowcount == 1


if __name__ == "__main__":
    sys.exit(main())
