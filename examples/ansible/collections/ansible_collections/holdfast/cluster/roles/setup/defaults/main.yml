# Path of the package on the hosts.
holdfast_package_path: /var/cache/apt/archives/{{ holdfast_package | basename }}
# All hosts of the cluster, also with --limit.
holdfast_hosts: "{{ groups['cluster'] }}"
# How long the cluster may take to settle after a change.
holdfast_wait: 2min
holdfast_confirm: false
# Passwords by name, for `holdfast secret set`.
holdfast_secrets: {}
