#!/bin/sh
# An alert agent that reports only urgent events. Use it with `script: /etc/holdfast/alerts/on-duty.sh`.
# It gets the environment of Pacemaker's alert agents, the event as a sentence (HOLDFAST_TEXT) and as JSON
# (HOLDFAST_EVENT). If its exit code is not 0, the cluster tries again and shows the last line of standard error in the
# status.
# shellcheck disable=SC2154 # The variables are in that environment.
set -eu

case "$CRM_alert_kind" in
  # Pacemaker also reports a node that leaves normally as `lost`. `holdfast alert test` must get through.
  node) case "$HOLDFAST_EVENT" in *'"kind":"node-lost"'* | *'"kind":"alert-test"'*) ;; *) exit 0 ;; esac ;;
  fencing | resource) [ "$CRM_alert_rc" != "${CRM_alert_target_rc:-0}" ] || exit 0 ;;
  *) exit 0 ;;
esac

# Replace this by the command that calls the person on duty. An event that is sent twice has the same number.
logger -t on-duty -p daemon.alert -- "#$CRM_alert_node_sequence $HOLDFAST_TEXT"
