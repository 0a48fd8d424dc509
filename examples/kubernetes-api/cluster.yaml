# One address for the three API servers of Kubernetes. See README.md.
cluster: kubernetes
farms:
  api:
    on: [alpha, bravo, charlie]
    listen: [192.0.2.100/24:8443]
    to: [192.0.2.1:6443, 192.0.2.2:6443, 192.0.2.3:6443]
    mode: tcp
    check: { https: /readyz, status: 200 }
