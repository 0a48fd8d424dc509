# The same with the NFS server of the kernel in place of NFS-Ganesha; see README.md.
cluster: nfs

options:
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
    with: { device: /dev/disk/by-id/shared-disk, directory: /var/lib/files, fstype: ext4 }
    start: { timeout: 60s }
    stop: { timeout: 60s, on-fail: fence }
    monitor: { every: 20s, timeout: 40s }

  server:
    agent: ocf:heartbeat:nfsserver
    with:
      # Takes the place of /var/lib/nfs, which has the list of the clients that may reclaim their locks.
      nfs_shared_infodir: /var/lib/files/state
      # The default is the host name. Clients would take the next node for another server, and give up their locks.
      nfs_server_scope: nfs
      # Where Debian mounts it.
      rpcpipefs_dir: /run/rpc_pipefs
    start: { timeout: 90s }
    stop: { timeout: 60s, on-fail: fence }
    monitor: { every: 10s, timeout: 30s }

  export:
    agent: ocf:heartbeat:exportfs
    # File handles contain the fsid. 0 makes this directory the root for NFS 4.
    with: { directory: /var/lib/files/export, clientspec: 192.0.2.0/24, options: rw, fsid: 0, rmtab_backup: none }
    start: { timeout: 40s }
    stop: { timeout: 60s, on-fail: fence }
    monitor: { every: 30s, timeout: 30s }

  ip:
    agent: address
    with: { ip: 192.0.2.120/24 }

groups:
  # The address comes last and goes first, so that clients never reach a server without its export.
  nfs: { members: [disk, server, export, ip] }
