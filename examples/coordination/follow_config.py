#!/usr/bin/env python3
"""Keeps a file equal to a node of the tree, and runs a command after each change.

    follow_config.py --hosts 192.0.2.1,192.0.2.2,192.0.2.3 /shop/config /etc/shop.conf -- systemctl reload shop

To change the configuration of all machines: holdfast tree set /shop/config - < shop.conf
"""

import argparse
import os
import subprocess
import threading

from kazoo.client import KazooClient


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("path", help="node with the configuration")
    parser.add_argument("file", help="file that the service reads")
    parser.add_argument("command", nargs="+", help="run after each change")
    parser.add_argument("--hosts", required=True, help="all servers, such as 192.0.2.1,192.0.2.2,192.0.2.3")
    options = parser.parse_args()

    client = KazooClient(hosts=options.hosts)
    client.start()
    followed = {"change": 0}

    # Called at the start, after each change, and after a lost connection if there was a change meanwhile.
    @client.DataWatch(options.path)
    def changed(data, stat):
        # A node that was deleted leaves the service with its last configuration.
        if stat is None or stat.mzxid <= followed["change"]:
            return
        replace(options.file, data)
        followed["change"] = stat.mzxid
        print(f"version {stat.version}", flush=True)
        subprocess.run(options.command, check=False)

    threading.Event().wait()


def replace(file, data):
    """The service finds the old file or the new one, never half of it."""
    temporary = f"{file}.new"
    with open(temporary, "wb") as output:
        output.write(data)
        output.flush()
        os.fsync(output.fileno())
    os.replace(temporary, file)


if __name__ == "__main__":
    main()
