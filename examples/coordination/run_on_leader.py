#!/usr/bin/env python3
"""Runs a command on one of several machines.

    run_on_leader.py --hosts 192.0.2.1,192.0.2.2,192.0.2.3 /shop/leader -- my-service --foreground

Start it on each machine, in a systemd unit with Restart=always: systemd also ends the command if this program is killed.
Every copy creates an ephemeral node with a number, and the lowest number leads. Each of the
others watches only the node before its own, so the end of the leader wakes one program and not all: kazoo's Lock.
"""

import argparse
import contextlib
import os
import signal
import socket
import subprocess
import sys
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

# The command must have ended before the session can, because another machine begins then. At worst that takes
# 2 * ANSWER_SECONDS + ASK_SECONDS + STOP_SECONDS after the server has last heard of this program: 8.5 s. kazoo alone
# would notice a dead connection too late. `session.max` of the service must not be less than SESSION_SECONDS.
SESSION_SECONDS = 10
ASK_SECONDS = 0.5
ANSWER_SECONDS = 3
STOP_SECONDS = 2


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("path", help="the same on all machines, such as /shop/leader")
    parser.add_argument("command", nargs="+")
    parser.add_argument("--hosts", required=True, help="all servers, such as 192.0.2.1,192.0.2.2,192.0.2.3")
    options = parser.parse_args()

    client = KazooClient(hosts=options.hosts, timeout=SESSION_SECONDS)
    client.start()
    while True:
        lock = client.Lock(options.path, socket.gethostname())
        lock.acquire()
        print("leads", flush=True)
        exit_code = run(options.command, client, f"{options.path}/{lock.node}")
        if exit_code is not None:
            lock.release()
            client.stop()
            return exit_code
        print("does not lead any more", flush=True)
        lock.release()


def run(command, client, node):
    """Returns the exit code, or None if the command was stopped because the lock may be lost."""
    process = subprocess.Popen(command, start_new_session=True)
    try:
        while process.poll() is None:
            if not still_exists(client, node):
                return None
            time.sleep(ASK_SECONDS)
        return process.returncode
    finally:
        stop(process)


def still_exists(client, node):
    """Whether a majority of the servers confirms in time that this program's ephemeral node exists."""
    try:
        client.sync_async(node)
        return client.exists_async(node).get(timeout=ANSWER_SECONDS) is not None
    except (KazooException, KazooTimeoutError):
        return False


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
