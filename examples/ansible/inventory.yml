cluster:
  vars:
    holdfast_cluster: demo
    holdfast_package: ./holdfast_0.2.1100-1_amd64.deb
    holdfast_config: ../web-site.yaml
  hosts:
    alpha:
      ansible_host: 192.0.2.1
      holdfast_links: [192.0.2.1, 198.51.100.1]
    bravo:
      ansible_host: 192.0.2.2
      holdfast_links: [192.0.2.2, 198.51.100.2]
    charlie:
      ansible_host: 192.0.2.3
      holdfast_links: [192.0.2.3, 198.51.100.3]
