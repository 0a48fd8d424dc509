import type { ApiRequest, ApiResponse, StatusReport } from '../../../src/api/requests.ts';
import { type Instant, msBetween } from '../../../src/base/instant.ts';
import { NodeMachine } from '../../../src/core/node/node-machine.ts';
import { OwnRuns } from '../../../src/core/node/work/own-runs.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { type Bug, replaceMethod } from './bug.ts';

const common = { rule: 'truth', seedsMax: 20, screensEveryMs: 1000, services: false } as const;
const twoNodes = { ...common, nodes: 2, protection: 'none' } as const;
const allFeatures = {
  ...common,
  nodes: 3,
  witness: false,
  protection: 'none',
  profile: 'night',
  kinds: ['power-off'],
  screensEveryMs: 3000,
} as const;

/** Mistakes that harm no service, and make a screen say something false. */
export const screenBugs: readonly Bug[] = [
  {
    ...twoNodes,
    name: 'alone-shown-as-stopped',
    firstSeed: 2,
    what: 'a node that continues alone is shown as one that has stopped its resources',
    kinds: ['power-off'],
    methods: () => [changeStatus((status) => ({ ...status, own: undefined, interim: undefined }))],
  },
  {
    ...twoNodes,
    name: 'silent-shown-as-online',
    firstSeed: 2,
    what: 'a node without power is shown as online as long as the log has it as a member',
    kinds: ['power-off'],
    methods: () => [
      changeStatus((status) => ({
        ...status,
        peers: status.peers.map((peer) => ({ ...peer, heard: true })),
      })),
    ],
  },
  {
    ...twoNodes,
    name: 'old-facts-shown-as-new',
    what: 'the facts about another node are shown without their age',
    kinds: ['power-off'],
    methods: () => [
      changeStatus((status) => ({
        ...status,
        progress: (status.progress ?? []).map((item) => ({ ...item, ageMs: 0 })),
      })),
    ],
  },
  {
    ...common,
    name: 'own-resources-by-the-log',
    what: 'without a quorum a node shows the resources that the log has given it, although it has stopped them',
    nodes: 3,
    protection: 'none',
    kinds: ['isolated'],
    methods: () => [
      changeStatus((status) => {
        const instances = status.facts.instances.filter(({ node }) => node === status.self);
        return status.raft.quorate ? status : { ...status, own: { instances, orders: [] } };
      }),
    ],
  },
  {
    ...twoNodes,
    name: 'status-from-a-cache',
    what: 'the status is computed at most every ten seconds',
    kinds: ['power-off'],
    methods: () => [cacheAnswers('status', 10_000)],
  },
  {
    ...twoNodes,
    name: 'why-from-a-cache',
    firstSeed: 4,
    what: 'the reason of a placement is computed once for each resource',
    kinds: ['power-off'],
    methods: () => [cacheAnswers('why', Number.POSITIVE_INFINITY)],
  },
  {
    ...twoNodes,
    name: 'unknown-for-ever',
    what: 'the resources of other nodes remain unknown when the quorum is back',
    kinds: ['isolated'],
    methods: () => {
      const doubted = new Set<string>();
      return [
        changeStatus((status) => {
          if (status.interim !== undefined) doubted.add(status.self);
          const progress = (status.progress ?? []).map((item) => ({ ...item, ageMs: undefined }));
          return doubted.has(status.self) ? { ...status, progress } : status;
        }),
      ];
    },
  },
  {
    ...common,
    name: 'kept-shown-as-stopped',
    what: 'a resource that continues without a lease is shown as stopped on its own node',
    nodes: 3,
    witness: false,
    protection: 'lease',
    kinds: ['isolated', 'bad devices'],
    methods: () => [
      replaceMethod(OwnRuns, 'fromHeart', (fromHeart, [message, context]) =>
        fromHeart(
          message.kind === 'all-down' || message.kind === 'paused'
            ? { kind: 'all-down', incarnation: context.incarnation, retired: context.incarnation }
            : message,
          context,
        ),
      ),
    ],
  },
  {
    ...twoNodes,
    name: 'outage-forgotten',
    what: 'an outage during which there was no quorum leaves no trace in the history',
    kinds: ['power-off'],
    screensEveryMs: 60_000,
    methods: () => [
      changeEvents((events) =>
        events
          .filter(({ follows }) => follows === undefined)
          .map(({ what, ...event }) => {
            if (what.kind !== 'node-joined') return { ...event, what };
            const { unnoticed: _, ...joined } = what;
            return { ...event, what: joined };
          }),
      ),
    ],
  },
  {
    ...common,
    name: 'downtime-from-the-decision',
    firstSeed: 5,
    what: 'a downtime counts from the loss of its node, not from the last heartbeat',
    nodes: 3,
    protection: 'none',
    profile: 'loss',
    screensEveryMs: 60_000,
    methods: () => [
      changeEvents((events) =>
        events.map((event) =>
          event.what.kind === 'node-lost'
            ? { ...event, what: { ...event.what, silentMs: 0 } }
            : event,
        ),
      ),
    ],
  },
  {
    ...common,
    name: 'downtime-invented',
    firstSeed: 7,
    what: 'a downtime begins half a minute before its node was lost',
    nodes: 3,
    protection: 'none',
    kinds: ['power-off', 'isolated'],
    screensEveryMs: 60_000,
    methods: () => [
      changeEvents((events) =>
        events.map((event) =>
          event.what.kind === 'node-lost' && typeof event.what.silentMs === 'number'
            ? { ...event, what: { ...event.what, silentMs: event.what.silentMs + 30_000 } }
            : event,
        ),
      ),
    ],
  },
  {
    ...allFeatures,
    name: 'first-primary-for-ever',
    what: 'the copy that was promoted first is shown as promoted whenever it runs',
    methods: () => {
      let first: string | undefined;
      return [
        changeStatus((status) => {
          first ??= status.facts.instances.find(({ role }) => role === 'promoted')?.instance;
          const instances = status.facts.instances.map((item) =>
            item.instance === first && item.role === 'started'
              ? { ...item, role: 'promoted' as const }
              : item,
          );
          return { ...status, facts: { ...status.facts, instances } };
        }),
      ];
    },
  },
  {
    ...allFeatures,
    name: 'back-ends-always-up',
    what: 'a back end that its balancer has reported as down is shown as up',
    methods: () => [
      changeStatus((status) => {
        const farms = (status.farms ?? []).map((farm) => ({
          ...farm,
          balancers: farm.balancers.map(({ backEnds = [], ...balancer }) => ({
            ...balancer,
            backEnds: backEnds.map(({ address }) => ({ address, state: 'up' as const })),
          })),
        }));
        return { ...status, farms };
      }),
    ],
  },
];

function changeEvents(
  change: (events: readonly ClusterEvent[]) => readonly ClusterEvent[],
): () => void {
  return replaceMethod(NodeMachine, 'peek', (peek, [request, now]) => {
    const answer = peek(request, now);
    return answer?.kind === 'events' ? { ...answer, events: change(answer.events) } : answer;
  });
}

function changeStatus(change: (status: StatusReport) => StatusReport): () => void {
  return replaceMethod(NodeMachine, 'peek', (peek, [request, now]) => {
    const answer = peek(request, now);
    return answer?.kind === 'status' ? { ...answer, status: change(answer.status) } : answer;
  });
}

function cacheAnswers(kind: ApiRequest['kind'], forMs: number): () => void {
  const caches = new WeakMap<NodeMachine, Map<string, [Instant, ApiResponse | undefined]>>();
  return replaceMethod(NodeMachine, 'peek', (peek, [request, now], machine) => {
    if (request.kind !== kind) return peek(request, now);
    const cache = caches.get(machine) ?? new Map<string, [Instant, ApiResponse | undefined]>();
    caches.set(machine, cache);
    const key = JSON.stringify(request);
    const [at, known] = cache.get(key) ?? [];
    if (at !== undefined && msBetween(at, now) < forMs) return known;
    const answer = peek(request, now);
    cache.set(key, [now, answer]);
    return answer;
  });
}
