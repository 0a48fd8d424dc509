#!/bin/bash
# A script with most commands that change the configuration.
NET=192.0.2
LIMITS="migration-threshold=3 failure-timeout=10min"
pcs property set stonith-enabled=true no-quorum-policy=freeze placement-strategy=balanced maintenance-mode=true
pcs property unset maintenance-mode
pcs resource defaults update resource-stickiness=100
pcs resource op defaults update timeout=40s
pcs resource defaults set create id=slow meta priority=5 rule resource ::Dummy
pcs node attribute alpha rack=1
pcs node utilization alpha cpu=8
pcs node standby charlie bravo
pcs node unstandby bravo

for node in alpha bravo; do
  pcs stonith create "ipmi-$node" fence_ipmilan ip=${node}-bmc username=admin pcmk_host_list=$node
  pcs constraint location ipmi-$node avoids $node
done
pcs stonith level add 1 alpha ipmi-alpha
pcs stonith level add 1 node%bravo ipmi-bravo

pcs resource create ip IPaddr2 ip=$NET.10 cidr_netmask=24 \
  op monitor interval=30s --group site
pcs resource create web ocf:heartbeat:nginx configfile='/etc/my site.conf' meta $LIMITS --group site
pcs resource create files Filesystem device=/dev/sdb1 directory="/srv/www" fstype=xfs --group=site --before web
pcs resource create mail systemd:postfix op start timeout=3min stop timeout=2min monitor timeout=1min --disabled --force > /dev/null 2>&1
pcs resource create db ocf:heartbeat:pgsql rep_mode=sync promotable notify=true promoted-max=1
pcs resource create uplink ping host_list=$NET.1 --no-default-ops clone interleave=true
dummy() {
  pcs resource create "$1" ocf:pacemaker:Dummy ${2:-fake=none}
}
dummy a; dummy b fake=b && dummy c
dummy d
dummy gone
pcs resource group add more c d gone
pcs resource group add more b --after c
pcs resource group remove more d
pcs resource clone more copies clone-max=2
pcs resource update a fake= state=/run/a op monitor interval=7s on-fail=block meta priority=2
pcs resource op add a monitor interval=1h OCF_CHECK_LEVEL=10
pcs resource op remove d monitor
pcs resource meta site target-role=Stopped critical=false
pcs resource enable site
pcs resource unmanage d
pcs resource utilization a cpu=2
pcs tag create front site mail

pcs constraint location site prefers alpha=50 bravo=20
pcs constraint location site prefers alpha=70
pcs constraint location add far regexp%^ma charlie 10 resource-discovery=never
pcs constraint location site rule score=-INFINITY pingd lt integer 1 or not_defined pingd
pcs constraint location db-clone rule role=master score=30 \#uname eq alpha and '(' rack eq 1 or rack eq 2 ')'
pcs constraint location a rule score=5 date-spec hours=9-16 weekdays=1-5
pcs constraint location a rule constraint-id=later date in_range 2030-01-01 to duration months=2
pcs constraint colocation add site with Promoted db-clone
pcs constraint colocation add a with db-clone INFINITY with-rsc-role=Master node-attribute=rack
pcs constraint colocation add mail with site -100
pcs constraint colocation add d with a
pcs constraint colocation remove a d
pcs constraint colocation set a d sequential=false set mail setoptions score=20
pcs constraint order promote db-clone then site symmetrical=false
pcs constraint order site then mail kind=Optional
pcs constraint order set a d gone action=start set mail --force
pcs constraint order d then site id=short
pcs constraint remove short
pcs constraint ticket add north site loss-policy=stop
pcs resource delete gone
pcs alert create path=/usr/local/bin/page id=page options level=2 meta timeout=15s
pcs alert recipient add page value=ops@example.org
