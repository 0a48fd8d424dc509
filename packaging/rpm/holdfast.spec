# build/package/rpm.ts sets the macros that begin with holdfast_, and appends the files of the tree.

# The tree is complete: nothing is stripped, compressed or rewritten.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The tree also has files for Debian.
%global __check_files %{nil}
# The same sources give the same bytes.
%global _buildhost reproducible
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: holdfast
Version: %{holdfast_version}
Release: %{holdfast_release}
Summary: %{holdfast_summary}
License: Apache-2.0 AND MIT
AutoReqProv: no
Provides: holdfast-feature-level = %{holdfast_level}
# By names that RHEL and SUSE share.
Requires: libc.so.6(GLIBC_2.28)(64bit), libstdc++.so.6()(64bit), libgcc_s.so.1()(64bit)
Requires: (iproute or iproute2), systemd >= 247, gawk, util-linux
Requires(post): systemd, findutils
Recommends: iputils, nftables, /usr/bin/perl
Suggests: resource-agents, haproxy

%description
@DESCRIPTION@

%install
mkdir -p "%{buildroot}"
cp -al "%{holdfast_tree}/." "%{buildroot}/"
mv "%{buildroot}/usr/share/zsh/vendor-completions" "%{buildroot}/usr/share/zsh/site-functions"

%pre
# Only the arriving package can make rpm, zypper and dnf 5 stop.
if { read -r level first <"${HOLDFAST_STATE:-/var/lib/holdfast}/log/level"; } 2>/dev/null &&
  [ "$level" -gt %{holdfast_level} ] 2>/dev/null; then
  echo "error: holdfast %{version} cannot read the log on this machine, which has feature level $level, and would not start" >&2
  echo "hint: install $first or later. To go back, see \"Going back\" in /usr/share/doc/holdfast/guides/upgrade.md" >&2
  exit 1
fi
# An upgrade does not start a node that was stopped on purpose.
if [ "$1" -gt 1 ] && [ -d /run/systemd/system ]; then
  systemctl is-active --quiet holdfast.service || touch /run/holdfast.stopped
fi

%post
systemd-sysusers holdfast.conf
# It does nothing on a host that belongs to no cluster yet.
if [ "$1" -eq 1 ]; then systemctl --no-reload --quiet enable holdfast.service || true; fi
# The directory of the plugins of dnf has the version of its Python in its name.
for dnf in /usr/lib/python3*/*-packages/dnf; do
  [ -d "$dnf" ] || continue
  mkdir -p "$dnf-plugins"
  ln -sf /usr/lib/holdfast/dnf-plugin.py "$dnf-plugins/holdfast.py"
done
/usr/lib/holdfast/after-install systemctl

%preun
if [ "$1" -eq 0 ]; then
  /usr/lib/holdfast/before-remove systemctl
  systemctl --no-reload --quiet disable holdfast.service holdfast-witness.service holdfast-arbiter.service || true
fi

%postun
# A former version does not have the plugin either.
[ -e /usr/lib/holdfast/dnf-plugin.py ] || rm -f /usr/lib/python3*/*-packages/dnf-plugins/holdfast.py
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
  # The cluster no longer manages these units.
  rm -f /run/systemd/system/*.d/50-holdfast.conf
  systemctl daemon-reload || true
fi

%files
%defattr(-,root,root,-)
