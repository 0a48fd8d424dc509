# Imported from keepalived.conf. Check it with `holdfast config check`.

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in nginx-bravo.conf, line 27 (nginx-alpha.conf, line 27)
  nginx:
    agent: address
    with: { ip: 192.0.2.80/24, device: eth0 }
    overlap: allowed
  # left out: init_fail: the first result decides, before any address starts; also in nginx-bravo.conf, line 8
  #  (nginx-alpha.conf, line 8)
  # /etc/keepalived/check-nginx.sh was not read. With a copy beside keepalived.conf, the import sees what it
  #  tests. If the node has no such program, keepalived ignores this check, and here it fails; also in
  #  nginx-bravo.conf, line 1 (nginx-alpha.conf, line 1)
  # if this script starts a program, such as a web server, that belongs to the check and is killed with it on
  #  every node: make it a resource of its own; also in nginx-bravo.conf, line 1 (nginx-alpha.conf, line 1)
  nginx-check:
    agent: check
    with: { command: /etc/keepalived/check-nginx.sh --port 80, user: www-data, rise: "2", fall: "2", attribute: nginx-check }
    start: { timeout: 3s }
    monitor: { every: 5s, timeout: 3s }
  # left out: delay: use rise and fall of the check for a delay; also in nginx-bravo.conf, line 15
  #  (nginx-alpha.conf, line 15)
  php:
    agent: check
    with: { command: test "$(pgrep -c -x 'php-fpm8\.2')" -ge 2, shell: yes, fall: "1", attribute: php }
    start: { timeout: 1s }
    monitor: { every: 1s, timeout: 1s }
  # left out: init_file: create the file yourself; without it, the value is 0; also in nginx-bravo.conf, line 21
  #  (nginx-alpha.conf, line 21)
  maintenance:
    agent: check
    with: { command: "! grep -qs '[1-9]' /run/keepalived/maintenance", shell: yes, fall: "1", attribute: maintenance }
    start: { timeout: 1s }
    monitor: { every: 1s, timeout: 1s }

clones:
  nginx-check-clone: { of: nginx-check }
  php-clone: { of: php }
  maintenance-clone: { of: maintenance }

rules:
  - prefer: { resource: nginx, node: alpha, score: 50 }
  - never: { resource: nginx, when: nginx-check != ok }
  - prefer: { resource: nginx, when: php = ok }
  - never: { resource: nginx, when: maintenance != ok }
