# A web server behind a floating IP on two machines, without a witness or fence devices.
# holdfast cluster create -f two-nodes.yaml --nodes root@alpha,root@bravo --install --package holdfast_*.deb
cluster: shop
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } } # a free address of your network
  web: { agent: "systemd:nginx", health: http } # both nodes ask whether it answers: docs/concepts/health.md
groups:
  # It writes no shared data, so that either node may continue alone with it: docs/guides/two-nodes.md
  # nginx runs on both, and only the address moves.
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
