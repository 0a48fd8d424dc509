- hosts: alpha
  gather_facts: false
  tasks:
    - { holdfast.cluster.node: { name: beta, state: standby }, register: planned, check_mode: true }
    - { holdfast.cluster.node: { name: beta, state: standby }, register: standby }
    - { holdfast.cluster.node: { name: beta, state: standby }, register: again }
    - { holdfast.cluster.node: { name: beta, state: online, role: voter }, register: online }
    - { holdfast.cluster.node: { name: betta, state: standby }, register: unknown, ignore_errors: true }
    - { holdfast.cluster.secret: { name: ipmi, value: another-one }, register: renewed }
    - { holdfast.cluster.secret: { name: ipmi, value: "another-one\n" }, register: same }
    - { holdfast.cluster.secret: { name: ipmi, state: absent }, register: removed }
    - { holdfast.cluster.secret: { name: ipmi, state: absent }, register: missing }
    - { holdfast.cluster.config: { content: "cluster: demo\nresorces: {}" }, register: invalid, ignore_errors: true }
    - { holdfast.cluster.node: { name: delta, state: absent }, register: left }
    - { holdfast.cluster.node: { name: delta, state: absent }, register: gone }
    - ansible.builtin.assert:
        that:
          - planned is changed and standby is changed and again is not changed and online is changed
          - unknown is failed and unknown is not changed and 'betta' in unknown.msg
          - renewed is changed and same is not changed and removed is changed and missing is not changed
          - invalid is failed and 'resorces' in (invalid.problems | string)
          - left is changed and gone is not changed
