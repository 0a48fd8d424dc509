import {
  appendFileSync,
  chmodSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { DryRun } from '../../../src/forecast/dry-run.ts';
import { replay } from '../../../src/forecast/replay.ts';
import { StepLog } from '../../../src/forecast/steps.ts';
import type { KeptDecision } from '../../../src/model/saved-state.ts';
import {
  DecisionKeeper,
  type KeeperOptions,
} from '../../../src/runtime/decisions/decision-keeper.ts';
import { decide, freshState, siteText, wallMs } from '../../forecast/sample.ts';
import { removeScratch } from '../../remove-scratch.ts';

/** Decisions of a cluster that starts, each carried out before the next; then nodes come and go on standby. */
function decisionsOf(count: number): readonly KeptDecision[] {
  const state = freshState(siteText, ['alpha', 'bravo', 'charlie']);
  const dryRun = new DryRun(state, wallMs);
  return Array.from({ length: count }, (_, at) => {
    if (at % 4 === 3) {
      const node = ['alpha', 'bravo', 'charlie'][(at >> 2) % 3] ?? '';
      const standby = (at >> 2) % 2 === 0;
      const { config } = dryRun;
      const nodes = {
        ...config.nodes,
        [node]: { standby, maintenance: false, role: 'auto' as const, attributes: {} },
      };
      dryRun.apply({
        kind: 'configure',
        config: { ...config, nodes },
        ifVersion: state.configVersion,
        source: undefined,
        by: 'test',
        what: 'standby',
      });
    }
    const kept = decide(state, at + 1);
    dryRun.doRound(kept.plan, at, new StepLog());
    return kept;
  });
}

/** As it comes out of JSON. */
function plain(kept: KeptDecision): unknown {
  return JSON.parse(JSON.stringify(kept));
}

describe('a keeper of decisions', () => {
  let directory: string;
  let troubles: string[];

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-decisions-'));
    troubles = [];
  });

  afterEach(() => {
    removeScratch(directory);
  });

  const open = (over: Partial<KeeperOptions> = {}): DecisionKeeper =>
    new DecisionKeeper({ directory, onTrouble: (reason) => troubles.push(reason), ...over });

  test('gives back each decision as it was, and each can be decided again', async () => {
    const keeper = open();
    const made = decisionsOf(60);
    for (const kept of made) keeper.keep(kept);
    for (const kept of made) {
      const found = await keeper.find(kept.decision);
      expect(found).toEqual(plain(kept));
      if (found !== undefined) expect(replay(found)).toMatchObject({ same: true });
    }
    expect(await keeper.find(61)).toBeUndefined();
    expect(troubles).toEqual([]);
  });

  test('writes little for a decision that changes little', async () => {
    const keeper = open();
    for (const kept of decisionsOf(50)) keeper.keep(kept);
    await keeper.settled();
    const [file = ''] = readdirSync(directory);
    const whole = Buffer.byteLength(JSON.stringify(decisionsOf(50).map(plain)));
    expect(readdirSync(directory)).toHaveLength(1);
    expect(statSync(join(directory, file)).size).toBeLessThan(whole / 6);
  });

  test('finds after a restart what was kept before, and goes on in a file of its own', async () => {
    const made = decisionsOf(8);
    const first = open();
    for (const kept of made.slice(0, 5)) first.keep(kept);
    await first.settled();
    const second = open();
    for (const kept of made.slice(5)) second.keep(kept);
    expect((await second.list()).map(({ decision }) => decision)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(await second.find(3)).toEqual(plain(made[2] ?? decide(freshState(siteText, []), 0)));
    expect(readdirSync(directory)).toHaveLength(2);
  });

  test('passes over what a crash left half-written', async () => {
    const keeper = open();
    for (const kept of decisionsOf(3)) keeper.keep(kept);
    await keeper.settled();
    const [file = ''] = readdirSync(directory);
    appendFileSync(join(directory, file), Buffer.from([0, 0, 0, 90, 0, 0, 1]));
    writeFileSync(join(directory, '000000000000-0.decisions'), 'nonsense of another program');
    expect((await open().list()).map(({ decision }) => decision)).toEqual([1, 2, 3]);
  });

  test('lets the oldest go, by number and by size', async () => {
    const few = open({ countMax: 60 });
    for (const kept of decisionsOf(170)) few.keep(kept);
    const numbers = (await few.list()).map(({ decision }) => decision);
    expect(numbers.at(-1)).toBe(170);
    expect(numbers[0]).toBe(101);
    const small = open({ bytesMax: 8000 });
    for (const kept of decisionsOf(60)) small.keep(kept);
    await small.settled();
    const bytes = readdirSync(directory).map((name) => statSync(join(directory, name)).size);
    expect(bytes.reduce((a, b) => a + b, 0)).toBeLessThan(16_000);
    expect((await small.list()).at(-1)?.decision).toBe(60);
  });

  test('can be read by nobody else', async () => {
    const inside = join(directory, 'decisions');
    const keeper = open({ directory: inside });
    for (const kept of decisionsOf(1)) keeper.keep(kept);
    await keeper.settled();
    expect(statSync(inside).mode & 0o777).toBe(0o700);
    const [file = ''] = readdirSync(inside);
    expect(statSync(join(inside, file)).mode & 0o777).toBe(0o600);
  });

  test('tells a disk that takes nothing once, and goes on when it does', async () => {
    const inside = join(directory, 'gone');
    const keeper = open({ directory: inside });
    rmSync(inside, { recursive: true });
    const made = decisionsOf(3);
    for (const kept of made) keeper.keep(kept);
    await keeper.settled();
    for (const kept of made) keeper.keep(kept);
    await keeper.settled();
    expect(troubles).toHaveLength(1);
    expect(troubles[0]).toContain('ENOENT');
    new DecisionKeeper({ directory: inside, onTrouble: () => {} });
    chmodSync(inside, 0o700);
    for (const kept of made) keeper.keep(kept);
    expect(await keeper.find(2)).toEqual(plain(made[1] ?? decide(freshState(siteText, []), 0)));
  });

  test('names in a summary what was done simultaneously, and how much more', async () => {
    const keeper = open();
    for (const kept of decisionsOf(2)) keeper.keep(kept);
    const [first] = await keeper.list();
    expect(first?.actions.slice(0, 2)).toEqual(['probe ip on alpha', 'probe ip on bravo']);
    expect(first).not.toHaveProperty('whole');
  });
});
