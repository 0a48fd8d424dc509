import type { Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import { AgentWatch } from './agent-watch.ts';
import { CrashLoop } from './crash-loop.ts';
import type { HeartStart } from './heart-machine.ts';
import { HeartOutbox } from './heart-outbox.ts';
import type { AgentToHeart, HeartTiming } from './heart-protocol.ts';
import { LeaseGuard } from './lease-guard.ts';
import { OwnProgress } from './own-progress.ts';
import { Pace } from './pace.ts';
import { Peers } from './peers.ts';
import { Rounds } from './rounds.ts';
import { SendLog } from './send-log.ts';
import { ViewSchedule } from './view-schedule.ts';
import { Voter } from './voter.ts';

export type Configure = AgentToHeart & { readonly kind: 'configure' };

/** The state that the jobs of a heart share, and the changes of it that several of them make. */
export class HeartParts {
  readonly self: NodeId;
  readonly run: number;
  readonly peers: Peers = new Peers();
  readonly sends: SendLog = new SendLog();
  readonly rounds: Rounds = new Rounds();
  readonly crashLoop: CrashLoop = new CrashLoop();
  readonly guard: LeaseGuard;
  readonly voter: Voter;
  readonly agent: AgentWatch;
  readonly progress: OwnProgress;
  readonly pace: Pace;
  readonly views: ViewSchedule;
  readonly out: HeartOutbox;
  /** The agent's last configuration. */
  configure: Configure | undefined;

  constructor(start: HeartStart) {
    const { self, now } = start;
    this.self = self;
    this.run = start.run;
    this.agent = new AgentWatch(now, start.isEmbedded);
    this.progress = new OwnProgress(this.agent, now);
    this.views = new ViewSchedule(start.isEmbedded === true);
    this.out = new HeartOutbox(() => this.agent.working);
    this.voter = new Voter(self, now, start.note);
    this.pace = new Pace(self);
    this.guard = new LeaseGuard(start, this.out);
  }

  get timing(): HeartTiming | undefined {
    return this.configure?.timing;
  }

  /** This node has no vote in a large cluster, so it watches only the voters. */
  get isWorker(): boolean {
    return this.configure?.isLarge === true && this.guard.lease.isLearner;
  }

  /** Returns whether a peer or a link is new. */
  watchPeers(now: Instant): boolean {
    const all = this.configure?.peers ?? [];
    const { voters } = this.guard.lease;
    const watched = this.isWorker ? all.filter(({ node }) => voters.includes(node)) : all;
    this.views.changed();
    return this.peers.configure(this.self, watched, now);
  }

  /** Call it when a peer is heard again, and before a silence counts. */
  countHeardVoters(now: Instant): void {
    const { voters, isLearner } = this.guard.lease;
    const others = isLearner ? 0 : Math.max(0, voters.length - 1);
    this.voter.patience.hears(this.peers.heardOf(voters).length, others, now);
  }

  /** R14: the newer set counts immediately. */
  adopt(configuration: number, voters: readonly NodeId[], now: Instant): void {
    if (!this.guard.lease.adopt(configuration, voters)) return;
    this.out.note({ kind: 'voters-adopted', configuration });
    if (this.configure?.isLarge === true) this.watchPeers(now);
    this.hurry(now);
  }

  /**
   * A node misses another one, and one that sends slowly may be silent without this witness knowing it. So it asks all
   * of them, and promises nothing before they could answer: a node that is alive now needs the grants of this witness.
   */
  askAll(now: Instant, timing: HeartTiming): void {
    this.pace.hasten(now);
    this.voter.stalled(now, 2 * timing.intervalMs);
    this.hurry(now);
  }

  /** Makes the next round due soon. Before the first configuration there are no rounds. */
  hurry(now: Instant): void {
    if (this.timing !== undefined) this.rounds.hurry(now, this.timing.intervalMs);
  }
}
