# Virtual machines of libvirt with their disks on storage that all nodes reach. They move by live migration. libvirt keeps a
# machine running on a node that is cut off, and two copies would destroy its disk. So takeovers wait for a fence device.
cluster: machines

options:
  takeover: fencing
  # A node takes part in this number of migrations simultaneously.
  migrations-at-once: 2

# The memory for machines, in MiB. Leave some for the host.
nodes:
  alpha: { capacity: { memory: 30000 } }
  bravo: { capacity: { memory: 30000 } }
  charlie: { capacity: { memory: 30000 } }

fencing:
  devices:
    ipmi-alpha:
      agent: fence_ipmilan
      nodes: [alpha]
      with: { ip: 192.0.2.201, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-alpha }
    ipmi-bravo:
      agent: fence_ipmilan
      nodes: [bravo]
      with: { ip: 192.0.2.202, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-bravo }
    ipmi-charlie:
      agent: fence_ipmilan
      nodes: [charlie]
      with: { ip: 192.0.2.203, username: holdfast, lanplus: true }
      secrets: { password: /etc/holdfast/fence/ipmi-charlie }

templates:
  machine:
    agent: ocf:heartbeat:VirtualDomain
    with:
      hypervisor: qemu:///system
      migration_transport: ssh
      # The agent cannot change the configuration, and would log a warning at each monitor. `auto-memory` does this work.
      autoset_utilization_cpu: false
      autoset_utilization_host_memory: false
      autoset_utilization_hv_memory: false
    # `uses: { memory }` is read from the definition of the machine.
    auto-memory: true
    # A migration that fails or takes longer ends in a reboot of the machine.
    migrate: { timeout: 10min }
    start: { timeout: 90s }
    # The machine has 5 s less than this to shut down; then it is switched off.
    stop: { timeout: 2min, on-fail: fence }
    monitor: { every: 10s, timeout: 30s }

resources:
  web: { template: machine, with: { config: /etc/machines/web.xml } }
