import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { ControlClient } from '../../src/client/control-client.ts';
import { changeSettings } from '../../src/model/config-file/edits/edit-parts.ts';
import { mapAt, plainFile } from '../../src/model/config-file/kept-settings.ts';
import { BY_COMMAND_VARIABLE, REVISIONS_KEPT } from '../../src/model/config-revision.ts';
import { plannedFacts, survivalOf } from '../../src/model/quorum/survival.ts';
import { fc, slowRuns } from '../properties.ts';
import type { ClusterShape } from '../sim/support/cluster.ts';
import type { CommandEnd } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
resources:
  web: { agent: "systemd:nginx" } # the shop
`;

let served: ServedCluster;
afterEach(() => served.stop());

const file = (): string => join(served.directory, 'cluster.yaml');
const run = (line: string): Promise<CommandEnd> => served.run(...line.split(' '));
const shown = async (): Promise<string> => (await run('config show')).out;
const client = () => new ControlClient({ socket: served.socket(), by: 'test', timeoutMs: 20_000 });

function apply(text: string, ...flags: readonly string[]): Promise<CommandEnd> {
  writeFileSync(file(), text);
  return served.run('apply', '-f', file(), ...flags);
}

async function begin(shape: ClusterShape, text: string, ...lines: readonly string[]) {
  served = await ServedCluster.start(shape);
  expect((await apply(text, '--exact', '--yes', '--wait')).error).toBe('');
  for (const line of lines) expect((await run(line)).error, line).toBe('');
}

function takesOver(): boolean {
  const { cluster } = served;
  cluster.run(8000);
  const owner = cluster.ownerOf('web');
  owner.powerOff();
  const isElsewhere = (): boolean => cluster.ownersOf('web').some((host) => host !== owner.index);
  return cluster.simulation.waitFor(30_000, isElsewhere, 100);
}

const devices = ['alpha', 'bravo'].map(
  (node) => `fence create power-${node} fence_sim --nodes=${node}=${node}`,
);

describe('a shared witness', () => {
  const pair = { witness: true, sharedWitness: true };

  test('keeps its role whatever replaces the configuration, and the pair its failover', async () => {
    await begin(pair, site);
    const again = await apply(site, '--exact');
    expect(again.out).toMatch(/^unchanged: the cluster has/);
    expect(again.out).toContain(
      'unchanged: charlie is a shared witness; to end it: holdfast node remove charlie --leave\n',
    );
    const voter = `${site}nodes: { charlie: { role: voter } }\n`;
    expect((await apply(voter)).error).toBe('');
    expect((await apply(voter)).out).toMatch(/^unchanged: /);
    const { version: ifVersion } = await client().config();
    await client().configure({ text: `${site}# by the API\n`, ifVersion, dryRun: false });
    expect(await shown()).toContain('charlie: { role: witness }');
    expect(served.status.nodes.charlie?.role).toBe('witness');
    expect(takesOver()).toBe(true);
  });

  test('cannot get another role by a command', async () => {
    await begin(pair, site);
    for (const line of ['node role charlie auto', 'node set charlie role=']) {
      expect(await run(line), line).toMatchObject({
        exitCode: 107,
        error: expect.stringContaining('charlie is a shared witness'),
      });
    }
  });
});

describe('settings of commands that decide what the cluster survives', () => {
  test('fence devices stay, and with them the failover of two nodes', async () => {
    const more = ['fence levels alpha power-alpha', 'set fencing.action=off'];
    await begin({ nodes: 2, protection: 'pair' }, site, ...devices, ...more);
    const before = await shown();
    expect((await apply(site)).out).toMatch(/^unchanged: the cluster has/);
    expect(await shown()).toBe(before);
    const { out } = await apply(`# new\n${site}`);
    expect(out).toContain('only comments or formatting differ');
    expect(out).toContain(
      'unchanged: fence device power-alpha; to end it: holdfast fence delete power-alpha\n',
    );
    expect(takesOver()).toBe(true);
  });

  test('each is listed with a command that ends it, and --exact ends all', async () => {
    const lines = [
      'node role charlie witness',
      'node attribute alpha site north',
      'resource set web overlap=allowed',
      'defaults on-lease-lost=stop',
      'set detect.min=700ms',
      'fence create power-alpha fence_sim --nodes=alpha=alpha',
    ];
    await begin({}, site, ...lines);
    const ends = [...(await apply(`${site}\n`)).out.matchAll(/to end it: holdfast (.*)/g)];
    expect(ends).toHaveLength(lines.length);
    const diff = await served.run('config', 'diff', file(), '--json');
    expect([diff.exitCode, JSON.parse(diff.out).kept.length]).toEqual([1, lines.length]);
    for (const [, end = ''] of ends) expect((await run(end)).error, end).toBe('');
    expect(plainFile(await shown())).toEqual(plainFile(site));
    for (const line of lines) await run(line);
    await apply(site, '--exact', '--yes');
    expect(await shown()).toBe(site);
  });

  test('the members keep the overlap of a group that the file does not have', async () => {
    await begin({ nodes: 2 }, site, 'group create site web', 'resource set site overlap=allowed');
    expect((await apply(site, '--yes')).out).toContain('unchanged: web has overlap: allowed');
    expect((await apply(site)).out).toMatch(/^unchanged: the cluster has/);
    expect(takesOver()).toBe(true);
  });

  test('a file that contradicts them is refused, with their names', async () => {
    await begin(
      { protection: 'fencing' },
      site,
      ...devices,
      'set takeover=fencing on-lease-lost=keep',
    );
    const before = await shown();
    const { exitCode, error } = await apply(`${site}options: { takeover: lease }\n`);
    expect([exitCode, await shown()]).toEqual([65, before]);
    expect(error).toContain('(option on-lease-lost is keep)');
    expect(error).toContain('holdfast set on-lease-lost=');
  });

  test('become those of a file that has them, also if that changes nothing', async () => {
    await begin({}, site, 'set placement=balanced');
    expect((await apply(await shown())).out).toMatch(/^unchanged: /);
    await apply(site);
    expect(await shown()).toBe(site);
  });

  test('remain those of commands when another command applies the whole text', async () => {
    await begin({}, `${site}nodes: { charlie: { role: witness } }\n`, 'set stickiness=5');
    vi.stubEnv(BY_COMMAND_VARIABLE, 'nodes.charlie.role');
    await apply(await shown(), '--exact').finally(() => vi.unstubAllEnvs());
    const { kept } = JSON.parse((await apply(site, '--json')).out);
    expect(kept).toEqual(['charlie has the role witness', 'option stickiness is 5']);
  });

  test('are not those that a rollback has brought back from a file', async () => {
    await begin({}, `${site}options: { placement: balanced }\n`);
    const { version } = await client().config();
    await apply(site);
    await run(`config rollback --yes ${version}`);
    await apply(site);
    expect(await shown()).toBe(site);
  });

  test('are distinguished from those of a file after more changes than the history holds', async () => {
    await begin({}, `${site}options: { placement: balanced }\n`, 'set stickiness=5');
    for (let i = 0; i < REVISIONS_KEPT; i += 1) {
      const { version: ifVersion, source } = await client().config();
      await client().configure({ text: `${source}#\n`, ifVersion, what: 'edit', dryRun: false });
    }
    await apply(site);
    expect(plainFile(await shown()).options).toEqual({ stickiness: 5 });
  });
});

/** A setting: its place in the file, and the command that gives it a value (or removes it, with ''). */
type Knob = readonly [path: string, values: readonly unknown[], command: (value: string) => string];

const knobs: readonly Knob[] = [
  ['nodes bravo role', ['voter', 'learner'], (value) => `node set bravo role=${value}`],
  ['resources web overlap', ['allowed', 'never'], (value) => `resource set web overlap=${value}`],
  ['defaults resources overlap', ['allowed'], (value) => `defaults overlap=${value}`],
  ['options takeover', ['fencing', 'lease'], (value) => `set takeover=${value}`],
  ['options two-node', [true, false], (value) => `set two-node=${value}`],
  ['options detect min', ['600ms', '800ms'], (value) => `set detect.min=${value}`],
  ...['alpha', 'bravo'].map(
    (node, at): Knob => [
      `fencing devices power-${node}`,
      [{ agent: 'fence_sim', nodes: { [node]: node } }],
      (value) => (value === '' ? `fence delete power-${node}` : (devices[at] ?? '')),
    ],
  ),
];

type Values = ReadonlyMap<Knob, unknown>;

const settings = fc
  .constantFrom(...knobs)
  .chain((knob) => fc.tuple(fc.constant(knob), fc.constantFrom(...knob[1])));
const files = fc.array(settings, { maxLength: 2 }).map((pairs): Values => new Map(pairs));
const sets = settings.map(([knob, value]) => ({ knob, value }));
const removes = fc.constantFrom(...knobs).map((knob) => ({ knob, value: undefined }));
const applies = fc.nat().map((earlier) => ({ earlier }));
const saves = fc.constant('save' as const);
const steps = fc.oneof(sets, sets, sets, sets, removes, applies, applies, saves);

function textOf(values: Values): string {
  const changes = [...values].map(([[key], value]) => ({ key, path: key.split(' '), value }));
  return changeSettings(site, [], changes);
}

function valuesIn(text: string): Values {
  const plain = plainFile(text);
  return new Map(
    knobs.flatMap((knob) => {
      const path = knob[0].split(' ');
      const value = mapAt(plain, ...path.slice(0, -1))[path.at(-1) ?? ''];
      return value === undefined ? [] : [[knob, value] as const];
    }),
  );
}

const isSame = (one: unknown, other: unknown): boolean => stringify(one) === stringify(other);

async function pointsOfFailure(): Promise<number> {
  const { config } = await client().config();
  return survivalOf(plannedFacts(config, ['alpha', 'bravo'])).pointsOfFailure.length;
}

/** Applies a file. `commanded`: the settings whose present value is from a command; updated for the next step. */
async function checkApply(text: string, commanded: Set<Knob>): Promise<void> {
  const was = await shown();
  const risks = await pointsOfFailure();
  const inFile = valuesIn(text);
  const before = valuesIn(was);
  const { exitCode, error } = await apply(text, '--yes');
  if (exitCode === 65) return expect(await shown()).toBe(was);
  expect(error).toBe('');
  const kept = [...before].filter(([knob]) => commanded.has(knob));
  expect(valuesIn(await shown())).toEqual(new Map([...kept, ...inFile]));
  // The file says so: it has another value, or no longer has what a file had set.
  const saysSo = knobs.some((knob) =>
    inFile.has(knob)
      ? !isSame(inFile.get(knob), before.get(knob))
      : before.has(knob) && !commanded.has(knob),
  );
  if (!saysSo) expect(await pointsOfFailure()).toBeLessThanOrEqual(risks);
  expect(JSON.parse((await apply(text, '--json')).out).changed).toBe(false);
  for (const knob of inFile.keys()) commanded.delete(knob);
}

test('after any commands an earlier file never reduces what the cluster survives, unless it says so', async () => {
  await begin({ nodes: 2, protection: 'pair' }, site);
  const property = fc.asyncProperty(
    fc.array(files, { maxLength: 2 }),
    fc.array(steps, { minLength: 4, maxLength: 10 }),
    async (others, sequence) => {
      await apply(site, '--exact', '--yes');
      const texts = [site, ...others.map(textOf)];
      const commanded = new Set<Knob>();
      for (const step of [...sequence, { earlier: 0 }]) {
        if (step === 'save') texts.push(await shown());
        else if ('earlier' in step) {
          await checkApply(texts[step.earlier % texts.length] ?? site, commanded);
        } else {
          const { out, exitCode } = await run(step.knob[2](String(step.value ?? '')));
          if (exitCode === 0 && !out.startsWith('unchanged')) commanded.add(step.knob);
        }
      }
    },
  );
  await fc.assert(property, slowRuns(12));
}, 600_000);
