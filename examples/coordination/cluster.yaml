# The coordination service for programs on the cluster's own nodes and in the network 192.0.2.0/24.
cluster: shop
coordination:
  listen: [192.0.2.0/24]
  # These programs have no credentials, so every machine in that network may change their data.
  remote-writes: true
