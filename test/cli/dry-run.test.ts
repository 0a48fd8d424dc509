import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ControlClient } from '../../src/client/control-client.ts';
import type { NodeEffect } from '../../src/core/node/node-io.ts';
import { fc, slowRuns } from '../properties.ts';
import { Observer } from '../sim/observer.ts';
import { hostNames } from '../sim/sample-cluster.ts';
import { ServedCluster } from './support/served-cluster.ts';

const siteWith = (address: number, port: number, more = ''): string => `cluster: simulated
resources:
  ip: { agent: address, with: { ip: 192.0.2.${address}/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: process, with: { command: db ${port} } }
  cache: { agent: process, with: { command: cache } }
  job: { agent: process, with: { command: job } }
groups:
  site: { members: [ip, web] }
clones:
  caches: { of: cache }
rules:
  - order: { first: db, then: site }
  - ticket: { name: berlin, resource: job }
${more}`;
const site = siteWith(10, 1);

/** What the hosts really do. */
class Operations extends Observer {
  readonly done: string[] = [];

  override onNodeEffect(host: number, effect: NodeEffect): void {
    if (
      effect.kind !== 'operate' ||
      ['monitor', 'release', 'adopt'].includes(effect.operation.action)
    )
      return;
    const { action, instance } = effect.operation;
    this.done.push(`${action} ${instance} on ${hostNames[host]}`);
  }
}

let served: ServedCluster;
let operations: Operations;
beforeEach(async () => {
  operations = new Operations();
  served = await ServedCluster.start({ observers: [operations] });
  expect((await served.run(...applying(site), '--wait')).error).toBe('');
});
afterEach(() => served.stop());

function applying(text: string): readonly string[] {
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, text);
  return ['apply', '--yes', '-f', file];
}

/** Runs a command as a dry run and then really; both must agree in their steps, or in their refusal. */
async function compare(...argv: readonly string[]): Promise<readonly string[]> {
  operations.done.length = 0;
  const dry = await served.run(...argv, '--dry-run', '--json');
  served.cluster.run(300);
  expect(operations.done).toEqual([]);
  const real = await served.run(...argv, '--json');
  const line = argv.join(' ');
  expect(dry.exitCode, `${line}: ${dry.error}${real.error}`).toBe(real.exitCode);
  if (real.exitCode !== 0) return [];
  served.cluster.run(1500);
  expect((await served.run('wait')).error).toBe('');
  const { plan, changed } = JSON.parse(dry.out);
  expect(changed, line).toBe(JSON.parse(real.out).changed);
  expect(plan.toSorted(), line).toEqual(operations.done.toSorted());
  return plan;
}

test('a changed parameter announces the restart of the resource and of what depends on it', async () => {
  const node = hostNames[served.cluster.ownerOf('web').index];
  const steps = ['stop web', 'stop ip', 'start ip', 'start web'].map((it) => `${it} on ${node}`);
  expect(await compare('resource', 'set', 'ip', 'with.ip=192.0.2.20/24')).toEqual(steps);
  const client = new ControlClient({ socket: served.socket(), by: 'test', timeoutMs: 20_000 });
  const { version: ifVersion } = await client.config();
  const { plan = [] } = await client.configure({ text: site, ifVersion, dryRun: true });
  const possible = plan.filter(({ blockedBy }) => blockedBy === undefined);
  expect(possible.map(({ id }) => id).toSorted()).toEqual(steps.toSorted());
  expect(await compare(...applying(site))).toEqual(steps);
});

test('the end of a disarmed time announces the restarts for changes from that time', async () => {
  await served.run('maintenance', 'on', '--disarm', '--yes');
  await served.run('resource', 'set', 'cache', 'with.command=other');
  await served.run('resource', 'set', 'db', 'with.command=db 2');
  const { out } = await served.run('maintenance', 'off', '--dry-run');
  const names = ['cache:0', 'cache:1', 'cache:2', 'db'];
  expect(out.match(/(?<=restart )\S+(?= on )/g)?.toSorted()).toEqual(names);
});

test('a resource that its rules would keep moving can be moved without naming a node', async () => {
  const apart = `cluster: simulated
resources:
  db: { agent: process, with: { command: db } }
  mail: { agent: process, with: { command: mail }, stickiness: 50 }
  web: { agent: process, with: { command: web }, stickiness: 50 }
rules:
  - apart: { dependent: web, with: db, score: 100 }
  - apart: { dependent: web, with: mail }
  - apart: { dependent: mail, with: db }
`;
  await served.run(...applying(apart), '--exact', '--yes', '--wait');
  expect((await served.run('why', 'db', '--all-nodes')).out).toContain('would keep moving db');
  const before = served.cluster.ownerOf('db');
  await compare('resource', 'move', 'db');
  expect(served.cluster.ownerOf('db').index).not.toBe(before.index);
});

test('what would run nowhere is named with its reason', async () => {
  await served.run('rule', 'only', 'db', 'alpha', '--wait');
  const { out } = await served.run('node', 'standby', 'alpha', '--dry-run');
  expect(out).toMatch(/^ {2}db would not run: .*alpha is on standby/m);
});

test('a move warns of slow disks only if the log has to wait for them', async () => {
  const dryMove = async (slow) => {
    for (const at of slow)
      served.cluster.host(at).disk.quality = { syncMinMs: 1000, syncMaxMs: 1200 };
    served.cluster.run(15_000);
    return (await served.run('resource', 'move', 'site', '--dry-run')).out;
  };
  expect(await dryMove([0])).toMatch(/^(?!.*writes).*start web/s);
  expect(await dryMove([1])).toContain(
    'four writes, and the disks of alpha and bravo need a second',
  );
});

test('the removal of a node and the stop of the cluster announce their steps', async () => {
  const { out } = await served.run('node', 'remove', 'charlie', '--leave', '--dry-run');
  expect(out).toMatch(/^ {2}stop cache:\d on charlie$/m);
  const { plan } = JSON.parse((await served.run('cluster', 'stop', '--dry-run', '--json')).out);
  operations.done.length = 0;
  await served.run('cluster', 'stop', '--yes');
  served.cluster.run(5000);
  expect(plan).toHaveLength(6);
  expect(plan.toSorted()).toEqual(operations.done.toSorted());
});

test('the confirmation that a lost node is off announces the takeover', async () => {
  await served.run('resource', 'move', 'db', 'charlie', '--wait');
  await served.run('resource', 'set', 'db', 'needs=fencing', '--wait');
  served.cluster.host(2).powerOff();
  served.cluster.run(5000);
  const plan = await compare('fence', 'confirm', 'charlie', '--typed=charlie');
  expect(plan).toContainEqual(expect.stringMatching(/^start db on /));
});

const node = fc.constantFrom('alpha', 'bravo', 'charlie');
const resource = fc.constantFrom('site', 'ip', 'web', 'db', 'caches', 'job');
const number = fc.integer({ min: 1, max: 3 });
const words = (...parts: readonly (string | fc.Arbitrary<string | number>)[]) =>
  fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((all) => all.join('').split(' '));
const one = (...choices: readonly string[]) => fc.constantFrom(...choices);

const commands = fc.oneof(
  words('resource set ip with.ip=192.0.2.1', number, '/24'),
  words('resource set ', one('db', 'cache', 'job'), ' with.command=run', number),
  words('resource set caches max=', number),
  words('resource ', one('stop', 'start', 'start', 'restart', 'cleanup', 'refresh'), ' ', resource),
  words('resource ', one('unmanage', 'manage'), ' ', resource),
  words('resource ', one('move', 'ban', 'unban'), ' ', resource, ' ', node),
  words('resource create extra process command=extra', one('', ' --group=site')),
  words('resource delete ', one('extra', 'job'), ' --yes'),
  words('node ', one('standby', 'online', 'online', 'maintenance'), ' ', node),
  words('rule ', one('prefer', 'never'), ' ', resource, ' ', node),
  words('ticket ', one('grant', 'revoke'), ' berlin'),
  words(one('maintenance on', 'maintenance off', 'set stop-all=true', 'set stop-all=')),
  fc.tuple(number, number).map(([address, port]) => siteWith(address, port)),
);

test('whatever was changed before, a dry run announces exactly what the hosts then do', async () => {
  const property = fc.asyncProperty(
    fc.array(commands, { minLength: 5, maxLength: 8 }),
    async (all) => {
      await served.run(...applying(site), '--exact', '--wait');
      for (const command of all) {
        await compare(...(typeof command === 'string' ? applying(command) : command));
      }
    },
  );
  await fc.assert(property, { ...slowRuns(8), endOnFailure: true });
}, 3_600_000);
