# PostgreSQL with one primary and a replica on each other node. Clients use the address, which follows the primary.
cluster: database
resources:
  db: { agent: postgresql, with: { address: 192.0.2.150/24 } }
