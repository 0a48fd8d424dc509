- name: Look whether holdfast is installed
  ansible.builtin.command: holdfast --version
  register: holdfast_installed
  check_mode: false
  changed_when: false
  failed_when: false

- name: Install it
  when: holdfast_installed.rc != 0
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ holdfast_package }}"
        dest: "{{ holdfast_package_path }}"
        mode: "0644"

    - name: Install the package
      # New images have no package lists yet, and apt would silently skip the recommended nftables.
      ansible.builtin.shell: apt-get update -q && apt-get install -y -q {{ holdfast_package_path }}
      environment:
        DEBIAN_FRONTEND: noninteractive

# 0: the agent answers. 69: it does not, or this host belongs to no cluster yet.
- name: Ask the agent of this host
  ansible.builtin.command: holdfast status --json
  register: holdfast_status
  check_mode: false
  changed_when: false
  failed_when: holdfast_installed.rc == 0 and holdfast_status.rc not in [0, 69]

# Also those that --limit leaves out: a second cluster beside the first would run everything twice.
# 0: a member that answers. 1: it belongs to a cluster, and its agent does not answer. 2: it belongs to none.
- name: Ask all hosts of the cluster
  ansible.builtin.shell: >-
    if holdfast status --json; then exit 0; fi;
    if [ -e /etc/holdfast/node.json ]; then exit 1; fi;
    exit 2
  delegate_to: "{{ item }}"
  loop: "{{ holdfast_hosts }}"
  register: holdfast_asked
  run_once: true
  check_mode: false
  changed_when: false
  failed_when: false
  ignore_unreachable: true

- name: Find the host that the others join, a member if there is any
  ansible.builtin.set_fact:
    holdfast_first: "{{ (holdfast_answering + holdfast_silent + ansible_play_hosts_all) | first }}"
  vars:
    holdfast_known: "{{ holdfast_asked.results | selectattr('rc', 'defined') }}"
    holdfast_answering: "{{ holdfast_known | selectattr('rc', 'equalto', 0) | map(attribute='item') | list }}"
    holdfast_silent: "{{ holdfast_known | selectattr('rc', 'equalto', 1) | map(attribute='item') | list }}"

- name: Begin no cluster where there may be one that does not answer
  ansible.builtin.fail:
    msg: >-
      No member answers. Play {{ holdfast_first }} as well, or start holdfast there;
      not reached: {{ holdfast_unreached | join(', ') | default('none', true) }}
  vars:
    holdfast_unreached: >-
      {{ holdfast_asked.results | selectattr('unreachable', 'defined') | selectattr('unreachable')
      | map(attribute='item') | list }}
  when: >-
    holdfast_asked.results | selectattr('rc', 'defined') | selectattr('rc', 'equalto', 0) | list | length == 0
    and (holdfast_first not in ansible_play_hosts_all or holdfast_unreached | length > 0)

- name: Make the cluster on the first host
  ansible.builtin.command: >-
    holdfast cluster init {{ holdfast_cluster }} --json
    --node {{ inventory_hostname }} --link {{ holdfast_links | join(' --link ') }}
  register: holdfast_init
  changed_when: (holdfast_init.stdout | from_json).changed
  when: inventory_hostname == holdfast_first and holdfast_status.rc != 0

- name: Start it on the first host
  ansible.builtin.service:
    name: holdfast
    state: started
    enabled: true
  when: inventory_hostname == holdfast_first and not ansible_check_mode

- name: Join the other hosts
  when: inventory_hostname != holdfast_first and holdfast_status.rc != 0
  block:
    - name: Make a token for this host
      ansible.builtin.command: holdfast cluster token --lifetime 10min --json
      register: holdfast_token
      delegate_to: "{{ holdfast_first }}"
      changed_when: false
      no_log: true
      retries: 20
      delay: 1
      until: holdfast_token is skipped or holdfast_token.rc == 0

    - name: Join
      ansible.builtin.command:
        cmd: >-
          holdfast cluster join - --json
          --node {{ inventory_hostname }} --link {{ holdfast_links | join(' --link ') }}
        stdin: "{{ (holdfast_token.stdout | from_json).token }}"
      register: holdfast_join
      changed_when: (holdfast_join.stdout | from_json).changed
      when: not ansible_check_mode
      no_log: true

    - name: Start it
      ansible.builtin.service:
        name: holdfast
        state: started
        enabled: true
      when: not ansible_check_mode

- name: Wait until every host is a member
  ansible.builtin.command: holdfast node list --json
  register: holdfast_nodes
  changed_when: false
  run_once: true
  retries: 60
  delay: 1
  until: >-
    holdfast_nodes.rc == 0 and
    (holdfast_nodes.stdout | from_json).nodes | selectattr('state', 'equalto', 'online')
    | map(attribute='node') | intersect(ansible_play_hosts_all) | length == ansible_play_hosts_all | length
  when: not ansible_check_mode

# The loop has the names only: Ansible prints its items.
- name: Store the secrets
  holdfast.cluster.secret:
    name: "{{ item }}"
    value: "{{ holdfast_secrets[item] }}"
  loop: "{{ holdfast_secrets | list }}"
  run_once: true
  when: not ansible_check_mode or holdfast_status.rc == 0

- name: Apply the configuration
  holdfast.cluster.config:
    content: "{{ lookup('ansible.builtin.file', holdfast_config) }}"
    confirm: "{{ holdfast_confirm }}"
    wait: "{{ holdfast_wait }}"
  run_once: true
  when: not ansible_check_mode or holdfast_status.rc == 0
