"""Inserts rows into the PostgreSQL of this host whenever it accepts them, and prints each row whose commit was confirmed."""
import itertools
import sys
import time

import psycopg2

rows = (f"{sys.argv[1]}-{number}" for number in itertools.count())
while True:
    try:
        connection = psycopg2.connect("dbname=postgres")
        connection.autocommit = True
        for row in rows:
            connection.cursor().execute("insert into commits values (%s)", (row,))
            # A server that stops while it waits for its standby only warns that the commit is not replicated.
            if not connection.notices:
                print(row, flush=True)
            connection.notices.clear()
            time.sleep(0.1)
    except psycopg2.Error:
        time.sleep(1)
