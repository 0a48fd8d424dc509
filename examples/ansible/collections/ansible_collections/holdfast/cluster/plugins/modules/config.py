#!/usr/bin/python

DOCUMENTATION = """
module: config
short_description: Apply the configuration of a holdfast cluster
description:
  - Does what C(holdfast apply) does. The task fails if the text would remove something, unless I(confirm) is set.
  - Run it on one node, as root or with the role C(configure).
  - In check mode the cluster reports what it would start and stop.
author: The holdfast authors
options:
  content:
    description: The whole configuration as YAML text.
    type: str
    required: true
  exact:
    description: Also reset settings that commands made and the text does not mention, such as standby.
    type: bool
    default: false
  confirm:
    description: Allow it to remove resources, alerts and protections, and to replace settings that commands made, as C(--yes) does.
    type: bool
    default: false
  wait:
    description: How long to wait until the result runs. With an empty text the task does not wait.
    type: str
    default: 2min
"""

EXAMPLES = """
- name: Apply the configuration
  holdfast.cluster.config:
    content: "{{ lookup('ansible.builtin.template', 'cluster.yaml.j2') }}"
  run_once: true
"""

RETURN = """
plan:
  description: The steps that would follow. Empty outside of check mode.
  returned: success
  type: list
  elements: str
problems:
  description: The mistakes in the text.
  returned: if the configuration is invalid
  type: list
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.command import change, finish


def main():
    module = AnsibleModule(
        argument_spec={
            # Parameters of agents may be passwords, and Ansible writes arguments to the journal.
            "content": {"type": "str", "required": True, "no_log": True},
            "exact": {"type": "bool", "default": False},
            "confirm": {"type": "bool", "default": False},
            "wait": {"type": "str", "default": "2min"},
        },
        supports_check_mode=True,
    )
    content = module.params["content"]
    if not content.strip():
        module.fail_json(msg="content is empty")
    words = ["apply", "-f", "-"] + (["--exact"] if module.params["exact"] else [])
    words += ["--yes"] if module.params["confirm"] else []
    finish(module, [change(module, words, stdin=content + "\n")])


if __name__ == "__main__":
    main()
