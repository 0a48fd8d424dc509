"""application.py PORT START_SECONDS: an HTTP server with four workers, which listens only after that time.

/busy/N occupies a worker for N seconds, and /grow/N keeps N more MiB of memory. Each page takes 0.6 s while /run/slow
exists, and is logged in /srv/data if that directory exists.
"""
import os
import signal
import socket
import sys
import threading
import time

workers = threading.Semaphore(4)
memory = []


def work(action, amount):
    if action == 'busy':
        time.sleep(float(amount))
    elif action == 'grow':
        # In pieces, so that the other workers keep answering.
        for _ in range(int(amount)):
            memory.append(b'm' * 2**20)
    elif os.path.exists('/run/slow'):
        time.sleep(0.6)
    if os.path.isdir('/srv/data'):
        with open('/srv/data/requests', 'a') as log:
            log.write('\n')


def serve(connection):
    with connection, connection.makefile('rb') as lines:
        try:
            action, _, amount = lines.readline().decode().split()[1][1:].partition('/')
            while lines.readline().strip():
                pass
            with workers:
                work(action, amount)
            connection.sendall(b'HTTP/1.0 200 OK\r\n\r\n')
        except (OSError, IndexError):
            pass  # The client has left.


signal.signal(signal.SIGHUP, signal.SIG_IGN)
# Process 1 of a container has no default action.
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
time.sleep(float(sys.argv[2]))
listener = socket.create_server(('', int(sys.argv[1])), backlog=511)
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
