#!/usr/bin/env python3
"""Runs a wanted number of workers on any number of machines, and replaces those that fail.

    holdfast tree create /shop/workers/wanted 6 --parents
    worker.py --hosts 192.0.2.1,192.0.2.2,192.0.2.3 /shop/workers -- my-worker --queue orders      # more copies than 6, on several machines

Each copy registers by an ephemeral node with a number. The six with the lowest numbers run the command, the others are
spares: when a worker or its machine fails, its node disappears, and the next one begins. To see them:
holdfast tree ls /shop/workers/registered
"""

import argparse
import contextlib
import os
import signal
import socket
import subprocess
import sys
import threading

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

# The command must have ended before the session can, because a spare begins then. At worst that takes
# 2 * ANSWER_SECONDS + ASK_SECONDS + STOP_SECONDS after the server has last heard of this program: 8.5 s. kazoo alone
# would notice a dead connection too late. `session.max` of the service must not be less than SESSION_SECONDS.
SESSION_SECONDS = 10
ASK_SECONDS = 0.5
ANSWER_SECONDS = 3
STOP_SECONDS = 2


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("path")
    parser.add_argument("command", nargs="+")
    parser.add_argument("--hosts", required=True, help="all servers, such as 192.0.2.1,192.0.2.2,192.0.2.3")
    options = parser.parse_args()

    changed = threading.Event()
    client = KazooClient(hosts=options.hosts, timeout=SESSION_SECONDS)
    client.add_listener(lambda state: changed.set())
    client.start()
    worker = Worker(client, options.path, lambda event: changed.set())
    process = None
    try:
        while True:
            changed.clear()
            is_chosen = worker.is_chosen()
            if is_chosen and process is None:
                process = subprocess.Popen(options.command, start_new_session=True)
                print("works", flush=True)
            if not is_chosen and process is not None:
                stop(process)
                process = None
                print("waits as a spare", flush=True)
            while not changed.wait(ASK_SECONDS):
                if process is not None and process.poll() is not None:
                    return process.returncode
                if process is not None and not worker.is_registered():
                    stop(process)
                    process = None
                    print("waits for the service", flush=True)
                    break
    finally:
        if process is not None:
            stop(process)
        # The session ends with this program, so a spare takes over. systemd can start this one again.
        client.stop()


class Worker:
    """The registration of this program."""

    def __init__(self, client, path, wake):
        self.client = client
        self.path = path
        self.wake = wake
        self.node = None
        client.ensure_path(f"{path}/registered")

    def is_chosen(self):
        """Without a connection the answer is no: a spare may have begun already."""
        if self.client.state != KazooState.CONNECTED:
            return False
        try:
            children = self.client.get_children_async(f"{self.path}/registered", watch=self.wake)
            registered = children.get(timeout=ANSWER_SECONDS)
            if self.node not in registered:
                self.register()
                return False  # The new node wakes this program again.
            wanted, _ = self.client.get_async(f"{self.path}/wanted", watch=self.wake).get(timeout=ANSWER_SECONDS)
        except KazooTimeoutError:
            self.wake(None)
            return False
        except KazooException:
            return False  # The connection was lost meanwhile, and its end wakes this program again.
        by_number = sorted(registered, key=lambda name: name[-10:])
        return by_number.index(self.node) < int(wanted)

    def is_registered(self):
        """Whether a majority of the servers confirms in time that the node of this program exists."""
        node = f"{self.path}/registered/{self.node}"
        try:
            self.client.sync_async(node)
            return self.client.exists_async(node).get(timeout=ANSWER_SECONDS) is not None
        except (KazooException, KazooTimeoutError):
            return False

    def register(self):
        prefix = f"{self.path}/registered/{socket.gethostname()}-"
        path = self.client.create(prefix, ephemeral=True, sequence=True)
        self.node = path.rsplit("/", 1)[1]


def stop(process):
    """Ends the command and its children, also if they ignore SIGTERM."""
    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
        os.killpg(process.pid, signal.SIGTERM)
        process.wait(STOP_SECONDS)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


if __name__ == "__main__":
    sys.exit(main())
