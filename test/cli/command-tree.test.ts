import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { aliases, commandTable } from '../../src/cli/command-table.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

/**
 * How each command is tried here. reads: with these words it changes nothing. sets: the second time nothing is left to
 * change. asks: for an act, which is done again each time. elsewhere: it needs more than a cluster, which is said.
 */
type Trial =
  | { readonly reads: readonly string[]; readonly exitCode?: number; readonly hasJson?: false }
  | { readonly sets: readonly string[] }
  | { readonly asks: readonly string[] }
  | { readonly elsewhere: string };

const service = 'the coordination service is a process of its own: test/e2e/coordination.test.ts';
const discovery =
  'the discovery service is a process of its own: test/features/services/cli/register-service.test.ts';
const ssh = 'servers over SSH: test/machines';
const ownFiles = 'files of this node: test/e2e, test/provision';

/**
 * Every command has a place here; who adds one says how it behaves. In this order, on one cluster. What writes is tried
 * out with --dry-run first.
 */
const trials: Readonly<Record<string, Trial>> = {
  status: { reads: [] },
  why: { reads: ['web'] },
  events: { reads: [] },
  timeline: { reads: ['web'] },
  metrics: { reads: [], hasJson: false },
  top: { elsewhere: 'a terminal: test/cli/top' },
  query: { reads: ['web', 'running'] },
  wait: { reads: [] },
  run: { elsewhere: 'commands on hosts: test/cli/run.test.ts' },
  'task list': { reads: [] },
  'task history': { reads: ['report'] },
  'task run': { elsewhere: 'a run ends by itself: test/features/tasks/cli/tasks.test.ts' },
  'task resume': { elsewhere: 'as above' },
  'task skip': { elsewhere: 'as above' },
  'task stop': { elsewhere: 'as above' },
  'position list': { reads: [] },
  'position get': { elsewhere: 'test/features/positions/positions.test.ts' },
  'position save': { elsewhere: 'as above' },
  'position reset': { elsewhere: 'as above' },
  'import crontab': { elsewhere: 'needs no cluster: test/features/tasks/import/crontab.test.ts' },
  check: { reads: [] },
  apply: { sets: ['-f', 'more.yaml'] },
  simulate: { reads: ['--fail=bravo'] },
  'decision list': { elsewhere: 'decisions are kept by the daemon: test/cli/decision.test.ts' },
  'decision show': { elsewhere: 'as above' },
  'decision export': { elsewhere: 'as above' },
  replay: { elsewhere: 'as above' },
  'fence drbd-ban': { elsewhere: 'asks DRBD: test/e2e/services/drbd.test.ts' },
  'fence drbd-unban': { elsewhere: 'as above' },
  'fence drbd-override': { elsewhere: 'as above' },
  'alert list': { reads: [] },
  'alert create': { sets: ['duty', 'mail=ops@example.org,root', 'on=node,change'] },
  'alert set': { sets: ['duty', 'on=', 'resources=web', 'timeout=5s'] },
  'alert delete': { sets: ['duty'] },
  'alert test': { elsewhere: 'the world outside: test/e2e/alerts.test.ts' },
  'node list': { reads: [] },
  'node standby': { sets: ['charlie'] },
  'node online': { sets: ['charlie'] },
  'node maintenance': { sets: ['charlie'] },
  'node add': { elsewhere: ssh },
  'node replace': { elsewhere: ssh },
  'node reboot': { elsewhere: 'systemd ends the host: test/cli/power.test.ts' },
  'node poweroff': { elsewhere: 'as above' },
  'node role': { sets: ['charlie', 'voter'] },
  'node attribute': { sets: ['charlie', 'rack', 'r1'] },
  'node set': { sets: ['charlie', 'capacity.cpu=8', 'maintenance='] },
  'resource list': { reads: [] },
  'resource show': { reads: ['web'] },
  'resource create': { sets: ['mail', 'systemd:postfix', '--restarts=1'] },
  'resource set': { sets: ['mail', 'restarts=5', 'start.timeout=90s', 'meta.note=0080'] },
  'resource stop': { sets: ['mail'] },
  'resource start': { sets: ['mail'] },
  'resource restart': { asks: ['web'] },
  'resource move': { sets: ['front', 'charlie'] },
  'resource agents': { elsewhere: 'agents of this node: test/e2e/debian-agents.test.ts' },
  'resource describe': { elsewhere: 'as above' },
  'resource debug': { elsewhere: 'as above' },
  'resource force-promote': {
    elsewhere: 'a real PostgreSQL: test/machines/postgresql-lagging.test.ts',
  },
  'resource reinit': { elsewhere: 'a real PostgreSQL: test/machines/postgresql.test.ts' },
  'resource data': { elsewhere: 'test/features/containers/data-commands.test.ts' },
  'resource commands': { elsewhere: 'changes /usr/sbin: test/e2e/pacemaker-commands.test.ts' },
  'resource ban': { sets: ['db', 'bravo'] },
  'resource unban': { sets: ['db'] },
  'resource cleanup': { sets: ['web'] },
  'resource refresh': { asks: ['web'] },
  'resource unmanage': { sets: ['mail'] },
  'resource manage': { sets: ['mail'] },
  'resource maintenance': { sets: ['mail'] },
  'group create': { sets: ['post', 'mail'] },
  'group add': { sets: ['post', 'backup', '--before=mail'] },
  'group order': { sets: ['post', 'mail', 'backup'] },
  'group remove': { sets: ['post', 'backup'] },
  'group dissolve': { sets: ['post'] },
  'clone create': { sets: ['mail', '--name=mails', 'max=2'] },
  'clone dissolve': { sets: ['mails'] },
  'template list': { reads: [] },
  'template create': { sets: ['server', 'ocf:heartbeat:nginx', 'monitor.every=5s'] },
  'template set': { sets: ['server', 'monitor.every=6s', 'with.port=8080'] },
  'template delete': { sets: ['server'] },
  'tag list': { reads: [] },
  'tag add': { sets: ['edge', 'web', 'mail'] },
  'tag remove': { sets: ['edge', 'web'] },
  'attribute list': { reads: [] },
  defaults: { sets: ['restarts=4', '--when=agent = systemd:nginx'] },
  set: { sets: ['detect.max=4s', 'stickiness=7'] },
  'rule list': { reads: [] },
  'rule prefer': { sets: ['db', 'alpha'] },
  'rule avoid': { sets: ['db', 'bravo', '--score=7'] },
  'rule never': { sets: ['backup', 'bravo'] },
  'rule only': { sets: ['backup', 'alpha', 'charlie'] },
  'rule together': { sets: ['backup', 'db', '--score=5'] },
  'rule apart': { sets: ['mail', 'db', '--score=5'] },
  'rule order': { sets: ['db', 'web', '--optional'] },
  'rule add': { sets: ['{ ticket: { name: berlin, resource: backup } }'] },
  'rule delete': { sets: ['order-db-web'] },
  'ticket list': { reads: [] },
  'ticket grant': { sets: ['berlin'] },
  'ticket standby': { sets: ['berlin'] },
  'ticket revoke': { sets: ['berlin'] },
  'config show': { reads: [] },
  'config history': { reads: [] },
  'config rollback': { sets: ['REVISION', '--yes'] },
  'config edit': { elsewhere: 'an editor: test/cli/commands.test.ts' },
  'config check': { elsewhere: 'needs no cluster: test/cli/commands.test.ts' },
  'config diff': { reads: ['more.yaml'], exitCode: 1 },
  'config parts': { reads: [] },
  'config delete-part': { elsewhere: 'needs a part: test/cli/apply-part.test.ts' },
  'config schema': { elsewhere: 'needs no cluster: test/cli/commands.test.ts' },
  'service list': { reads: [] },
  'service maintenance': { sets: ['site', '--reason=disk'] },
  'farm list': { reads: [] },
  'farm status': { reads: [] },
  'farm add': { sets: ['shop', '10.0.0.12:80'] },
  'farm drain': { sets: ['shop', '10.0.0.12:80'] },
  'farm remove': { sets: ['shop', '10.0.0.12:80'] },
  'cluster patch': { reads: ['--dry-run', 'true'] },
  rebalance: { reads: ['--dry-run'] },
  'run-here': { elsewhere: 'it needs systemd: test/machines/run-here.test.ts' },
  'files diff': { elsewhere: 'agents read the files: test/e2e/files.test.ts' },
  'files push': { elsewhere: 'as above' },
  'secret list': { reads: [] },
  'secret set': { elsewhere: 'agents pass the value on: test/e2e/secrets.test.ts' },
  'secret remove': { elsewhere: 'as above' },
  'fence status': { reads: [] },
  'fence test': { reads: [] },
  'fence history': { reads: [] },
  'fence create': { sets: ['spare', 'fence_sim', 'ip=1', '--nodes=alpha=1,bravo=2'] },
  'fence init': { elsewhere: 'disks: test/e2e/disk-fencing.test.ts, test/cli/fence.test.ts' },
  'fence set': { sets: ['spare', 'with.ip=2', 'check=off'] },
  'fence levels': { sets: ['alpha', 'fence-alpha', 'spare'] },
  'fence delete': { sets: ['unused'] },
  'import keepalived': { elsewhere: 'needs no cluster: test/import' },
  'import compose': { elsewhere: 'as above' },
  'import pacemaker': { elsewhere: 'as above' },
  'maintenance on': { sets: [] },
  'maintenance off': { sets: [] },
  'backup create': { elsewhere: ownFiles },
  'backup show': { elsewhere: ownFiles },
  'backup restore': { elsewhere: ownFiles },
  'quorum recover': { elsewhere: ownFiles },
  'quorum status': { reads: [] },
  'quorum override': { elsewhere: 'two nodes: test/e2e/two-nodes.test.ts' },
  'link status': { reads: [] },
  'link set': { elsewhere: 'addresses that a host must have: test/e2e/links.test.ts' },
  'link delete': { elsewhere: 'as above' },
  relations: { reads: [] },
  graph: { reads: [], hasJson: false },
  doctor: { elsewhere: 'agents ask their hosts: test/e2e/insight.test.ts' },
  logs: { elsewhere: 'as above' },
  report: { elsewhere: 'as above' },
  drill: { elsewhere: 'as above' },
  audit: { elsewhere: 'the daemon writes it: test/e2e/roles.test.ts' },
  'cluster destroy': { elsewhere: ssh },
  'adopt keepalived': { elsewhere: ssh },
  'adopt pacemaker': { elsewhere: ssh },
  'adopt status': { elsewhere: ssh },
  'adopt finish': { elsewhere: ssh },
  'adopt undo': { elsewhere: ssh },
  'adopt step': { elsewhere: ssh },
  'site status': { elsewhere: 'several clusters: test/e2e/tickets.test.ts' },
  'site token': { elsewhere: 'as above' },
  'site join': { elsewhere: 'as above' },
  'site remove': { elsewhere: 'as above' },
  'site drill': { elsewhere: 'as above' },
  'ticket move': { elsewhere: 'as above' },
  'site overwrite': { elsewhere: 'several clusters: test/e2e/mirrors.test.ts' },
  'arbiter run': { elsewhere: 'as above' },
  'arbiter status': { elsewhere: 'as above' },
  'arbiter token': { elsewhere: 'as above' },
  'arbiter remove': { elsewhere: 'as above' },
  'witness add': { elsewhere: ssh },
  'witness join': {
    elsewhere: 'a witness has no cluster: test/features/witness/cli/witness.test.ts',
  },
  'witness leave': { elsewhere: 'as above' },
  'witness list': { elsewhere: 'as above' },
  'witness run': { elsewhere: 'as above' },
  'tree create': { elsewhere: service },
  'tree delete': { elsewhere: service },
  'tree export': { elsewhere: service },
  'tree get': { elsewhere: service },
  'tree import': { elsewhere: service },
  'tree ls': { elsewhere: service },
  'tree reset': { elsewhere: 'test/e2e/coordination-members.test.ts' },
  'tree set': { elsewhere: service },
  'tree stat': { elsewhere: service },
  'service register': { elsewhere: discovery },
  'service beat': { elsewhere: discovery },
  'service deregister': { elsewhere: discovery },
  'service watch': { elsewhere: discovery },
  'tree watch': { elsewhere: service },
  lock: { elsewhere: 'needs real servers: test/e2e/coordination/lock.test.ts' },
  'cluster create': { elsewhere: ssh },
  'cluster init': { elsewhere: ownFiles },
  'cluster join': { elsewhere: ownFiles },
  'cluster status': { reads: [] },
  'cluster upgrade': { elsewhere: 'packages: test/machines' },
  'cluster replace-ca': { elsewhere: 'certificates: test/e2e/authority.test.ts' },
  'cluster token': { elsewhere: ownFiles },
  completion: { elsewhere: 'needs no cluster: test/cli/help.test.ts' },
  leave: { elsewhere: 'the program of the node ends with it: test/e2e/lifecycle.test.ts' },
  'cluster stop': { elsewhere: 'as above' },
  agent: { elsewhere: 'the program of a node' },
  // From here on less and less is left of it.
  fence: { asks: ['charlie', '--off', '--yes'] },
  'fence confirm': { sets: ['charlie', '--typed=charlie'] },
  'node remove': { sets: ['charlie', '--yes'] },
  'resource delete': { sets: ['front', '--yes'] },
  'cluster start': { sets: [] },
};

const text = `# what the trials speak of
cluster: simulated
resources:
  vip: { agent: address, with: { ip: 10.0.0.100/24 } }
  web: { agent: "ocf:heartbeat:nginx" }
  db: { agent: "systemd:db" }
  backup: { agent: "systemd:backup" }
groups:
  front: { members: [vip, web] }
services:
  site: { of: front, port: 80 }
farms:
  shop: { on: [alpha, bravo], listen: [10.0.0.101/24:80], to: [10.0.0.11:80] }
tasks:
  report: { run: send-report }
fencing:
  devices:
    fence-alpha: { agent: fence_sim, nodes: { alpha: alpha } }
    fence-bravo: { agent: fence_sim, nodes: { bravo: bravo } }
    fence-charlie: { agent: fence_sim, nodes: { charlie: charlie } }
    unused: { agent: fence_sim, nodes: { alpha: alpha } }
`;

async function started(): Promise<ServedCluster> {
  const served = await ServedCluster.start({ protection: 'lease' });
  writeFileSync(join(served.directory, 'site.yaml'), text);
  writeFileSync(join(served.directory, 'more.yaml'), `${text}options: { probes: true }\n`);
  const { error } = await served.run(
    'apply',
    '--yes',
    '-f',
    join(served.directory, 'site.yaml'),
    '--wait',
  );
  expect(error).toBe('');
  served.revision = served.status.configVersion;
  return served;
}

function wordsOf(trial: Trial): readonly string[] | undefined {
  if ('reads' in trial) return trial.reads;
  if ('sets' in trial) return trial.sets;
  return 'asks' in trial ? trial.asks : undefined;
}

/** The command line of a trial; files lie in the cluster's directory. */
function lineOf(served: ServedCluster, command: string, words: readonly string[]): string[] {
  const whole = words.map((word) => {
    if (word === 'REVISION') return String(served.revision);
    return word.endsWith('.yaml') ? join(served.directory, word) : word;
  });
  return [...command.split(' '), ...whole];
}

const tried = Object.entries(trials).flatMap(([command, trial]) => {
  const words = wordsOf(trial);
  return words === undefined ? [] : [{ command, trial, words }];
});

describe('the tree of commands', () => {
  test('every command is tried, or it is said where', () => {
    expect(Object.keys(trials).toSorted()).toEqual([...commandTable.keys()].toSorted());
  });

  test('every word of other tools leads to a command, and hides none', () => {
    for (const [word, command] of aliases) {
      expect(commandTable.has(command), `${word} → ${command}`).toBe(true);
      expect(commandTable.has(word), word).toBe(false);
    }
  });
});

describe('on a cluster', () => {
  let served: ServedCluster;
  beforeAll(async () => {
    served = await started();
  });
  afterAll(() => served.stop());

  function lastEvent(): unknown {
    const answer = served.cluster.ask(0, { kind: 'events', after: 1_000_000, limit: 1 });
    return answer?.kind === 'events' ? answer.last : answer;
  }

  /** Whether it would change anything. It must not do it. */
  async function dryRun(line: readonly string[]): Promise<boolean> {
    served.cluster.run(5000); // What was done before has an end.
    const before = lastEvent();
    const { error, exitCode, out } = await served.run(...line, '--dry-run', '--wait', '--json');
    expect([error, exitCode]).toEqual(['', 0]);
    const said = JSON.parse(out) as { readonly dryRun: boolean; readonly changed: boolean };
    expect(said.dryRun).toBe(true);
    expect(lastEvent()).toBe(before);
    return said.changed;
  }

  test.each(tried)('$command does what it says of itself', async ({ command, trial, words }) => {
    const line = lineOf(served, command, words);
    const hasJson = !('hasJson' in trial);
    const dry = 'reads' in trial ? undefined : await dryRun(line);
    const first = await served.run(...line, ...(hasJson ? ['--json'] : []));
    expect([first.error, first.exitCode]).toEqual(['', 'exitCode' in trial ? trial.exitCode : 0]);
    if ('reads' in trial) {
      if (hasJson) expect(JSON.parse(first.out)).toHaveProperty('version', 1);
      return;
    }
    expect(JSON.parse(first.out).changed, 'as the dry run says').toBe(dry);
    served.cluster.run(5000);
    const second = await served.run(...line, '--json');
    expect([second.error, second.exitCode]).toEqual(['', 0]);
    if ('asks' in trial) return;
    expect(JSON.parse(second.out)).toMatchObject({ version: 1, changed: false });
    expect((await served.run(...line)).out).toMatch(/^unchanged: /);
  });
});

describe('a command that cannot', () => {
  let served: ServedCluster;
  beforeAll(async () => {
    served = await started();
  });
  afterAll(() => served.stop());

  /** One sentence, perhaps more about it below, and no program's insides. */
  function expectOneError({ error, out }: CommandEnd): void {
    expect(error).toMatch(/^holdfast: \S.*(?:\n {2}.*)*$/);
    expect(error).not.toMatch(/\bat .*:\d+:\d+|undefined|\[object/);
    expect(out).toBe('');
  }

  /** Others have answers for that: 3, 1, `holdfast_up 0`, or they wait for it. */
  const others = ['check', 'query', 'metrics', 'wait'];
  const speaking = tried.filter(({ command }) => !others.includes(command));

  test.each(speaking)('$command: no agent is 69', async ({ command, words }) => {
    const nobody = join(served.directory, 'nobody.sock');
    const end = await runCommand(nobody, ...lineOf(served, command, words));
    expect(end.exitCode).toBe(69);
    expect(end.error).toContain('systemctl start holdfast');
    expectOneError(end);
  });

  test.each(tried)('$command: a flag that there is not is 64', async ({ command, words }) => {
    const end = await served.run(...lineOf(served, command, words), '--no-such-flag');
    expect(end.exitCode).toBe(64);
    expectOneError(end);
  });

  /** Names that nothing has, and what must be a number or a word of a few. */
  test.each([
    ['node standby nobody', 105],
    ['node set alpha capacty.cpu=8', 65],
    ['node attribute nobody rack r1', 105],
    ['resource stop wbe', 105],
    ['resource set web restrts=5', 65],
    ['resource set web restarts=many', 65],
    ['resource set web', 64],
    ['resource set web restarts=[1', 64],
    ['resource move web nobody', 105],
    ['resource restart nothing', 105],
    ['group create front web', 108],
    ['group add frnt db', 105],
    ['group add front nothing', 105],
    ['group add front db --before=backup', 105],
    ['group remove front vip web', 64],
    ['group order front web', 64],
    ['clone create nothing', 105],
    ['clone create vip', 65],
    ['template create server nonsense', 65],
    ['template set nothing monitor.every=5s', 105],
    ['tag add edge nothing', 105],
    ['tag add web db', 65],
    ['defaults restrts=1', 65],
    ['set stickyness=1', 105],
    ['set stickiness=high', 65],
    ['set takeover=[a', 64],
    ['rule never web nobody', 105],
    ['ticket grant berln', 105],
    ['alert create new on=node', 65],
    ['alert create new mail=a@b onn=node', 65],
    ['alert create new script=/x with.password=x', 64],
    ['alert set nothing on=node', 105],
    ['alert set nothing', 64],
    ['config rollback 1', 105],
    ['fence nobody --yes', 105],
    ['fence create new fence_apc', 64],
    ['fence create new fence_apc --nodes=alpha=1,bravo', 64],
    ['fence levels alpha nothing', 65],
    ['fence create san disk sdb --nodes=alpha', 65],
    ['fence init unused', 105],
    ['fence alpha', 107],
    ['node remove bravo', 107],
    ['resource delete front', 107],
    ['cluster stop', 107],
  ])('%s is %i', async (line, exitCode) => {
    const end = await served.run(...line.split(' '));
    expectOneError(end);
    expect([end.exitCode, end.error]).toEqual([exitCode, end.error]);
  });

  test('and nothing of all that was done', () => {
    expect(served.status.configVersion).toBe(served.revision);
  });
});

describe('without a quorum', () => {
  let served: ServedCluster;
  beforeAll(async () => {
    served = await started();
    served.cluster.host(1).powerOff();
    served.cluster.host(2).powerOff();
    served.cluster.run(3000);
  });
  afterAll(() => served.stop());

  test.each([
    'node standby alpha',
    'resource stop db',
    'resource restart db',
    'resource move db alpha',
    'resource refresh',
    'group add front db',
    'set stickiness=9',
    'rule never db alpha',
    'fence charlie --yes',
    'maintenance on',
    'cluster stop --yes',
  ])('%s is 106, and says how many voters are there', async (line) => {
    const end = await served.run(...line.split(' '));
    expect([end.exitCode, end.error]).toEqual([
      106,
      expect.stringMatching(/^holdfast: no quorum: this node reaches 1 of 3 voters/),
    ]);
  });

  test('what only looks is answered, and says how old it may be', async () => {
    const { out, exitCode } = await served.run('status');
    expect([exitCode, out]).toEqual([0, expect.stringContaining('no quorum')]);
  });
});
