"""In place of SAP HANA: a list of lines with synchronous replication, which calls the replication hook as HANA does.

service: sapstartsrv. It runs from the boot on, outside the cluster, and starts the database as its child.
start:   asks the service for that.
"""

import fcntl
import logging
import os
import signal
import socket
import sys
import threading
import time
import types
from pathlib import Path

STATE = Path("/var/lib/hana")
SERVICE_SOCKET = "/tmp/.sapstream51013"
CLIENT_PORT, REPLICATION_PORT = 31015, 41001
# HANA's logshipping_timeout: the primary then continues without its secondary.
SHIPPING_SECONDS = 30


def read(name):
    return (STATE / name).read_text().split()


def is_primary():
    return read("mode") == ["primary"]


def store(lines):
    (STATE / "data.new").write_text("".join(f"{line}\n" for line in lines))
    (STATE / "data.new").rename(STATE / "data")


def load_hook():
    client = types.ModuleType("hdb_ha_dr.client")
    client.HADRBase = type("HADRBase", (), {"tracer": logging.getLogger("hook")})
    sys.modules["hdb_ha_dr.client"] = client
    sys.path.append("/usr/share/SAPHanaSR")
    return __import__("SAPHanaSR").SAPHanaSR()


class Primary:
    def __init__(self):
        self.lock = threading.Lock()
        self.hook = load_hook()
        self.secondary = None
        self.in_sync = None

    def report(self, in_sync):
        """Commits wait until the hook has returned."""
        if in_sync == self.in_sync:
            return
        self.in_sync = in_sync
        mark = STATE / "in-sync"
        mark.touch() if in_sync else mark.unlink(missing_ok=True)
        event = {"system_status": 15 if in_sync else 11, "is_in_sync": in_sync, "reason": ""}
        self.hook.srConnectionChanged({**event, "siteName": read("other")[1]})

    def ship(self):
        try:
            if self.secondary is not None:
                self.secondary.sendall(" ".join(read("data")).encode() + b"\n")
                if self.secondary.recv(1) != b"+":
                    self.secondary = None
        except OSError:
            self.secondary = None
        self.report(self.secondary is not None)

    def replicate(self):
        server = socket.create_server(("", REPLICATION_PORT))
        server.settimeout(0.5)
        while True:
            try:
                connection = server.accept()[0]
                connection.settimeout(SHIPPING_SECONDS)
            except TimeoutError:
                connection = None
            with self.lock:
                self.secondary = connection or self.secondary
                self.ship()

    def serve(self):
        threading.Thread(target=self.replicate, daemon=True).start()
        server = socket.create_server(("", CLIENT_PORT))
        while True:
            with server.accept()[0] as client, self.lock:
                try:
                    store(read("data") + client.makefile().readline().split())
                    self.ship()
                    client.sendall(b"committed\n")
                except OSError:
                    pass


def follow():
    """Takes the data of the primary, until a takeover. The file `no-replication` breaks the connection."""

    def is_wanted():
        return not is_primary() and not (STATE / "no-replication").exists()

    while not is_primary():
        try:
            if is_wanted():
                with socket.create_connection((read("other")[0], REPLICATION_PORT), 5) as primary:
                    for line in primary.makefile():
                        if not is_wanted() or not line.endswith("\n"):
                            break
                        store(line.split())
                        primary.sendall(b"+")
        except OSError:
            pass
        time.sleep(0.2)


def run_database():
    Path("/proc/self/comm").write_text("hdbdaemon")
    (STATE / "in-sync").unlink(missing_ok=True)
    with open(STATE / "running") as running:
        fcntl.flock(running, fcntl.LOCK_EX)
        follow()
        Primary().serve()


def run_service():
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    server = socket.create_server(SERVICE_SOCKET, family=socket.AF_UNIX)
    while True:
        server.accept()[0].close()
        if os.fork() == 0:
            server.close()
            signal.signal(signal.SIGCHLD, signal.SIG_DFL)
            run_database()


if sys.argv[1] == "service":
    run_service()
else:
    socket.socket(socket.AF_UNIX).connect(SERVICE_SOCKET)
