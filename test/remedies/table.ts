/**
 * Every command that `status`, `why` and `doctor` propose, and every problem, with the test that tries it.
 *
 * A new one gets a case in `of-status.ts` or `of-why.ts`, which takes about four lines, or in `on-hosts.ts`. If it has a test
 * of its own, name that file here.
 */
import { ofStatus } from './of-status.ts';
import { ofDoctor, ofWhy } from './of-why.ts';
import type { RemedyCase } from './scene.ts';

export { firstStart, looks, onHosts, ownSource, recovery } from './on-hosts.ts';

export const inSimulation: readonly RemedyCase[] = [...ofStatus, ...ofWhy, ...ofDoctor];

/** Commands, codes of problems and rules of causes, with the file of a test that executes the command. */
export const testedElsewhere: Readonly<Record<string, string>> = {
  'holdfast backup create': 'test/e2e/coordination.test.ts',
  'holdfast backup restore': 'test/e2e/coordination.test.ts',
  'holdfast cluster patch': 'test/machines/patch.test.ts',
  'holdfast cluster upgrade': 'test/machines/remedies.test.ts',
  'holdfast farm drain': 'test/e2e/farms.test.ts',
  'holdfast fence drbd-override': 'test/e2e/services/drbd.test.ts',
  'problem drbd-outdated': 'test/e2e/services/drbd.test.ts',
  'holdfast node add': 'test/machines/create.test.ts',
  'holdfast resource reinit': 'test/machines/postgresql.test.ts',
  'holdfast site join': 'test/e2e/tickets.test.ts',
  'holdfast site overwrite': 'test/e2e/mirrors.test.ts',
  'holdfast site remove': 'test/e2e/tickets.test.ts',
  'holdfast site status': 'test/e2e/tickets.test.ts',
  'holdfast secret set': 'test/e2e/secrets.test.ts',
  'holdfast task list': 'test/machines/tasks.test.ts',
  'holdfast tree reset': 'test/e2e/coordination-members.test.ts',
  'holdfast witness list': 'test/e2e/witness.test.ts',
  'problem node-not-ready': 'test/machines/readiness.test.ts',
  'problem needs-floating-address': 'test/e2e/warm-standby.test.ts',
  'problem node-absent': 'test/machines/remedies.test.ts',
  'problem version-skew': 'test/machines/remedies.test.ts',
  'problem mirror-behind': 'test/e2e/mirrors.test.ts',
  'problem mirror-blocked': 'test/e2e/mirrors.test.ts',
  'problem site-not-joined': 'test/e2e/tickets.test.ts',
  'problem site-silent': 'test/e2e/tickets.test.ts',
  'problem sites-differ': 'test/e2e/tickets.test.ts',
  'problem site-unfit': 'test/e2e/tickets.test.ts',
  'problem ticket-unheld': 'test/e2e/tickets.test.ts',
  'problem patch-stopped': 'test/machines/patch.test.ts',
  'problem secret-missing': 'test/e2e/secrets.test.ts',
  // It proposes no command, and ends by itself.
  'problem lease-awaited': 'test/sim/scenarios/screens.test.ts',
  'problem farm-drained': 'test/e2e/farms.test.ts',
};
