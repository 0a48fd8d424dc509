import { canonicalJson } from '../../../base/canonical-json.ts';
import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import { Currency } from '../../../core/node/work/currency.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { ARCHIVE_LEVEL } from '../../../model/levels.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { type ArchiveChange, changedArchive } from '../model/archive/archive.ts';
import { type Duty, dutyOf, restTask } from '../model/archive/duty.ts';
import { archiveHosts } from '../model/archive/holders.ts';
import { archiveAnswers, archiveCalls, type Survey } from '../model/archive/protocol.ts';
import { lastTerm } from '../model/replicas/lineage.ts';
import type { ReplicaSet } from '../model/replicas/replica-set.ts';

/** The time between two surveys, each of which may cause an entry in the log. */
const SURVEY_MS = 2000;
/** How long a new term waits for the reports of all present nodes. */
const REPORTS_MS = 15_000;

interface Archivist {
  /** Undefined while a survey is open. */
  dueAt: Instant | undefined;
  term: number;
  termSeenAt: Instant;
  /** The start time of a server that is known to keep nothing for an archive. */
  restsSince?: string | undefined;
}

/** This node's work for the WAL archive of each database. It runs beside the keepers, and rests during an election. */
export class Archivists implements NodePart {
  readonly #around: PartAround;
  readonly #currency: Currency;
  readonly #archivists = new Map<ResourceId, Archivist>();

  constructor(around: PartAround) {
    this.#around = around;
    this.#currency = new Currency(around.currentReads);
  }

  deadline(): Instant | undefined {
    return this.#archivists
      .values()
      .reduce<Instant | undefined>((first, it) => earliest(first, it.dueAt), undefined);
  }

  advance(context: NodeContext): void {
    const { state, self, now } = context;
    if (state.config?.databases === undefined && this.#archivists.size === 0) return;
    const { replicaSets = [], disarmed } = state.facts();
    const sets = replicaSets.filter(
      (it) => it.copies[self] && (it.archive ?? it.copies[self].server?.traits.archive_mode),
    );
    for (const resource of this.#archivists.keys())
      if (!sets.some((it) => it.resource === resource)) this.#archivists.delete(resource);
    for (const set of sets) {
      const { resource, election } = set;
      const own = this.#archivists.get(resource) ?? { dueAt: now, term: 0, termSeenAt: now };
      this.#archivists.set(resource, own);
      if (own.dueAt === undefined || now < own.dueAt) continue;
      const rests = own.restsSince !== undefined && own.restsSince === idleSince(set, context);
      const asks = !rests && !election && !disarmed && this.#currency.isReached(context);
      own.dueAt = asks ? undefined : addMs(now, SURVEY_MS);
      if (asks) context.emit(archiveCalls.call({ resource, archive: 'survey' }));
    }
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const answer = archiveAnswers.answerIn(input);
    const own = answer && this.#archivists.get(answer.resource);
    if (answer === undefined || own === undefined) return;
    const { resource, survey } = answer;
    own.dueAt = addMs(context.now, SURVEY_MS);
    const set = setIn(context.state, resource);
    if (set === undefined || survey === undefined || set.election !== undefined) return;
    const { change, task } = dutyIn(own, set, survey, context);
    own.restsSince = survey.server && task === restTask ? idleSince(set, context) : undefined;
    if (task !== undefined) context.emit(archiveCalls.call({ resource, archive: task }));
    this.#propose(resource, change, context);
  }

  #propose(resource: ResourceId, change: ArchiveChange | undefined, context: NodeContext): void {
    const { self: node, incarnation, wallMs: atMs, now } = context;
    const { proposals } = this.#around;
    const key = `replica-set ${resource} archive`;
    proposals.drop(key);
    if (change === undefined) return;
    const isSettled = (state: ClusterState): boolean => {
      const set = setIn(state, resource);
      const member = state.member(node);
      if (member?.presence !== 'joined' || member.incarnation !== incarnation) return true;
      if (set === undefined || state.level < ARCHIVE_LEVEL) return true;
      const next = changedArchive(set, node, change, atMs);
      return canonicalJson(next ?? {}) === canonicalJson(set.archive ?? {});
    };
    if (isSettled(context.state)) return;
    const command = { kind: 'replica-set', resource, node, incarnation, change, atMs } as const;
    proposals.add(key, command, isSettled, now);
  }
}

function dutyIn(own: Archivist, set: ReplicaSet, survey: Survey, context: NodeContext): Duty {
  const { state, self, now } = context;
  if (state.level < ARCHIVE_LEVEL) return { task: restTask };
  const term = lastTerm(set.lineage);
  if (own.term !== term) [own.term, own.termSeenAt] = [term, now];
  const hosts = archiveHosts({ config: state.config ?? { nodes: {} }, status: state.facts() });
  const isLate = msBetween(own.termSeenAt, now) > REPORTS_MS;
  return dutyOf({ set, self, hosts, isLate }, survey);
}

/** The start time of this node's server, if there is no archive to work for. */
function idleSince({ archive, copies }: ReplicaSet, context: NodeContext): string | undefined {
  const { startedAt, traits } = copies[context.self]?.server ?? {};
  const isOff = traits?.archive_mode === 'off' || context.state.level < ARCHIVE_LEVEL;
  return archive === undefined && isOff ? startedAt : undefined;
}

function setIn(state: ClusterState, resource: ResourceId): ReplicaSet | undefined {
  return state.facts().replicaSets?.find((it) => it.resource === resource);
}
