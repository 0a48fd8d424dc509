galaxy_info:
  role_name: setup
  author: The holdfast authors
  description: Makes a holdfast cluster and gives it its configuration
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []
