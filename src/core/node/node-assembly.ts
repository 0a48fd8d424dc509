import { defaultOptions } from '../../model/config.ts';
import type { LogCondition } from '../raft/contract.ts';
import { FormerInterim } from './alone/former-interim.ts';
import { InterimWork } from './alone/interim-work.ts';
import { OwnSwitches } from './alone/own-switches.ts';
import type { NodeContext } from './context.ts';
import { featureNodes, type PartAround } from './feature-node.ts';
import { BehindLeader } from './leader/behind-leader.ts';
import { BehindMarks } from './leader/behind-marks.ts';
import { CutLeader } from './leader/cut-leader.ts';
import { Distances } from './leader/distances.ts';
import { Evictions } from './leader/evictions.ts';
import { Leadership } from './leader/leadership.ts';
import { SectionController } from './leader/section-controller.ts';
import { SilentMarks } from './leader/silent-marks.ts';
import { Troubles } from './leader/troubles.ts';
import { AppliedLog } from './log/applied-log.ts';
import { CommitWatch } from './log/commit-watch.ts';
import { CurrentReads } from './log/current-reads.ts';
import { LogHealth } from './log/log-health.ts';
import { LogRelay } from './log/log-relay.ts';
import { LogSource } from './log/log-source.ts';
import { PendingProposals } from './log/pending-proposals.ts';
import { ProposalBatch } from './log/proposal-batch.ts';
import { RefusedEntries } from './log/refused-entries.ts';
import { ClusterClock } from './members/cluster-clock.ts';
import { FenceController } from './members/fence-controller.ts';
import { FormerJoins } from './members/former-joins.ts';
import { GateWatch } from './members/gate-watch.ts';
import { HeardPeers } from './members/heard-peers.ts';
import { HeartDeadlines } from './members/heart-deadlines.ts';
import { HeartLink } from './members/heart-link.ts';
import { LossController } from './members/loss-controller.ts';
import { Outages } from './members/outages.ts';
import { OwnLinks } from './members/own-links.ts';
import { OwnMembership } from './members/own-membership.ts';
import { OwnRemoval } from './members/own-removal.ts';
import { OwnStatement } from './members/own-statement.ts';
import { PairController } from './members/pair-controller.ts';
import { PeerBook } from './members/peer-book.ts';
import { PeerStatements } from './members/peer-statements.ts';
import { Recovery } from './members/recovery.ts';
import { ShorterSelfStop } from './members/shorter-self-stop.ts';
import { TransitTimes } from './members/transit-times.ts';
import { WaitingReports } from './members/waiting-reports.ts';
import type { NodeStart } from './node-io.ts';
import type { NodePart } from './node-part.ts';
import { LocalHistory } from './observe/local-history.ts';
import { InterimRequests } from './requests/interim-requests.ts';
import { LookUps } from './requests/look-ups.ts';
import { Requests } from './requests/requests.ts';
import { TopicWatch } from './topic-watch.ts';
import { WitnessRole } from './witness-role.ts';
import { Attributes } from './work/attributes.ts';
import { Connections } from './work/connections.ts';
import { Errands } from './work/errands.ts';
import { ExpectedStarts } from './work/expected-starts.ts';
import { FailureTimes } from './work/failure-times.ts';
import { ManualStarts } from './work/manual-starts.ts';
import { OwnArming } from './work/own-arming.ts';
import { OwnLoad } from './work/own-load.ts';
import { OwnPreparations } from './work/own-preparations.ts';
import { OwnReadiness } from './work/own-readiness.ts';
import { OwnReleases } from './work/own-releases.ts';
import { OwnRuns } from './work/own-runs.ts';
import { OwnWork } from './work/own-work.ts';
import { Prober } from './work/prober.ts';
import { Reports } from './work/reports.ts';
import { RunGaps } from './work/run-gaps.ts';
import { SharedWitnessWork } from './work/shared-witness-work.ts';

/** Number of ids for the requests that one agent process forwards. */
const FORWARDS_PER_PROCESS = 2 ** 20;

/** The parts of the agent's machine, connected with each other. */
export class NodeAssembly {
  readonly log: AppliedLog;
  readonly proposals: PendingProposals = new PendingProposals();
  readonly reports: Reports = new Reports(this.proposals);
  readonly attributes: Attributes = new Attributes(this.proposals, (request, context) =>
    this.interim.attributeSet(request, context),
  );
  readonly connections: Connections = new Connections(this.attributes);
  readonly load: OwnLoad = new OwnLoad(this.attributes);
  readonly readiness: OwnReadiness;
  readonly preparations: OwnPreparations = new OwnPreparations(this.proposals);
  readonly requests: Requests;
  readonly progress: OwnStatement;
  readonly statements: PeerStatements = new PeerStatements();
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
  readonly refusals: RefusedEntries = new RefusedEntries();
  readonly relay: LogRelay = new LogRelay();
  readonly source: LogSource = new LogSource();
  readonly distances: Distances = new Distances();
  readonly heartLink: HeartLink;
  readonly deadlines: HeartDeadlines;
  readonly health: LogHealth;
  readonly runs: OwnRuns = new OwnRuns();
  readonly work: OwnWork;
  readonly errands: Errands;
  readonly gaps: RunGaps;
  readonly prober: Prober;
  readonly interim: InterimWork;
  readonly formerInterim: FormerInterim;
  readonly switches: OwnSwitches;
  readonly removal: OwnRemoval;
  readonly history: LocalHistory;
  readonly expected: ExpectedStarts = new ExpectedStarts();
  readonly manualStarts: ManualStarts = new ManualStarts(this.reports, () => this.interim.state);
  readonly loss: LossController;
  readonly fencing: FenceController;
  readonly pair: PairController;
  readonly sections: SectionController;
  /** The parts, in the order in which they act. */
  readonly all: readonly NodePart[];
  /** Those that get the messages of the heart, in this order. */
  readonly listening: readonly NodePart[];
  /** Those that may act with a log in each condition, and after a removal. The others only follow the applied entries. */
  readonly acting: Readonly<Record<LogCondition | 'removed', readonly NodePart[]>>;

  /** `context`: that of the machine, which is made after its parts. */
  constructor(start: NodeStart, context: () => NodeContext, isLogWriting: () => boolean) {
    const { disk, self, prng, now } = start;
    this.readiness = new OwnReadiness(this.attributes, start.weaknesses);
    this.clock = new ClusterClock(start.wallOffsetMs);
    this.log = new AppliedLog(disk.snapshot, start.logLimits?.snapshotEvery);
    const firstId = prng.uint32() * FORWARDS_PER_PROCESS;
    this.sections = new SectionController(start.firstOperation);
    this.requests = new Requests(firstId, this.sections);
    const outages = new Outages(() => this.progress.disk.times.passedAt);
    const waiting = new WaitingReports(
      this.proposals,
      this.requests.reports,
      ({ incarnation }) => this.gates.isShut(incarnation) || this.interim.state !== undefined,
    );
    this.progress = new OwnStatement(
      {
        waiting,
        outages,
        source: () => this.source.voter,
        isLogWriting,
        isGateOpen: (incarnation) => this.gates.isOpen(incarnation),
        isHeartEmbedded: start.isHeartEmbedded === true,
      },
      now,
    );
    this.currentReads = new CurrentReads(firstId);
    this.lookUps = new LookUps(this.requests);
    this.peers = new PeerBook(start);
    this.heard = new HeardPeers(self, start.isHeartEmbedded);
    this.links = new OwnLinks(start.addresses, start.linksAt ?? 0);
    const formerJoins = new FormerJoins(this.currentReads, start);
    this.removal = new OwnRemoval(disk.removedBy);
    this.switches = new OwnSwitches(disk.switches ?? [], this.proposals, this.currentReads);
    this.membership = new OwnMembership(
      this.links,
      this.proposals,
      formerJoins,
      this.progress.disk,
      start,
      this.removal,
      () => this.work.hasUnorderedStart,
    );
    this.heartLink = new HeartLink(disk.floor, disk.detectMaxMs);
    this.deadlines = new HeartDeadlines(this.heartLink);
    this.health = new LogHealth(this.heartLink, this.membership, this.refusals);
    this.history = new LocalHistory(start, this.proposals, this.heard);
    const failures = new FailureTimes(this.runs);
    this.interim = new InterimWork(start.firstOperation, {
      record: (what) => this.history.add(what, context()),
      found: (failure, assumed) => failures.found(failure, assumed),
      appeared: (id) => this.reports.appeared(id, this.membership.incarnation, context()),
      isGuarded: () => this.heartLink.isGuarded,
      isOpen: (incarnation) => this.gates.isOpen(incarnation),
      wasOpen: (incarnation) => this.gates.wasOpen(incarnation),
      membership: this.membership,
      switches: () => this.switches.all,
      isConnected: () => this.connections.isConnected,
    });
    this.formerInterim = new FormerInterim(
      disk.unreported ?? [],
      this.interim,
      this.reports,
      (what) => this.history.add(what, context()),
    );
    this.work = new OwnWork(
      start,
      this.membership,
      this.heartLink,
      this.gates,
      this.reports,
      this.interim,
      failures,
    );
    const around: PartAround = {
      proposals: this.proposals,
      reports: this.reports,
      attributes: this.attributes,
      currentReads: this.currentReads,
      mayStart: (incarnation) => this.gates.isOpen(incarnation) && this.heartLink.isGuarded,
      rejoin: (incarnation, context) => this.membership.rejoin(incarnation, context),
      deadlines: this.deadlines,
      assumed: () => this.interim.state,
      history: this.history,
      processors: start.processors ?? 1,
    };
    this.loss = new LossController(
      self,
      disk,
      (this.log.state.config?.options ?? defaultOptions).detectMaxMs,
      now,
    );
    this.pair = new PairController(prng, outages);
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
    const troubles = new Troubles(now);
    const errands = new Errands(this.work.executor, this.interim);
    this.errands = errands;
    this.gaps = new RunGaps(start, this);
    const releases = new OwnReleases(errands, around, this.interim);
    this.prober = new Prober({ ...around, errands, gaps: this.gaps, releases });
    this.all = [
      this.clock,
      start.isSharedWitness ? new SharedWitnessWork(this.proposals, this.reports) : this.work,
      this.interim,
      this.formerInterim,
      new InterimRequests(this.interim, this.switches, this.proposals),
      this.switches,
      ...(start.isSharedWitness
        ? []
        : [releases, this.prober, new OwnArming(errands, around, this.prober, releases)]),
      this.runs,
      failures,
      ...featureNodes.flatMap((feature) => feature.part?.(around) ?? []),
      this.connections,
      this.load,
      this.history,
      this.readiness,
      this.preparations,
      this.expected,
      this.manualStarts,
      new ShorterSelfStop(this.heartLink, this.gates, this.proposals),
      this.proposals,
      this.currentReads,
      this.loss,
      this.pair,
      new Recovery(this.interim, this.pair),
      this.fencing,
      this.sections,
      // A new leader first appends that it leads, and then the requests that have waited for it.
      this.leadership,
      this.witnessRole,
      this.distances,
      new CutLeader(),
      troubles,
      new BehindLeader(troubles),
      // A shared witness may not write marks, and leads only until a node can.
      ...(start.isSharedWitness
        ? []
        : [new BehindMarks(troubles), new Evictions(troubles, outages), new SilentMarks()]),
      this.batch,
      this.relay,
      this.source,
      this.requests,
      this.progress,
      this.heartLink,
      this.log,
      this.refusals,
      this.health,
    ];
    this.listening = [this.gates, this.deadlines, this.statements, ...this.all, this.membership];
    const answering = [this.clock, this.currentReads, this.requests, this.health, this.progress];
    this.acting = {
      whole: this.all,
      damaged: [...answering, this.log],
      // It has given up its membership, so its only work is to stop resources.
      differs: start.isSharedWitness ? answering : [...answering, this.work],
      removed: [...answering, this.work, this.interim],
    };
    this.work.obey(this.all);
    outages.listenTo(this.all);
  }
}
