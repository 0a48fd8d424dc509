/** The tests on hosts of `npm test`: losses of power and cuts, in a pair, with fence devices, and with a promoted copy. */
export const failovers: readonly string[] = [
  'test/e2e/alone.test.ts',
  'test/e2e/promotion.test.ts',
  'test/e2e/two-nodes.test.ts',
];

/** Tests on hosts that measure how long something takes, so that nothing runs beside them. */
export const measuring: readonly string[] = [
  'test/e2e/bad-input.test.ts',
  'test/e2e/failures.test.ts',
  'test/e2e/heart-stop.test.ts',
  'test/e2e/lease-lost.test.ts',
  'test/e2e/service-catalog.test.ts',
];

/** Needs the agents of SUSE, which no archive of Debian has: `npm run soak` runs it only with HOLDFAST_SAPHANASR. */
export const sapHanaTest = 'test/e2e/sap-hana/sap-hana.test.ts';

/**
 * Tests on hosts that `npm run soak` runs instead of `.ci/run`:
 * - the lab itself, whose faults show in the tests that use it;
 * - programs of Debian, which a change of holdfast seldom affects, and a server of ZooKeeper to compare with;
 * - the installation by npm, which a change of the package seldom affects;
 * - what the simulator and the unit tests cover for each change, and other tests on hosts in part.
 */
export const leftToSoak: readonly string[] = [
  'test/e2e/boot-loop.test.ts',
  'test/e2e/chaos-checks.test.ts',
  'test/e2e/clock-steps.test.ts',
  'test/e2e/container-parameters.test.ts',
  'test/e2e/coordination-members.test.ts',
  'test/e2e/coordination/subject-names.test.ts',
  'test/e2e/coordination/lock.test.ts',
  'test/e2e/coordination/zookeeper-answers.test.ts',
  'test/e2e/copies.test.ts',
  'test/e2e/ticket-returns.test.ts',
  'test/e2e/warm-check.test.ts',
  'test/e2e/warm-standby.test.ts',
  'test/e2e/data/data-trial.test.ts',
  'test/e2e/data/galera.test.ts',
  'test/e2e/data/mariadb.test.ts',
  'test/e2e/data/nfs.test.ts',
  'test/e2e/data/rabbitmq.test.ts',
  'test/e2e/debian-agents.test.ts',
  'test/e2e/decisions.test.ts',
  'test/e2e/discovery/dns-clients.test.ts',
  'test/e2e/discovery/etcd-answers.test.ts',
  'test/e2e/discovery/patroni.test.ts',
  'test/e2e/discovery/patroni-4-etcd.test.ts',
  'test/e2e/discovery/patroni-etcd.test.ts',
  'test/e2e/discovery/patroni-from-etcd.test.ts',
  'test/e2e/discovery/patroni-zookeeper.test.ts',
  'test/e2e/disk-fencing.test.ts',
  'test/e2e/fence-troubles.test.ts',
  'test/e2e/fit-scripts.test.ts',
  'test/e2e/history.test.ts',
  'test/e2e/imports/debian-cron.test.ts',
  'test/e2e/imports/debian-keepalived.test.ts',
  'test/e2e/ipmi.test.ts',
  'test/e2e/insight.test.ts',
  'test/e2e/kdump.test.ts',
  'test/e2e/keepalived.test.ts',
  'test/e2e/kept.test.ts',
  'test/e2e/log-key.test.ts',
  'test/e2e/many-nodes.test.ts',
  'test/e2e/mirrors.test.ts',
  'test/e2e/notices.test.ts',
  'test/e2e/other-name.test.ts',
  'test/e2e/pacemaker-commands.test.ts',
  'test/e2e/readiness.test.ts',
  'test/e2e/remedies.test.ts',
  'test/e2e/rpm-remedies.test.ts',
  sapHanaTest,
  'test/e2e/secrets.test.ts',
  'test/e2e/services/container.test.ts',
  'test/e2e/services/coordination-clients.test.ts',
  'test/e2e/services/coordination-examples.test.ts',
  'test/e2e/services/database-tutorial.test.ts',
  'test/e2e/services/drbd.test.ts',
  'test/e2e/services/farm-kinds.test.ts',
  'test/e2e/services/farm-load.test.ts',
  'test/e2e/services/farm-udp.test.ts',
  'test/e2e/services/haproxy-pair.test.ts',
  'test/e2e/services/many-addresses.test.ts',
  'test/e2e/services/moving-disk.test.ts',
  'test/e2e/services/nginx-pair.test.ts',
  'test/e2e/services/postgresql.test.ts',
  'test/e2e/services/postgresql-two-sites.test.ts',
  'test/e2e/services/virtual-machine.test.ts',
  'test/e2e/status-page.test.ts',
  'test/e2e/tickets.test.ts',
  'test/e2e/unfenced-node.test.ts',
  'test/e2e/unfencing.test.ts',
  'test/e2e/votes.test.ts',
  'test/e2e/witness.test.ts',
  'test/e2e/wrong-clocks.test.ts',
  'test/lab/lab.test.ts',
  'test/lab/observer.test.ts',
  'test/lab/runtime/former-primary.test.ts',
  'test/lab/runtime/link-changes.test.ts',
  'test/lab/verbs.test.ts',
  'test/packaging/npm-install.test.ts',
];
