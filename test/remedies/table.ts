/**
 * Every command that `status`, `why` and `doctor` propose, and every problem, has a test that executes it.
 *
 * A new one gets a case in `of-status.ts` or `of-why.ts`, which takes about four lines, or in `on-hosts.ts`. If its problem
 * needs more, a test in `test/e2e` or `test/machines` calls `follow`.
 */
import { ofData } from './of-data.ts';
import { ofDatabases } from './of-databases.ts';
import { ofHealth } from './of-health.ts';
import { ofStatus } from './of-status.ts';
import { ofUpdates } from './of-updates.ts';
import { ofVolumes } from './of-volumes.ts';
import { ofDoctor, ofWhy } from './of-why.ts';
import type { RemedyCase } from './scene.ts';

export { looks, onHosts, recovery } from './on-hosts.ts';

export const inSimulation: readonly RemedyCase[] = [
  ...ofStatus,
  ...ofHealth,
  ...ofData,
  ...ofDatabases,
  ...ofVolumes,
  ...ofUpdates,
  ...ofWhy,
  ...ofDoctor,
];

/** Tests that check more than `follow` does. Each file has that text, and executes it. */
export const testedElsewhere: readonly {
  readonly file: string;
  readonly code?: string;
  /** The cause for which `why` proposes it. */
  readonly rule?: string;
  readonly proposes: string;
}[] = [
  {
    file: 'test/e2e/files.test.ts',
    rule: 'files-outdated',
    proposes: 'holdfast resource set web files.allow-outdated=true',
  },
  {
    file: 'test/machines/pair-life.test.ts',
    proposes:
      'systemctl stop holdfast && rm -r /var/lib/holdfast /etc/holdfast/node.* /etc/holdfast/authority.*',
  },
  ...['holdfast run-here NAME', 'holdfast run-here site --stop'].map((proposes) => ({
    file: 'test/machines/run-here.test.ts',
    code: 'emergency-run',
    proposes,
  })),
  {
    file: 'test/kernels/volumes/daily.test.ts',
    code: 'volume-owner',
    proposes: 'usermod -u 950 clerk',
  },
  {
    file: 'test/machines/database/edits.test.ts',
    proposes: 'holdfast resource set db settings.work_mme=',
  },
  ...[
    'holdfast set coordination.local-writes=true',
    'holdfast set coordination.remote-writes=true',
    'holdfast set coordination.clear-text-passwords=true',
    'holdfast set discovery.local-writes=true',
    'holdfast set discovery.clear-text-passwords=true',
    "holdfast set discovery.listen-for.keys='[net0,fd00::/64]'",
  ].map((proposes) => ({ file: 'test/cli/upgrade-advice.test.ts', proposes })),
  { file: 'test/e2e/waiting-clients.test.ts', proposes: 'holdfast resource set ip drain=30s' },
  { file: 'test/machines/create.test.ts', proposes: 'holdfast node replace delta root@HOST' },
  {
    file: 'test/machines/patch.test.ts',
    code: 'patch-stopped',
    proposes: 'holdfast cluster patch --resume',
  },
  ...[
    'systemctl restart holdfast',
    'systemctl restart holdfast-coordination',
    'systemctl restart holdfast-witness',
  ].map((proposes) => ({ file: 'test/e2e/restored-disks.test.ts', code: 'log-differs', proposes })),
  {
    file: 'test/e2e/restored-disks.test.ts',
    code: 'log-damaged',
    proposes: 'holdfast quorum recover --damaged alpha',
  },
  {
    file: 'test/e2e/disk-fencing.test.ts',
    code: 'fence-order',
    proposes: 'on beta: systemctl stop holdfast && systemctl start holdfast',
  },
  {
    file: 'test/sections/refused.test.ts',
    code: 'entries-refused',
    proposes: 'systemctl restart holdfast',
  },
  { file: 'test/sim/scenarios/updates.test.ts', proposes: 'holdfast config rollback 41' },
  {
    file: 'test/sim/scenarios/last-copy.test.ts',
    code: 'last-node',
    proposes: 'holdfast why front --all-nodes',
  },
  { file: 'test/e2e/providers.test.ts', code: 'address-elsewhere', proposes: 'holdfast doctor' },
  { file: 'test/e2e/providers.test.ts', code: 'provider-fails', proposes: 'holdfast doctor' },
  { file: 'test/e2e/providers.test.ts', proposes: 'holdfast secret set cloud' },
  { file: 'test/e2e/restricted-host.test.ts', code: 'host-weaker', proposes: 'HOLDFAST_RESET' },
  { file: 'test/e2e/watchdogs.test.ts', proposes: 'holdfast fence test --measure alpha' },
  { file: 'test/machines/adopt-keepalived.test.ts', proposes: 'holdfast adopt status' },
  {
    file: 'test/machines/adopt-ways-back.test.ts',
    code: 'manager-blocked',
    proposes: 'holdfast adopt undo',
  },
  { file: 'test/machines/postgresql.test.ts', proposes: 'holdfast resource reinit postgres' },
];

/** Problems that propose no command: they end by themselves, or with an edit of a file. */
export const withoutRemedy: readonly string[] = [
  ...['archive-behind', 'archive-failing', 'archive-hole', 'archive-refused'],
  'database-risk',
  'guard-held',
  'lease-awaited',
  'not-evicted',
  'replica-behind',
  'replica-differs',
  'slot-unsynchronized',
  'update-running',
  'volume-frozen',
  'volume-one-copy',
];

/** The words with which a remedy begins if it is a sentence. Any other first word is taken for a program. */
export const openingWords: readonly string[] = [
  ...['add', 'after', 'allow', 'attach', 'boot', 'bring', 'build', 'check', 'correct', 'create'],
  ...['find', 'free', 'give', 'if', 'let', 'once', 'put', 'reduce', 'remove', 'set', 'start'],
  ...['switch', 'turn', 'use'],
];
