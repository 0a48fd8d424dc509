# An NFS server (NFS-Ganesha) on a disk that two or more nodes reach, with a floating address. The disk has the files
# and the list of the clients, so these keep their mounts, open files and locks when the server moves; see README.md.
cluster: nfs

options:
  # Resources of a lost node start elsewhere only after a fence device has confirmed that the node is off.
  takeover: fencing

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

resources:
  disk:
    agent: ocf:heartbeat:Filesystem
    with:
      device: /dev/disk/by-id/shared-disk
      directory: /var/lib/files
      fstype: ext4
      # Ganesha records each client as a directory, and does not sync it. Without this option a power failure could
      # lose the record, and the client its locks.
      options: dirsync
    stop: { timeout: 60s, on-fail: fence }
    monitor:
      - { every: 20s, timeout: 40s }
      - { every: 30s, timeout: 60s, depth: 20 }

  server:
    agent: process
    with:
      command: ganesha.nfsd -F -f /etc/ganesha/ganesha.conf -p /run/ganesha.pid -L STDERR
      limits: nofile=16384
      # Ganesha also runs if its export is faulty, and then answers "Stale file handle". It must not get the address.
      ready: nfs-ls nfs://127.0.0.1/files?version=4
    stop: { timeout: 20s }

  # Moves the group if the server hangs. This request registers no client, for which the next server would wait.
  answers:
    agent: check
    with: { command: rpcinfo -T tcp -a 127.0.0.1.8.1 nfs 4 }
    monitor: { every: 5s, timeout: 5s, on-fail: move }

  ip:
    agent: address
    with: { ip: 192.0.2.120/24 }

groups:
  # The address comes last and goes first, so that clients never reach a server that starts or stops.
  nfs: { members: [disk, server, answers, ip] }
