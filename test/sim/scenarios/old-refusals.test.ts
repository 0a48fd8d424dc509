import { expect, it } from 'vitest';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import { Observer } from '../observer.ts';
import { Cluster } from '../support/cluster.ts';

class Refusals extends Observer {
  count = 0;

  override onNodeEffect(_host: number, effect: NodeEffect): void {
    if (effect.kind === 'note' && effect.note.kind === 'refused') this.count += 1;
  }
}

it('a refused command is in the journal once, and not again when the log is applied after a boot', () => {
  const refusals = new Refusals();
  const cluster = new Cluster({ nodes: 3, observers: [refusals] }).start();
  const leader = cluster.leader();
  const read = cluster.askAndWait(leader.index, { kind: 'config' }, 1000);
  if (read?.kind !== 'config') return expect.fail('no configuration');
  const change = {
    kind: 'configure',
    config: read.config,
    ifVersion: read.version,
    by: 'test',
    what: 'a change',
    dryRun: false,
  } as const;
  // Both are appended before the first one is applied, so only the log can refuse the second.
  for (const source of ['one', 'two']) cluster.ask(leader.index, { ...change, source });
  cluster.run(1000);
  expect(refusals.count).toBe(1);
  for (const host of cluster.simulation.hosts) host.powerOff();
  for (const host of cluster.simulation.hosts) host.powerOn();
  cluster.untilWhole(30_000);
  expect(refusals.count).toBe(1);
});
