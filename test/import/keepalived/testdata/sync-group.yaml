# Imported from keepalived.conf. Check it with `holdfast config check`.
# left out: notification_email_from, smtp_server, smtp_connect_timeout: mail is sent by the local sendmail: set
#  it there; also in sync-group-bravo.conf, lines 6, 7, 8 (sync-group-alpha.conf, lines 6, 7, 8)
# left out: enable_script_security: an option of keepalived's own processes; also in sync-group-bravo.conf, line
#  10 (sync-group-alpha.conf, line 10)

cluster: keepalived

nodes:
  alpha: {}
  bravo: {}

resources:
  outside-ip:
    agent: address
    with: { ip: 203.0.113.1/28, device: eth0 }
  inside-ip:
    agent: address
    with: { ip: 10.1.0.1/16, device: eth1 }
  outside-routes:
    agent: process
    with:
      command: |
        stop() {
          ip rule del protocol 18 from 10.1.0.0/16 table 100 preference 500 2>/dev/null
          ip rule del from 10.1.0.0/16 table 100 preference 500 2>/dev/null
          ip route del protocol 18 0.0.0.0/0 via 203.0.113.14 table 100 2>/dev/null
          ip route del 0.0.0.0/0 via 203.0.113.14 table 100 2>/dev/null
          exit $1
        }
        add() {
          error=$(ip "$@" 2>&1) || case $error in *exists*) ;; *) problem="ip $*: $error" ;; esac
        }
        trap 'stop 0' TERM
        add route prepend 0.0.0.0/0 via 203.0.113.14 table 100
        add rule add from 10.1.0.0/16 table 100 preference 500
        test -z "$problem" || { echo "$problem" >&2; stop 1; }
        failures=0
        while test $failures -lt 8; do
          sleep 2 & wait $!
          problem=
          add route prepend 0.0.0.0/0 via 203.0.113.14 table 100
          add rule add from 10.1.0.0/16 table 100 preference 500
          if test -z "$problem"; then failures=0; else failures=$((failures + 1)); fi
        done
        echo "$problem" >&2
        stop 1
      shell: yes
  gateway-notify:
    agent: notify
    with:
      follows: 10.1.0.1
      master: /usr/local/sbin/gateway.sh start 'main line'
      backup: /usr/local/sbin/gateway.sh stop
      fault: /usr/local/sbin/gateway.sh fault
      any: /usr/local/sbin/log-state.sh GROUP gateway $STATE 0
      user: root
      devices: eth0,eth1

groups:
  # left out: virtual_router_id: only for VRRP; the nodes of holdfast find each other over encrypted links of
  #  their own; also in sync-group-bravo.conf, lines 28, 44 (sync-group-alpha.conf, lines 28, 44)
  gateway:
    members: [outside-ip, inside-ip, outside-routes]
    overlap: allowed

clones:
  gateway-notify-clone: { of: gateway-notify, overlap: allowed }

rules:
  - prefer: { resource: gateway, node: alpha, score: 1000 }

alerts:
  mail:
    mail: [ops@example.org, duty@example.org]
