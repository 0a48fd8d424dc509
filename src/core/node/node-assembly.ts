import { defaultOptions } from '../../model/config.ts';
import type { LogCondition } from '../raft/contract.ts';
import { AppliedLog } from './applied-log.ts';
import { Attributes } from './attributes.ts';
import { ClusterClock } from './cluster-clock.ts';
import { CommitWatch } from './commit-watch.ts';
import { Connections } from './connections.ts';
import type { NodeContext } from './context.ts';
import { CurrentReads } from './current-reads.ts';
import { CutLeader } from './cut-leader.ts';
import { Distances } from './distances.ts';
import { ExpectedStarts } from './expected-starts.ts';
import { featureNodes, type PartAround } from './feature-node.ts';
import { FenceController } from './fence-controller.ts';
import { FormerInterim } from './former-interim.ts';
import { FormerJoins } from './former-joins.ts';
import { GateWatch } from './gate-watch.ts';
import { HeardPeers } from './heard-peers.ts';
import { HeartDeadlines } from './heart-deadlines.ts';
import { HeartLink } from './heart-link.ts';
import { InterimWork } from './interim-work.ts';
import { LateReports } from './late-reports.ts';
import { Leadership } from './leadership.ts';
import { LocalHistory } from './local-history.ts';
import { LogHealth } from './log-health.ts';
import { LogRelay } from './log-relay.ts';
import { LogSource } from './log-source.ts';
import { LookUps } from './look-ups.ts';
import { LossController } from './loss-controller.ts';
import type { NodeStart } from './node-io.ts';
import type { NodePart } from './node-part.ts';
import { OwnLinks } from './own-links.ts';
import { OwnLoad } from './own-load.ts';
import { OwnMembership } from './own-membership.ts';
import { OwnReadiness } from './own-readiness.ts';
import { OwnWork } from './own-work.ts';
import { PairController } from './pair-controller.ts';
import { PeerBook } from './peer-book.ts';
import { PendingProposals } from './pending-proposals.ts';
import { ProposalBatch } from './proposal-batch.ts';
import { Reports } from './reports.ts';
import { Requests } from './requests.ts';
import { SectionController } from './section-controller.ts';
import { SharedWitnessWork } from './shared-witness-work.ts';
import { ShorterSelfStop } from './shorter-self-stop.ts';
import { TopicWatch } from './topic-watch.ts';
import { TransitTimes } from './transit-times.ts';
import { WitnessRole } from './witness-role.ts';

/** Number of ids for the requests that one agent process forwards. */
const FORWARDS_PER_PROCESS = 2 ** 20;

/** The parts of the agent's machine, connected with each other. */
export class NodeAssembly {
  readonly log: AppliedLog;
  readonly proposals: PendingProposals = new PendingProposals();
  readonly reports: Reports = new Reports(this.proposals);
  readonly attributes: Attributes = new Attributes(this.proposals);
  readonly connections: Connections = new Connections(this.attributes);
  readonly load: OwnLoad = new OwnLoad(this.attributes);
  readonly readiness: OwnReadiness = new OwnReadiness(this.attributes);
  readonly requests: Requests;
  readonly lateReports: LateReports;
  readonly lookUps: LookUps;
  readonly currentReads: CurrentReads;
  readonly links: OwnLinks;
  readonly peers: PeerBook;
  readonly heard: HeardPeers;
  readonly transit: TransitTimes = new TransitTimes();
  readonly gates: GateWatch = new GateWatch();
  readonly topics: TopicWatch = new TopicWatch();
  readonly commits: CommitWatch = new CommitWatch();
  readonly clock: ClusterClock;
  readonly membership: OwnMembership;
  readonly leadership: Leadership;
  readonly witnessRole: WitnessRole = new WitnessRole();
  readonly batch: ProposalBatch = new ProposalBatch();
  readonly relay: LogRelay = new LogRelay();
  readonly source: LogSource = new LogSource();
  readonly distances: Distances = new Distances();
  readonly heartLink: HeartLink;
  readonly deadlines: HeartDeadlines;
  readonly health: LogHealth;
  readonly work: OwnWork;
  readonly interim: InterimWork;
  readonly formerInterim: FormerInterim;
  readonly history: LocalHistory;
  readonly expected: ExpectedStarts = new ExpectedStarts();
  readonly loss: LossController;
  readonly fencing: FenceController;
  readonly pair: PairController;
  readonly sections: SectionController;
  /** The parts, in the order in which they act. */
  readonly all: readonly NodePart[];
  /** Those that may act with a log in each condition. The others only follow the applied entries. */
  readonly acting: Readonly<Record<LogCondition, readonly NodePart[]>>;

  /** `context`: that of the machine, which is made after its parts. */
  constructor(start: NodeStart, context: () => NodeContext) {
    const { disk, self, prng, now } = start;
    this.clock = new ClusterClock(start.wallOffsetMs);
    this.log = new AppliedLog(disk.snapshot, start.logLimits?.snapshotEvery);
    const firstId = prng.uint32() * FORWARDS_PER_PROCESS;
    this.sections = new SectionController(start.firstOperation);
    this.requests = new Requests(firstId, this.sections);
    this.lateReports = new LateReports(
      this.proposals,
      this.requests.reports,
      ({ incarnation }) => this.gates.isShut(incarnation) || this.interim.state !== undefined,
    );
    this.currentReads = new CurrentReads(firstId);
    this.lookUps = new LookUps(this.requests);
    this.peers = new PeerBook(start);
    this.heard = new HeardPeers(self, start.isHeartEmbedded);
    this.links = new OwnLinks(start.addresses, start.linksAt ?? 0);
    const formerJoins = new FormerJoins(this.currentReads, start);
    this.membership = new OwnMembership(this.links, this.proposals, formerJoins, start);
    this.heartLink = new HeartLink(disk.floor, disk.detectMaxMs);
    this.deadlines = new HeartDeadlines(this.heartLink);
    this.health = new LogHealth(this.heartLink, this.membership);
    this.history = new LocalHistory(start, this.proposals, this.heard);
    this.interim = new InterimWork(start.firstOperation, {
      record: (what) => this.history.add(what, context()),
      dated: (failure, assumed) => this.history.datedAlone(failure, assumed),
      appeared: (id) => this.reports.appeared(id, this.membership.incarnation, context()),
      began: (operation) => this.work.runs.began(operation),
      isGuarded: () => this.heartLink.isGuarded,
      isOpen: (incarnation) => this.gates.isOpen(incarnation),
      wasOpen: (incarnation) => this.gates.wasOpen(incarnation),
      membership: this.membership,
      isConnected: () => this.connections.isConnected,
    });
    this.formerInterim = new FormerInterim(disk.unreported ?? [], this.interim, this.reports);
    this.work = new OwnWork(
      ...[start, this.membership, this.heartLink, this.gates, this.reports, this.interim],
      this.history,
    );
    const around: PartAround = {
      proposals: this.proposals,
      reports: this.reports,
      currentReads: this.currentReads,
      mayStart: (incarnation) => this.gates.isOpen(incarnation) && this.heartLink.isGuarded,
      rejoin: (incarnation, context) => this.membership.rejoin(incarnation, context),
      deadlines: this.deadlines,
      processors: start.processors ?? 1,
    };
    this.loss = new LossController(
      self,
      disk,
      (this.log.state.config?.options ?? defaultOptions).detectMaxMs,
      now,
    );
    this.pair = new PairController(prng);
    this.fencing = new FenceController(
      { self, prng, firstRun: start.firstOperation },
      this.proposals,
      this.loss,
      this.pair,
    );
    this.leadership = new Leadership(
      () => this.loss.mayChangeVoters,
      (context) => this.pair.mayLeave(context),
    );
    this.all = [
      this.clock,
      start.isSharedWitness ? new SharedWitnessWork(this.proposals, this.reports) : this.work,
      this.interim,
      this.formerInterim,
      ...featureNodes.flatMap((feature) => feature.part?.(around) ?? []),
      this.connections,
      this.load,
      this.history,
      this.readiness,
      this.expected,
      new ShorterSelfStop(this.heartLink, this.gates, this.proposals),
      this.proposals,
      this.currentReads,
      this.loss,
      this.pair,
      this.fencing,
      this.sections,
      // A new leader first appends that it leads, and then the requests that have waited for it.
      this.leadership,
      this.witnessRole,
      this.distances,
      new CutLeader(),
      this.batch,
      this.relay,
      this.source,
      this.requests,
      this.lateReports,
      this.heartLink,
      this.log,
      this.health,
    ];
    const answering = [this.clock, this.currentReads, this.requests, this.health];
    this.acting = {
      whole: this.all,
      damaged: [...answering, this.log],
      // It has given up its membership, so its only work is to stop resources.
      differs: start.isSharedWitness ? answering : [...answering, this.work],
    };
    this.work.obey(this.all);
  }
}
