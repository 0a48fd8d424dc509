"""Refuses a version of holdfast that cannot read the log on this machine. No scriptlet of an installed rpm can do that."""

import os
import subprocess

import dnf

CHECK = os.path.join(os.path.dirname(os.path.realpath(__file__)), "check-downgrade")


class Holdfast(dnf.Plugin):
    name = "holdfast"

    def resolved(self):
        state = os.path.join(self.base.conf.installroot, "var/lib/holdfast")
        for package in self.base.transaction.install_set:
            if package.name != "holdfast":
                continue
            env = dict(os.environ, HOLDFAST_STATE=state)
            end = subprocess.run([CHECK, package.version], stderr=subprocess.PIPE, env=env)
            if end.returncode != 0:
                raise dnf.exceptions.Error(end.stderr.decode().replace("error: ", "", 1))
