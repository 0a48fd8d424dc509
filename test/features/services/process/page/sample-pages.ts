import type { NodeLinks, StatusReport } from '../../../../../src/api/requests.ts';
import type { ServiceInstance } from '../../../../../src/features/services/model/catalog.ts';
import type { CatalogView } from '../../../../../src/features/services/process/catalog-view.ts';
import type { ClusterView } from '../../../../../src/features/services/process/page/cluster-view.ts';
import type { ClusterEvent, Happening } from '../../../../../src/model/event.ts';
import { instanceId, nodeId } from '../../../../../src/model/ids.ts';
import {
  calm,
  failedResource,
  linksOfAll,
  maintenance,
  noQuorum,
  oneNodeLost,
  wallMs,
} from '../../../../cli/support/status-fixture.ts';

export interface SamplePage {
  readonly view: ClusterView;
  readonly catalog: CatalogView;
}

const hourMs = 3_600_000;

/** An evening: the site has moved from charlie to alpha to bravo, and alpha was away. */
function history(
  end: readonly (readonly [agoMs: number, what: Happening])[],
): readonly ClusterEvent[] {
  const started = (node: string, instance: string, agoMs: number, decision: number) =>
    [
      [
        agoMs,
        {
          kind: 'ordered',
          decision,
          order: decision,
          action: 'start',
          instance: instanceId(instance),
          node: nodeId(node),
          reason: { rule: 'should-run', resource: instanceId(instance) },
        },
      ],
      [
        agoMs - 230,
        {
          kind: 'done',
          order: decision,
          action: 'start',
          outcome: 'started',
          durationMs: 212,
          instance: instanceId(instance),
          node: nodeId(node),
        },
      ],
    ] as unknown as readonly (readonly [number, Happening])[];
  const lost = { kind: 'node-lost', node: nodeId('alpha'), incarnation: 9 } as const;
  const back = { kind: 'node-joined', node: nodeId('alpha'), incarnation: 11 } as const;
  const moments: readonly (readonly [number, Happening])[] = [
    [30 * hourMs, { kind: 'cluster-created', name: 'demo', node: nodeId('alpha') }],
    ...started('alpha', 'ip', 29 * hourMs, 1),
    ...started('alpha', 'web', 29 * hourMs - 300, 2),
    ...started('charlie', 'backup', 29 * hourMs - 300, 3),
    [5 * hourMs, lost],
    ...started('bravo', 'ip', 5 * hourMs - 600, 4),
    ...started('bravo', 'web', 5 * hourMs - 900, 5),
    [4 * hourMs, back],
    ...end,
  ];
  return moments.map(([agoMs, what], i) => ({
    number: i + 1,
    index: 10 * (i + 1),
    atMs: wallMs - agoMs,
    what,
  }));
}

export function instance(
  service: string,
  node: string | undefined,
  over: Partial<ServiceInstance> = {},
): ServiceInstance {
  const number = ['alpha', 'bravo', 'charlie'].indexOf(node ?? '') + 1;
  return {
    service,
    id: `${service}-${number}`,
    node: node === undefined ? undefined : nodeId(node),
    address: `10.0.0.${number}`,
    port: 8080,
    tags: [],
    meta: {},
    weights: { passing: 1, warning: 1 },
    status: 'passing',
    checks: [],
    source: 'cluster',
    createdAt: 7,
    ...over,
  };
}

export function catalogView(instances: readonly ServiceInstance[], ageMs = 0): CatalogView {
  const catalog = {
    clusterId: '6f1d4f9e-0000-4000-8000-000000000000',
    cluster: 'demo',
    version: 40,
    nodes: [],
    instances,
  };
  return { catalog, ageMs, indexOf: () => 1, index: 1, onChange: () => () => {} };
}

export function sample(
  status: StatusReport,
  over: Partial<ClusterView> = {},
  instances: readonly ServiceInstance[] = [],
  events: readonly ClusterEvent[] = history([]),
): SamplePage {
  const links: readonly NodeLinks[] = linksOfAll(status);
  const view = { answer: { status, links, events }, ageMs: 20, failure: undefined, ...over };
  return { view, catalog: catalogView(instances) };
}

const shop = ['alpha', 'bravo', 'charlie'].map((node) => instance('shop', node));
const failing = instance('shop', 'charlie', {
  status: 'critical',
  checks: [
    { id: 'http', name: 'http', status: 'critical', output: 'HTTP status 503 instead of 200' },
  ],
});
const outside = instance('mail', undefined, { address: '192.0.2.25', port: 25, source: 'address' });

/** Text of strangers, wherever one can put it. */
const evil = `"><script>alert(1)</script><img src=x onerror=alert(1)>\u{202e}\u{1b}[2J${'w'.repeat(120)}`;

function hostile(): SamplePage {
  const status = failedResource();
  const { facts } = status;
  const instances = facts.instances.map((item) =>
    item.failed === undefined ? item : { ...item, failed: { ...item.failed, reason: evil } },
  );
  const named = { ...status, cluster: evil, facts: { ...facts, instances } };
  const service = instance(evil, 'alpha', {
    status: 'warning',
    address: evil,
    checks: [{ id: evil, name: evil, status: 'warning', output: evil }],
  });
  const event: Happening = { kind: 'configured', version: 13, by: evil, text: evil };
  return sample(named, { failure: evil }, [service], history([[1000, event]]));
}

/** Two balancers; one back end works for neither. */
function withFarm(): SamplePage {
  const backEnds = ['10.0.1.1:80', '10.0.1.2:80'].map(
    (address, i) => ({ address, state: i === 0 ? 'up' : 'down', reason: 'refused' }) as const,
  );
  const balancers = ['alpha', 'bravo'].map((node) => ({
    farm: 'shop',
    node: nodeId(node),
    sinceMs: wallMs,
    backEnds,
  }));
  const addresses = [{ address: '10.77.0.100', resource: 'ip' }];
  const status = calm({ farms: [{ name: 'shop', addresses, named: [], balancers }] });
  const copies = balancers.map(({ node }, number) => ({
    instance: instanceId(`shop-balancer:${number}`),
    node,
    role: 'started' as const,
    assignment: 1,
    failed: undefined,
    blocked: undefined,
    sinceMs: wallMs,
  }));
  const instances = [...status.facts.instances, ...copies];
  return sample({ ...status, facts: { ...status.facts, instances } });
}

const lostNow: Happening = { kind: 'node-lost', node: nodeId('bravo'), incarnation: 12 };

export const samplePages: Readonly<Record<string, SamplePage>> = {
  calm: sample(calm(), {}, [...shop, outside]),
  'node-lost': sample(
    oneNodeLost(),
    {},
    [...shop.slice(0, 2), failing],
    history([[3000, lostNow]]),
  ),
  'no-quorum': sample(noQuorum(), {}, shop),
  'failed-resource': sample(failedResource()),
  farm: withFarm(),
  maintenance: sample(maintenance()),
  'old-data': sample(calm(), { ageMs: 95_000, failure: 'the agent does not run' }),
  'no-data': {
    view: { answer: undefined, ageMs: 0, failure: 'the agent does not run' },
    catalog: { ...catalogView([]), catalog: undefined },
  },
  hostile: hostile(),
};
