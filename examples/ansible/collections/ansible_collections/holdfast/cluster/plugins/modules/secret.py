#!/usr/bin/python

DOCUMENTATION = """
module: secret
short_description: Store a password on all nodes of a holdfast cluster
description:
  - Does what C(holdfast secret set) and C(holdfast secret remove) do.
  - Run it on one node, as root. It compares the value with the copy of that node, and changes nothing if they are equal.
author: The holdfast authors
options:
  name:
    description: The name by which the configuration refers to the secret.
    type: str
    required: true
  value:
    description: The password. Line breaks at its end are not part of it. Required with I(state=present).
    type: str
  state:
    description: C(absent) is refused while the configuration uses the secret.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = """
- name: Store the password of a fence device
  holdfast.cluster.secret:
    name: ipmi-alpha
    value: "{{ vault_ipmi_alpha }}"
  run_once: true
"""

RETURN = """
missing_on:
  description: Nodes that do not have the value yet. They fetch it when they are back.
  returned: with I(state=present), outside of check mode
  type: list
  elements: str
"""

import os
import re

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.command import holdfast

DIRECTORY = "/etc/holdfast/secrets"


def without_line_breaks(text):
    return re.sub(r"(\r?\n)+\Z", "", text)


def local_value(module, name):
    try:
        with open(os.path.join(DIRECTORY, name), encoding="utf-8", errors="replace", newline="") as file:
            return file.read()
    except FileNotFoundError:
        return None
    except PermissionError:
        module.fail_json(msg="only root can compare secrets: use become")


def main():
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "value": {"type": "str", "no_log": True},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        },
        required_if=[("state", "present", ["value"])],
        supports_check_mode=True,
    )
    name = module.params["name"]
    secrets = holdfast(module, ["secret", "list"])["secrets"]
    stored = next((it for it in secrets if it["name"] == name and "setAtMs" in it), None)

    if module.params["state"] == "absent":
        if stored is not None and not module.check_mode:
            holdfast(module, ["secret", "remove", name])
        module.exit_json(changed=stored is not None)

    value = module.params["value"] or ""
    if not without_line_breaks(value):
        module.fail_json(msg="value is empty")
    # Below feature level 13 the cluster stores a value without its last line breaks.
    if stored is not None and local_value(module, name) in (value, without_line_breaks(value)):
        module.exit_json(changed=False, missing_on=stored["missingOn"])
    if module.check_mode:
        module.exit_json(changed=True)
    answer = holdfast(module, ["secret", "set", name], stdin=value)
    module.exit_json(changed=True, missing_on=answer["missingOn"])


if __name__ == "__main__":
    main()
