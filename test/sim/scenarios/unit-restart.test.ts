import { expect, it } from 'vitest';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { Observer } from '../observer.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

class Operations extends Observer {
  begun: string[] = [];

  override onNodeEffect(_host: number, effect: NodeEffect): void {
    if (effect.kind !== 'operate') return;
    this.begun.push(`${effect.operation.action} ${effect.operation.instance}`);
  }
}

it('the restart of a systemd unit changes the stop plan of the heart, and causes no other operation', () => {
  const monitors = [{ intervalMs: 600_000, timeoutMs: 3000, depth: 0 }];
  const resources = [
    primitive('web', { kind: 'systemd', unit: 'nginx' }),
    primitive('db', { kind: 'process' }),
  ].map((item) => ({ ...item, operations: { ...item.operations, monitors } }));
  const operations = new Operations();
  const cluster = new Cluster({ seed: 91, nodes: 1, resources, observers: [operations] }).start();
  operations.begun = [];
  const restart = {
    kind: 'restart',
    together: undefined,
    resource: resourceId('web'),
    by: 'test',
  } as const;
  expect(cluster.askAndWait(0, restart, 5000)?.kind).toBe('done');
  cluster.run(3000);
  expect(operations.begun).toEqual(['stop web', 'start web']);
});
