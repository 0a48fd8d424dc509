import { beforeEach, describe, expect, test } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { copyAttribute, heldCopyText } from '../../../src/model/resources/copy-holders.ts';
import { utcText } from '../../../src/model/text/utc-time.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { alpha, beta, StoreWorld } from './store-world.ts';

const DAY_MS = 86_400_000;
const web = instanceId('web');
const copy = copyAttribute(resourceId('database'));

let world: StoreWorld;
beforeEach(() => {
  world = new StoreWorld();
  world.atMs = 100 * DAY_MS;
  world.join(alpha, beta);
});

function set(byMs: number): void {
  world.apply({ kind: 'clock-set', node: alpha, byMs });
  world.atMs += byMs;
}

describe('a step of the clock', () => {
  test.each([DAY_MS, -DAY_MS])('of %d ms changes no age', (byMs) => {
    world.order('probe', web, alpha);
    world.apply({ kind: 'lost', node: beta, incarnation: world.incarnation(beta) });
    const value = heldCopyText({ sinceMs: world.atMs });
    const attribute = { kind: 'keep-attribute', node: alpha, by: 'root' } as const;
    world.apply({ ...attribute, name: copy, value });
    set(byMs);
    const facts = world.state.facts();
    expect(facts.members.map(({ sinceMs }) => sinceMs)).toEqual([world.atMs, world.atMs]);
    expect(world.state.member(beta)?.lossesMs).toEqual([world.atMs]);
    expect(facts.orders.map(({ atMs }) => atMs)).toEqual([world.atMs]);
    expect(facts.kept?.[alpha]?.[copy]).toBe(heldCopyText({ sinceMs: world.atMs }));
  });

  test('keeps the history in its order, and is a part of it', () => {
    set(-DAY_MS);
    world.apply({ kind: 'lead', node: beta, term: 2 });
    const events = world.state.eventsAfter(0, 100);
    const times = events.map(({ atMs }) => atMs);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    expect(events.at(-2)?.what).toEqual({ kind: 'clock-set', node: alpha, byMs: -DAY_MS });
  });

  test('leaves the same state to a node that reads it from a snapshot', () => {
    set(DAY_MS);
    const text = world.state.snapshot();
    expect(ClusterState.restore(text).snapshot()).toBe(text);
  });
});

describe('the ends in the configuration', () => {
  const HOUR_MS = 3_600_000;
  const head =
    'cluster: shop\nresources:\n  web: { agent: process, with: { command: sleep 9 } }\nrules:\n';
  const ban = (node: string, untilMs: number): string =>
    `  - never: { resource: web, node: ${node}, until: ${utcText(untilMs)} }\n`;

  function read(text: string) {
    const result = readConfig(text);
    return result.kind === 'invalid' ? expect.fail(JSON.stringify(result.problems)) : result.config;
  }
  function configure(source: string, isTimed?: true): void {
    const ifVersion = world.state.configVersion;
    world.apply({
      kind: 'configure',
      config: read(source),
      source,
      ifVersion,
      by: '',
      what: '',
      isTimed,
    });
  }

  let dated: string;
  beforeEach(() => {
    for (const node of [alpha, beta]) {
      world.apply({ kind: 'program', node, version: '2', level: FEATURE_LEVEL });
    }
    world.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'root' });
    dated = head + ban('alpha', world.atMs + DAY_MS);
    configure(dated);
    configure(dated + ban('beta', world.atMs + HOUR_MS), true);
  });

  test.each([50 * DAY_MS, -50 * DAY_MS])(
    'follow a step of %d ms if they are durations, and stay if they are dates',
    (byMs) => {
      configure(`${world.state.configSource}# another change\n`);
      set(byMs);
      const text = `${dated}${ban('beta', world.atMs + HOUR_MS)}# another change\n`;
      expect(world.state.configSource).toBe(text);
      expect(world.state.config?.rules).toEqual(read(text).rules);
      expect(ClusterState.restore(world.state.snapshot()).revisions).toEqual(world.state.revisions);
    },
  );

  test('stay when a clock is corrected that was ahead from a boot on', () => {
    const before = world.state.configSource;
    world.atMs += 2000 * DAY_MS;
    set(-2000 * DAY_MS);
    expect(world.state.configSource).toBe(before);
  });
});
