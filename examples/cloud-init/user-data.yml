#cloud-config
# Makes a new Debian machine a node of an existing cluster. Replace the key, the URL, TOKEN and the networks.
write_files:
  - path: /etc/apt/keyrings/holdfast.asc
    content: |
      -----BEGIN PGP PUBLIC KEY BLOCK-----
      (holdfast.asc of your repository)
      -----END PGP PUBLIC KEY BLOCK-----
  - path: /etc/apt/sources.list.d/holdfast.sources
    content: |
      Types: deb
      URIs: https://example.org/holdfast/deb
      Suites: ./
      Signed-By: /etc/apt/keyrings/holdfast.asc
  - path: /run/holdfast-token
    permissions: "0600"
    content: TOKEN

package_update: true
# Also the agents and services of your configuration.
packages: [holdfast]

runcmd:
  - |
    set -eu
    # One network for each path, in the order of the cluster's paths.
    networks="192.0.2.0/24 198.51.100.0/24"
    links=
    for network in $networks; do
      address=$(ip -o address show to "$network" | awk '{ sub("/.*", "", $4); print $4; exit }')
      links="$links --link ${address:?this machine has no address in $network}"
    done
    holdfast cluster join - --timeout 5min $links < /run/holdfast-token
    rm /run/holdfast-token
    systemctl enable --now holdfast
