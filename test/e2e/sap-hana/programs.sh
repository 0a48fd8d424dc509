#!/bin/bash
# Answers as the programs of SAP HANA do, as far as its resource agents ask. It is installed under each of their names.
# The state is in the files of $state; database.py is the database.
state=/var/lib/hana
exe=/usr/sap/HA1/HDB10/exe
name=${0##*/}
if [ "$name" = python ]; then
  name=$1
  shift
fi
read -r mode < $state/mode
read -r site < $state/site
read -r other_host other_site < $state/other

# The database holds this lock as long as it lives.
runs() { ! flock --shared --nonblock $state/running true; }

# Prints KEY=VALUE lines between the marks of the option --sapcontrol.
marked() { printf '%s\n' 'SAPCONTROL-OK: <begin>' "$@" 'SAPCONTROL-OK: <end>'; }

set_mode() { echo "$1" > $state/mode.new && mv $state/mode.new $state/mode; }

case "$name $*" in
  'HDBSettings.sh '*) PATH=$PATH:$exe/python_support exec "$@" ;;
  'HDB version') printf '%s\n' 'HDB version info:' '  version:             2.00.059.00.1636704142' ;;
  'saphostctrl -function ListInstances') echo " Inst Info : HA1 - 10 - $HOSTNAME - 753, patch 1010, changelist 2124070" ;;
  'hdbnsutil -sr_stateConfiguration') printf '%s\n' "mode: $mode" "site name: $site" 'done.' ;;
  'hdbnsutil -sr_stateConfiguration --sapcontrol=1') marked "mode=$mode" "site name=$site" ;;
  'hdbnsutil -sr_stateHostMapping --sapcontrol=1')
    marked "mapping/$HOSTNAME=$site/$HOSTNAME" "mapping/$HOSTNAME=$other_site/$other_host"
    ;;
  'hdbnsutil -sr_takeover')
    echo takeover >> $state/history
    set_mode primary
    ;;
  "hdbnsutil -sr_register --remoteHost=$other_host --remoteInstance=10 --replicationMode=sync "*"--name=$site")
    if runs; then exit 1; fi
    set_mode sync
    ;;
  'getParameter.py '*operation_mode*) marked global.ini/system_replication/operation_mode=logreplay ;;
  'landscapeHostConfiguration.py '*)
    if runs; then actual=master code=4; else actual='' code=1; fi
    marked 'nameServerConfigRole=master 1' "nameServerActualRole=$actual" \
      indexServerConfigRole=worker "indexServerActualRole=$actual"
    exit $code
    ;;
  'systemReplicationStatus.py '*)
    if runs && [ -e $state/in-sync ]; then
      echo 'overall system replication status: ACTIVE'
      exit 15
    fi
    echo 'overall system replication status: ERROR'
    exit 11
    ;;
  'sapcontrol '*' ParameterValue INSTANCE_NAME '*) echo '0 : HDB10' ;;
  'sapcontrol '*' AccessCheck '*) echo OK ;;
  'sapcontrol '*' GetProcessList'*)
    if runs; then colour=GREEN code=3; else colour=GRAY code=4; fi
    printf '%s\n' '0 name: hdbdaemon' "0 dispstatus: $colour"
    exit $code
    ;;
  'sapcontrol '*' Start') runs || /usr/bin/python3 $exe/database.py start ;;
  'sapcontrol '*' Stop') pkill --uid ha1adm --exact hdbdaemon || true ;;
  'sapcontrol '*' WaitforStarted '*) until runs; do sleep 0.2; done ;;
  'sapcontrol '*' WaitforStopped '*) while runs; do sleep 0.2; done ;;
  *)
    echo "$name $*" | tee -a $state/unknown-calls >&2
    exit 99
    ;;
esac
