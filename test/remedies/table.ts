/**
 * Every command that `status`, `why` and `doctor` propose, and every problem, with the test that tries it.
 *
 * A new one gets a case in `of-status.ts` or `of-why.ts`, which takes about four lines, or in `on-hosts.ts`. If it has a test
 * of its own, name that file here.
 */
import { ofStatus } from './of-status.ts';
import { ofDoctor, ofWhy } from './of-why.ts';
import type { RemedyCase } from './scene.ts';

export { looks, onHosts, recovery } from './on-hosts.ts';

export const inSimulation: readonly RemedyCase[] = [...ofStatus, ...ofWhy, ...ofDoctor];

/** Commands, codes of problems and rules of causes, with the file of a test that executes the command. */
export const testedElsewhere: Readonly<Record<string, string>> = {
  'holdfast alert test': 'test/e2e/alerts.test.ts',
  'holdfast backup create': 'test/e2e/coordination.test.ts',
  'holdfast backup restore': 'test/e2e/coordination.test.ts',
  'holdfast cluster upgrade': 'test/machines/upgrade.test.ts',
  'holdfast farm drain': 'test/e2e/farms.test.ts',
  'holdfast farm status': 'test/e2e/farms.test.ts',
  'holdfast node add': 'test/machines/create.test.ts',
  'holdfast resource reinit': 'test/machines/postgresql.test.ts',
  'holdfast resource restart': 'test/remedies/of-status.ts',
  'holdfast witness list': 'test/e2e/witness.test.ts',
  'problem node-not-ready': 'test/machines/readiness.test.ts',
  'problem farm-drained': 'test/e2e/farms.test.ts',
};

const passes = 'it ends by itself within moments, and its command only shows more';
const onlyLooks = 'its command only shows more, and is executed for another problem';

/** The same for which no test executes the command, with the reason. */
export const notExecuted: Readonly<Record<string, string>> = {
  'timedatectl set-ntp': 'the hosts of a lab share the clock of the machine',
  'problem clocks-differ': 'the hosts of a lab share the clock of the machine',
  dmesg: 'the hosts of a lab share the kernel of the machine',
  'apt install': 'the hosts of a lab have no network to a mirror',
  iostat: 'it is in the package sysstat',
  sysctl: 'an address that is set by this version is never the source address',
  'holdfast resource debug': 'only its request is tested, in test/e2e/execution.test.ts',
  'problem resource-degraded': 'simulated monitors do not report it',
  'problem resource-started-outside': 'a unit of the cluster does not start without its permit',
  'problem alert-failing': 'a simulated node cannot test an alert',
  'problem links-differ': 'a simulated host keeps its addresses',
  'problem node-absent': 'its command is that of a node that was shut down',
  'problem address-missing': 'nothing reports it',
  'problem no-leader': passes,
  'problem outdated': passes,
  'problem peer-back': passes,
  'problem lease-awaited': passes,
  'problem even-voters': passes,
  'problem two-node': onlyLooks,
  'problem version-skew': onlyLooks,
  'problem coordination-down': onlyLooks,
  'problem coordination-server': onlyLooks,
  'problem farm-down': onlyLooks,
  'problem farm-balancer': onlyLooks,
  'problem farm-back-end': onlyLooks,
  'cause failed': 'the cluster recovers it by itself within moments',
  'cause failure-fences': 'the cluster fences the node by itself within moments',
  'cause better-node': 'it passes on the command of another cause',
  'cause waits-for': 'it passes on the command of another cause',
  'cause not-searched': 'the rule also forbids the node, and is named as that',
};
