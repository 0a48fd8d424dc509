# Two nodes that run resources, and a small third one that only votes.
# On both: apt install samba postfix; systemctl stop smbd postfix
cluster: office

nodes:
  # The witness decides which node continues after a network partition. A very small machine is enough.
  charlie: { role: witness }

resources:
  files-ip:
    agent: address
    with: { ip: 192.0.2.20/24 }
  files:
    agent: systemd:smbd
    data: shared # both nodes mount its shares from a file server: docs/guides/data.md
    start: { timeout: 90s }
    stop: { timeout: 90s }
  mail:
    agent: "systemd:postfix@-"
    data: disposable # mail in the queue of a failed node waits until Postfix returns there
    restarts: 1
    failure-window: 1h

groups:
  shares: { members: [files-ip, files] }

rules:
  # They run on different nodes while both nodes are up.
  - apart: { dependent: mail, with: shares, score: 500 }
