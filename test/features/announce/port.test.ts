import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { HeartView } from '../../../src/core/membership/heart-protocol.ts';
import type { Port, PortAround, PortMessage } from '../../../src/daemon/port.ts';
import { featurePort } from '../../../src/features/announce/port.ts';
import { instanceId, type NodeId, nodeId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { AnnouncementRounds } from '../../../src/runtime/resources/announcement-rounds.ts';
import { result } from '../../../src/runtime/resources/result.ts';
import {
  alpha,
  beta,
  configOf,
  gamma,
  primitive,
  StoreWorld,
} from '../../core/store/store-world.ts';

const delta = nodeId('delta');
/** `detect.max` and `self-stop`. */
const LEASE_MS = 5500;

/** The ports of all nodes on one state. */
class Ports {
  readonly world = new StoreWorld(
    configOf({ ...primitive('ip', { ip: '192.0.2.10/24' }), agent: { kind: 'address' } }),
  );
  readonly announced: [node: NodeId, forMs: number][] = [];
  hasStreams = true;
  readonly #ports = new Map<NodeId, Port>();

  constructor(...nodes: readonly NodeId[]) {
    this.world.join(...nodes);
    for (const self of nodes) {
      const around: Partial<PortAround> = {
        self,
        state: () => this.world.state,
        announceAddresses: (forMs) => this.announced.push([self, forMs]),
        send: (to: NodeId, message: PortMessage) => {
          if (this.hasStreams) this.of(to).receive?.(self, message);
          return this.hasStreams;
        },
      };
      this.#ports.set(self, featurePort.open(around as PortAround));
      this.of(self).changed?.('events');
    }
  }

  of(node: NodeId): Port {
    return this.#ports.get(node) ?? expect.fail(`no port on ${node}`);
  }

  hearsAgain(self: NodeId, node: NodeId): void {
    for (const heard of [false, true, true]) {
      this.of(self).viewed?.({ peers: [{ node, heard }] } as unknown as HeartView);
    }
  }

  lose(node: NodeId): void {
    this.world.apply({ kind: 'lost', node, incarnation: this.world.incarnation(node) });
  }
}

describe('the announcements for a node that returns', () => {
  it('come from the node that hears it, and from an owner that does not', () => {
    const ports = new Ports(alpha, beta, gamma, delta);
    ports.world.start(instanceId('ip'), gamma);
    ports.lose(delta);
    ports.hearsAgain(alpha, delta);
    expect(ports.announced).toEqual([
      [alpha, LEASE_MS],
      [gamma, LEASE_MS],
    ]);
  });

  it('never come from that node, which the log may still name as the owner', () => {
    const ports = new Ports(alpha, beta, gamma);
    ports.world.start(instanceId('ip'), gamma);
    ports.lose(gamma);
    ports.hearsAgain(alpha, gamma);
    expect(ports.announced).toEqual([[alpha, LEASE_MS]]);
  });

  it('are left out if it has kept its lease', () => {
    const ports = new Ports(alpha, beta, gamma);
    ports.hearsAgain(alpha, gamma);
    expect(ports.announced).toEqual([]);
  });

  it('follow its join, and not that of a new node', () => {
    const ports = new Ports(alpha, beta, gamma);
    ports.world.join(delta);
    ports.of(beta).changed?.('events');
    expect(ports.announced).toEqual([]);
    ports.lose(gamma);
    ports.world.join(gamma);
    ports.of(beta).changed?.('events');
    expect(ports.announced).toEqual([[beta, 1000]]);
  });

  it('come from both nodes of a pair without a quorum, also if the stream is late', () => {
    const ports = new Ports(alpha, beta);
    ports.hasStreams = false;
    ports.hearsAgain(beta, alpha);
    ports.hasStreams = true;
    ports.of(beta).connected?.(alpha);
    ports.of(beta).connected?.(alpha);
    expect(ports.announced).toEqual([
      [beta, LEASE_MS],
      [alpha, LEASE_MS],
    ]);
  });

  it('follow the stop of the second copy in a pair', () => {
    const ports = new Ports(alpha, beta);
    const stop = { agent: { kind: 'address' }, action: 'stop', mayOverlap: true } as Operation;
    ports.of(beta).finished?.(stop, result('done', 0, '', 1));
    expect(ports.announced).toEqual([[alpha, 1000]]);
  });
});

describe('rounds of announcements', () => {
  let times: number[];
  let rounds: AnnouncementRounds;
  beforeEach(() => {
    vi.useFakeTimers();
    const begunMs = performance.now();
    times = [];
    rounds = new AnnouncementRounds(() => times.push(performance.now() - begunMs));
  });
  afterEach(() => void vi.useRealTimers());

  it('are at most a second apart, until the time has passed', () => {
    rounds.ask(3000);
    vi.runAllTimers();
    expect(times).toEqual([0, 300, 600, 1600, 2600, 3600]);
  });

  it('are shared by requests that follow each other quickly', () => {
    for (let count = 0; count < 100; count += 1) {
      rounds.ask(0);
      vi.advanceTimersByTime(10);
    }
    vi.runAllTimers();
    expect(times).toEqual([0, 300, 600, 900, 1200]);
  });
});
