import { beforeEach, describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import type { HeartView, PeerView } from '../../../src/core/membership/heart-protocol.ts';
import { LossController } from '../../../src/core/node/members/loss-controller.ts';
import type { Entry, RaftConfiguration } from '../../../src/core/raft/entry.ts';
import { RaftLog } from '../../../src/core/raft/log.ts';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import { alpha, beta, gamma } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const delta = nodeId('delta');
const echo = nodeId('echo');
const three: RaftConfiguration = { voters: [alpha, beta, gamma], learners: [delta, echo] };
const five: RaftConfiguration = { voters: [alpha, beta, gamma, delta, echo], learners: [] };

function change(index: number, term: number, configuration: RaftConfiguration): Entry {
  return { index, term, kind: 'configuration', configuration };
}

/** A node with a real log; its heart hears all but those. */
class LossContext extends FakeContext {
  readonly log: RaftLog = new RaftLog({
    commit: 0,
    snapshot: undefined,
    entries: [],
    configuration: three,
  });
  silent: readonly NodeId[] = [];

  override get raft(): unknown {
    const { configuration, index } = this.log.configuration;
    const status = { configuration, configurationIndex: index, commit: 0, applied: 0 };
    return { role: 'leader', leader: alpha, configurationStatus: () => status };
  }

  override get view(): HeartView {
    const incarnationOf = (node: NodeId): number => this.state.member(node)?.incarnation ?? 0;
    const others = [beta, gamma, delta, echo];
    const peers = others.map((node): PeerView => {
      const heard = !this.silent.includes(node);
      const hears = heard ? [alpha, ...others].filter((item) => !this.silent.includes(item)) : [];
      const incarnation = incarnationOf(node);
      return {
        node,
        heard,
        forMs: 10_000,
        agent: true,
        incarnation,
        hears,
        grantMs: 500,
        links: [],
      };
    });
    return { leaseMs: 500, peers };
  }

  /** Who was asked to promise that it grants no lease any more. */
  get asked(): readonly NodeId[] {
    return this.sent.flatMap(({ to, message }) =>
      message.kind === 'loss' && message.message.kind === 'promise-request' ? [to] : [],
    );
  }
}

let made: LossContext;
let controller: LossController;
beforeEach(() => {
  made = new LossContext();
  made.world.join(alpha, beta, gamma, delta, echo);
  controller = new LossController(alpha, { promises: [], floor: 0 } as never, 5000, instant(0));
});

describe('the promises for a loss', () => {
  it('are those of the voters in the log, also where another leader has replaced a change at the same index', () => {
    made.log.append([change(1, 1, three)]);
    controller.advance(made.context);
    made.log.truncateFrom(1);
    made.log.append([change(1, 2, five)]);
    controller.advance(made.context);
    controller.roleChanged({ isLeader: true, term: 3, leader: alpha }, made.context);
    made.silent = [gamma];
    controller.viewChanged(made.context);
    expect(made.asked).toEqual([beta, delta, echo]);
  });
});
