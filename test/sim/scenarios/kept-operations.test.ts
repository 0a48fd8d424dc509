import { expect, it } from 'vitest';
import type { NodeInput } from '../../../src/core/node/node-io.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { Observer } from '../observer.ts';
import { goodAgents } from '../operation-script.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

class Results extends Observer {
  /** The reasons with which operations have ended. */
  reasons: string[] = [];

  override onNodeInput(_host: number, input: NodeInput): void {
    if (input.kind === 'operation-done') this.reasons.push(input.result.reason);
  }
}

it('with `on-lease-lost: keep` an operation outlives the lease, until its node learns that it is lost', () => {
  const { operations, ...rest } = primitive('db', { kind: 'process' });
  const resources = [{ ...rest, operations: { ...operations, startTimeoutMs: 120_000 } }];
  const results = new Results();
  const shape = { seed: 81, nodes: 3, resources, observers: [results] };
  const cluster = new Cluster({ ...shape, protection: 'keep' }).start();
  const host = cluster.otherThan(cluster.leader(), cluster.ownerOf('db'));
  cluster.simulation.devices.setMode(`power-${host.id}`, 'half');
  // A start that hangs stands for any long operation, such as a live migration.
  host.quality = { ...goodAgents, hang: 1 };
  const move = { kind: 'move', resource: resourceId('db'), to: host.id, by: 'test' } as const;
  expect(cluster.askAndWait(host.index, move, 5000)?.kind).toBe('done');
  cluster.run(1000);
  results.reasons = [];

  const heal = cluster.faults.isolate(host.index);
  cluster.run(10_000);
  expect(cluster.status(host.index)?.lease.standing).toBe(false);
  expect(results.reasons).toEqual([]);

  heal();
  cluster.run(5000);
  expect(results.reasons).toContain('killed with its gate');
});
