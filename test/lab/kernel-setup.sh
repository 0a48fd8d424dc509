#!/bin/sh
# Runs once for a lab, on the processor of this machine, in the system from which its hosts with kernels boot.
# /lab has: hosts, key.pub, host-key, and possibly holdfast.deb. A host finds all else on its kernel's command line.
set -eu

cp /lab/hosts /etc/hosts
echo '/dev/vda / ext4 defaults 0 0' > /etc/fstab
install -D -m 0600 /lab/key.pub ~root/.ssh/authorized_keys
install -m 0600 /lab/host-key /etc/ssh/ssh_host_ed25519_key
# Every command comes through one connection, which also carries the sockets of the agent and of the power controller.
cat > /etc/ssh/sshd_config.d/lab.conf <<'END'
HostKey /etc/ssh/ssh_host_ed25519_key
UsePAM no
LoginGraceTime 0
MaxSessions 100
StreamLocalBindUnlink yes
LogLevel ERROR
END
usermod --password '*' --shell /bin/sh root

# lab.links lists the addresses of each path. The card after these is the management port.
cat > /usr/local/sbin/lab-network <<'END'
#!/bin/sh
read -r words < /proc/cmdline
links=${words##*lab.links=}
mtu=${words##*lab.mtu=}
link=0
IFS=,
{
  for addresses in ${links%% *}; do
    echo "link set eth$link name net$link mtu ${mtu%% *} addrgenmode none"
    echo "link set net$link up"
    echo "address add ${addresses%+*}/24 dev net$link"
    echo "address add ${addresses#*+}/64 dev net$link nodad"
    echo "address add fe80::77:${addresses##*:}/64 dev net$link nodad"
    link=$((link + 1))
  done
  echo "link set eth$link name lab0 addrgenmode none"
  echo 'link set lab0 up'
  echo 'address add fe80::2/64 dev lab0 nodad'
} | ip -batch -
END
chmod +x /usr/local/sbin/lab-network
cat > /etc/systemd/system/lab-network.service <<'END'
[Unit]
Before=network.target
Wants=network.target
[Service]
Type=oneshot
RemainAfterExit=yes
RuntimeDirectory=lab lab/exec
ExecStart=/usr/local/sbin/lab-network
[Install]
WantedBy=multi-user.target
END
systemctl enable --quiet lab-network.service

# A boot costs processor time. udev would take most of it, so it only looks at disks and loads no drivers.
mkdir -p /etc/systemd/system/systemd-udev-trigger.service.d
cat > /etc/systemd/system/systemd-udev-trigger.service.d/lab.conf <<'END'
[Service]
ExecStart=
ExecStart=udevadm trigger --action=add --subsystem-match=block
END
systemctl mask --quiet getty.target getty@tty1.service serial-getty@ttyS0.service modprobe@.service ldconfig.service \
  e2scrub_all.timer e2scrub_reap.service dpkg-db-backup.timer systemd-tmpfiles-clean.timer systemd-firstboot.service \
  systemd-journal-catalog-update.service systemd-hwdb-update.service systemd-binfmt.service systemd-pstore.service \
  systemd-update-utmp.service systemd-update-utmp-runlevel.service dev-hugepages.mount sys-kernel-debug.mount \
  sys-kernel-tracing.mount sys-kernel-config.mount sys-fs-fuse-connections.mount
systemctl enable --quiet apparmor.service
mkdir -p /etc/systemd/system-generators
for generator in sysv gpt-auto getty cryptsetup veritysetup integritysetup hibernate-resume rc-local run debug \
  system-update bless-boot ssh tpm2; do
  ln -s /dev/null "/etc/systemd/system-generators/systemd-$generator-generator"
done

if [ -e /lab/holdfast.deb ]; then dpkg --force-unsafe-io --install /lab/holdfast.deb; fi
rm -r /lab
