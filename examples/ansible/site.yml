- name: A holdfast cluster
  hosts: cluster
  become: true
  gather_facts: false
  roles:
    - holdfast.cluster.setup
