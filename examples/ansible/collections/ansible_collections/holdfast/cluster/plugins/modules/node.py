#!/usr/bin/python

DOCUMENTATION = """
module: node
short_description: Set the state and role of a node of a holdfast cluster
description:
  - Puts a node on standby or into maintenance, brings it back, sets whether it votes, or removes it.
  - Run it on any node that stays in the cluster. The role C(holdfast.cluster.setup) adds nodes.
author: The holdfast authors
options:
  name:
    description: The node.
    type: str
    required: true
  state:
    description:
      - C(standby) moves its resources away. With C(maintenance) nothing is started or stopped there. C(online) ends both.
      - C(absent) lets the node leave and removes it permanently.
    type: str
    choices: [online, standby, maintenance, absent]
  role:
    description: Whether the node votes and runs resources, as in C(holdfast node role).
    type: str
    choices: [auto, voter, learner, witness]
  safe:
    description: Refuse C(standby) if resources would stop because no other node can run them.
    type: bool
    default: true
  wait:
    description: How long to wait until the cluster has settled. With an empty text the task does not wait.
    type: str
    default: 2min
"""

EXAMPLES = """
- name: Move all resources off this host
  holdfast.cluster.node:
    name: "{{ inventory_hostname }}"
    state: standby

- name: Remove a node
  holdfast.cluster.node:
    name: delta
    state: absent
  delegate_to: alpha
  run_once: true
"""

RETURN = """
plan:
  description: The steps that would follow. Empty outside of check mode.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.command import change, finish


def commands(name, state, role, safe):
    if role is not None:
        yield ["node", "role", name, role]
    if state == "absent":
        yield ["node", "remove", name, "--leave", "--yes"]
    elif state == "standby" and safe:
        yield ["node", "standby", name, "--safe"]
    elif state is not None:
        yield ["node", state, name]


def main():
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["online", "standby", "maintenance", "absent"]},
            "role": {"type": "str", "choices": ["auto", "voter", "learner", "witness"]},
            "safe": {"type": "bool", "default": True},
            "wait": {"type": "str", "default": "2min"},
        },
        required_one_of=[("state", "role")],
        supports_check_mode=True,
    )
    name, state, role, safe = (module.params[key] for key in ("name", "state", "role", "safe"))
    if state == "absent" and role is not None:
        module.fail_json(msg="a node that is absent has no role")
    answers = []
    for words in commands(name, state, role, safe):
        answers.append(change(module, words, changed=any(it["changed"] for it in answers)))
    finish(module, answers)


if __name__ == "__main__":
    main()
