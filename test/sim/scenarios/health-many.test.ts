import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { suspicionProtocol } from '../../../src/features/health/model/protocol.ts';
import { CheckWork } from '../../../src/features/health/node/check-work.ts';
import { defaultNode } from '../../../src/model/config.ts';
import type { HealthConfig } from '../../../src/model/health/health-checks.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { HandoverKernel } from '../features/handover.ts';
import { FrontWatch, HealthHost, STEADY_PATH, withHealth } from '../features/health.ts';
import type { Host } from '../host.ts';
import { frontGroup } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const port = (host: Host): HealthHost => host.ports.of(HealthHost);

/** Gives the port of a host the checks of further services. */
function crowd(host: Host, account: 'own' | 'others', count: number): void {
  const to = { host: '127.0.0.1', port: 80 };
  const question = { kind: 'http', to, path: STEADY_PATH, timeoutMs: 500 } as const;
  const asking = { id: 0, question, delayMs: 0, account, repeat: { everyMs: 500, withinMs: 250 } };
  for (let at = 0; at < count; at += 1) port(host).perform({ key: `more${at} ${account}`, asking });
}

describe('one of 100 services on a node', () => {
  function start(nodes: number, health: Partial<HealthConfig> = {}, others = 199) {
    const cluster = new Cluster({ nodes, resources: [withHealth(frontGroup(), health)] }).start();
    const owner = cluster.ownerOf('vip');
    crowd(owner, 'own', 99);
    for (const host of cluster.simulation.hosts) crowd(host, 'others', others);
    cluster.run(1100);
    const own = port(owner).counts;
    const other = port(cluster.otherThan(owner)).counts;
    const checksIn = (ms: number): readonly number[] => {
      for (const counts of [own, other]) counts.clear();
      cluster.run(ms);
      return [own.get('front own') ?? 0, other.get('front other') ?? 0];
    };
    return { cluster, owner, checksIn, front: new FrontWatch(cluster.simulation) };
  }

  it('is asked less often, and at the full rate after a hang', () => {
    const { cluster, owner, front, checksIn } = start(3);
    expect(checksIn(10_000)).toEqual([4, 1]);
    port(owner).hang();
    expect(front.untilServed(5500)).toBe(true);
    cluster.run(2000);
    expect(checksIn(2000)).toEqual([4, 4]);
  });

  it('keeps an interval that the user has set, on its own node', () => {
    expect(start(3, { everyMs: 500 }).checksIn(10_000)).toEqual([20, 1]);
  });

  it('has the full rate for as long as a port suspects it', () => {
    const { cluster, owner, checksIn } = start(3);
    owner.agent?.deliver(suspicionProtocol.answer({ server: resourceId('web'), forMs: 3000 }));
    expect(checksIn(3000)[0]).toBeGreaterThanOrEqual(6);
    cluster.run(500);
    expect(checksIn(5000)[0]).toBe(2);
  });

  it('does not move after a short hang that only the other node has seen', () => {
    const { cluster, owner, front, checksIn } = start(2, {}, 0);
    while (checksIn(50)[0] === 0);
    port(owner).hang();
    expect(checksIn(1200)).toEqual([0, 2]);
    port(owner).resume();
    cluster.run(5000);
    expect(front.starts('vip')).toEqual([]);
  });

  it('moves if its port is closed to other nodes', () => {
    const { owner, front } = start(3);
    port(owner).faults = { drops: 'others' };
    expect(front.untilServed(15_000)).toBe(true);
  });
});

describe('among several services', () => {
  function start(): Cluster {
    const each = (line: (at: number) => string): string => [1, 2, 3, 4, 5].map(line).join('\n  ');
    const { resources } = configOf(`cluster: demo
resources:
  ${each((at) => `ip${at}: { agent: address, with: { ip: 10.9.1.${at}/16 } }`)}
  ${each((at) => `app${at}: { agent: "systemd:app${at}", health: ${STEADY_PATH} }`)}
groups:
  ${each((at) => `site${at}: { members: [ip${at}, app${at}] }`)}`);
    return new Cluster({ nodes: 3, resources: [withHealth(frontGroup()), ...resources] }).start();
  }

  it('the repair of one visits no other check', () => {
    const cluster = start();
    const follow = vi.spyOn(CheckWork.prototype, 'follow');
    onTestFinished(() => follow.mockRestore());
    port(cluster.ownerOf('vip')).hang();
    expect(new FrontWatch(cluster.simulation).untilServed(3000)).toBe(true);
    expect(new Set(follow.mock.calls.map(([{ subject }]) => subject))).toEqual(new Set(['front']));
  });

  it('a standby sends the host no duty twice', () => {
    const cluster = start();
    const former = cluster.ownerOf('ip1');
    const kernel = former.ports.of(HandoverKernel);
    const perform = vi.spyOn(kernel, 'perform');
    cluster.configure(() => ({ nodes: { [former.id]: { ...defaultNode, standby: true } } }));
    cluster.run(5000);
    const sent = perform.mock.calls.flatMap(([{ duties }]) => duties);
    expect(new Set(sent.map(({ resource }) => resource)).size).toBeGreaterThan(1);
    expect(new Set(sent.map((it) => JSON.stringify(it))).size).toBe(sent.length);
    expect(kernel.duties).toEqual([]);
  });
});
