import type { CauseKind } from '../../../src/model/cause-order.ts';
import { addRule } from '../../../src/model/config-file/edits/edit-config.ts';
import { editText, removeAt, setAt } from '../../../src/model/config-file/edits/edit-text.ts';
import { type InstanceId, instanceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import type { Undo } from '../faults.ts';
import { goodAgents } from '../operation-script.ts';
import type { Cluster } from '../support/cluster.ts';
import type { Operator } from './operator.ts';

export const web: InstanceId = instanceId('web');
const home = 1;

/** The operator's host stays, and with it what is asked there. */
export const desk = 0;

/** Something that keeps `web` from running. */
export interface Cause {
  readonly name: string;
  readonly kind: CauseKind;
  /** Part of the sentence that names it. */
  readonly text: RegExp;
  /** Causes that share one of these cannot be there at the same time. */
  readonly excludes?: readonly string[];
  /** Causes that share this end with the same command. */
  readonly endsWith?: string;
  /** When it is brought about, among others: later ones would keep earlier ones from happening. */
  readonly stage: number;
  readonly inject: (cluster: Cluster, operator: Operator) => unknown;
  /** What a person mends before the command can help. */
  readonly repair?: (cluster: Cluster) => void;
  /** What a person does whom the command has shown what is wrong. */
  readonly hands?: (cluster: Cluster, operator: Operator) => unknown;
  /** Exit code of its command; 0 where nothing is said. */
  readonly exitCode?: number;
}

function everyHost(
  cluster: Cluster,
  broken: (operation: Operation) => boolean,
  code: number,
): void {
  const end = { exitCode: code, reason: code === 5 ? 'web is not installed' : 'port 80 is in use' };
  for (const host of cluster.simulation.hosts) {
    host.quality = {
      ...goodAgents,
      broken: (operation) => (operation.instance === web && broken(operation) ? end : undefined),
    };
  }
}

function heal(cluster: Cluster): void {
  for (const host of cluster.simulation.hosts) host.quality = goodAgents;
}

/** It dies, wherever it runs. */
function kill(cluster: Cluster): void {
  for (const host of cluster.ownersOf(web)) cluster.simulation.world.kill(host, web, true);
}

const nodes = ['alpha', 'bravo', 'charlie'];

/** Sets values in the text of the configuration; undefined takes one away. */
function set(operator: Operator, values: readonly (readonly [path: string, value: unknown])[]) {
  return operator.edit((text) =>
    editText(text, (document) => {
      for (const [path, value] of values) {
        if (value === undefined) removeAt(document, path.split('/'));
        else setAt(document, path.split('/'), value);
      }
    }),
  );
}

/** As an agent that watches the disk does it, on every node that is there. */
async function tellHealth(
  cluster: Cluster,
  operator: Operator,
  value: string | undefined,
): Promise<void> {
  for (const { node, presence } of cluster.status(desk)?.facts.members ?? []) {
    if (presence === 'joined') await operator.tell(node, '#health-disk', value);
  }
}

const eachNode = (key: string, value: unknown): readonly (readonly [string, unknown])[] =>
  nodes.map((node) => [`nodes/${node}/${key}`, value]);

async function onEveryNode(operator: Operator, line: string): Promise<void> {
  for (const name of nodes) await operator.type(`${line} ${name}`);
}

/** Until the operator's host follows a leader that has nothing left to do. */
function untilCalm(cluster: Cluster): void {
  const isCalm = (): boolean => {
    const status = cluster.status(desk);
    return status?.raft.quorate === true && status.settled && status.lease.standing;
  };
  cluster.run(500);
  cluster.simulation.waitFor(12_000, isCalm, 100);
}

/** What mends the network of a cluster whose operator is cut off. */
const healers: WeakMap<Cluster, Undo> = new WeakMap();

/** Each cause of the fixed order, at least once. */
export const causes: readonly Cause[] = [
  {
    name: 'no quorum',
    // What agents told of a node ends with its incarnation.
    excludes: ['alpha remains the same'],
    kind: 'quorum',
    text: /no majority of the voters confirms/,
    stage: 9,
    inject: (cluster) => {
      healers.set(cluster, cluster.faults.isolate(desk));
      cluster.run(4000);
    },
    hands: (cluster) => {
      healers.get(cluster)?.();
      untilCalm(cluster);
    },
    exitCode: 106,
  },
  {
    name: 'a lost node that is not proven off',
    excludes: ['bravo is there'],
    kind: 'fencing',
    text: /bravo is lost and may still be running web/,
    stage: 1,
    inject: (cluster) => {
      cluster.host(home).powerOff();
      cluster.run(4000);
    },
    hands: (_cluster, operator) => operator.type('holdfast fence confirm bravo --typed bravo'),
  },
  {
    name: 'maintenance of the cluster',
    kind: 'mode',
    text: /the cluster is in maintenance/,
    stage: 7,
    inject: async (cluster, operator) => {
      await operator.type('holdfast maintenance on');
      kill(cluster);
    },
  },
  {
    name: 'standby of every node',
    endsWith: 'node online',
    kind: 'mode',
    text: /on standby/,
    stage: 4,
    inject: (_cluster, operator) => onEveryNode(operator, 'holdfast node standby'),
  },
  {
    name: 'maintenance of every node',
    endsWith: 'node online',
    kind: 'mode',
    text: /(alpha|bravo|charlie) (is|are) in maintenance/,
    stage: 6,
    inject: async (cluster, operator) => {
      await onEveryNode(operator, 'holdfast node maintenance');
      kill(cluster);
    },
  },
  {
    name: 'a resource that is not managed',
    kind: 'intent',
    text: /web is not managed by the cluster/,
    stage: 6,
    inject: async (cluster, operator) => {
      await operator.type('holdfast resource unmanage web');
      kill(cluster);
    },
  },
  {
    name: 'maintenance of the resource',
    kind: 'intent',
    text: /web is in maintenance/,
    stage: 6,
    inject: async (cluster, operator) => {
      await operator.type('holdfast resource maintenance web');
      kill(cluster);
    },
  },
  {
    name: 'a resource that was stopped',
    kind: 'intent',
    text: /web is set to stopped/,
    stage: 5,
    inject: async (_cluster, operator) => {
      await operator.type('holdfast resource stop web');
    },
  },
  {
    name: 'bans on every node',
    kind: 'ban',
    text: /rule ban-\w+ forbids/,
    stage: 4,
    inject: (_cluster, operator) =>
      operator.edit((text) =>
        nodes.reduce(
          (all, node) => addRule(all, { never: { id: `ban-${node}`, resource: 'web', node } }),
          text,
        ),
      ),
  },
  {
    name: 'too many failures everywhere',
    excludes: ['it runs'],
    kind: 'failure',
    text: /web failed 2 times on .* \((start|exit): .*\)/,
    stage: 2,
    inject: (cluster) => {
      everyHost(cluster, ({ action }) => action === 'start', 1);
      kill(cluster);
      untilCalm(cluster);
    },
    repair: heal,
  },
  {
    name: 'a stop that failed',
    excludes: ['bravo is there', 'it runs'],
    kind: 'failure',
    text: /web could not be stopped on bravo/,
    stage: 2,
    inject: async (cluster, operator) => {
      // Else the node would be fenced for it.
      await set(operator, [['resources/web/stop/on-fail', 'block']]);
      everyHost(cluster, ({ action }) => action === 'stop' || action === 'kill', 1);
      await operator.type('holdfast resource restart web');
      cluster.run(6000);
    },
    repair: heal,
  },
  {
    name: 'an order after something that is stopped',
    endsWith: 'resource start db',
    kind: 'dependency',
    text: /rule first-db starts db before web/,
    stage: 3,
    inject: async (_cluster, operator) => {
      const rule = { order: { id: 'first-db', first: 'db', then: 'web' } };
      await operator.edit((text) => addRule(text, rule));
      await operator.type('holdfast resource stop db');
    },
  },
  {
    name: 'a place beside something that is stopped',
    endsWith: 'resource start db',
    kind: 'dependency',
    text: /web must be with db/,
    stage: 3,
    inject: async (_cluster, operator) => {
      const rule = { together: { id: 'near', dependent: 'web', with: 'db' } };
      await operator.edit((text) => addRule(text, rule));
      await operator.type('holdfast resource stop db');
    },
  },
  {
    name: 'a ticket that was never granted',
    kind: 'mode',
    text: /web needs ticket berlin, which was never granted/,
    stage: 4,
    inject: (_cluster, operator) =>
      operator.edit((text) => addRule(text, { ticket: { name: 'berlin', resource: 'web' } })),
  },
  {
    name: 'bad health of every node',
    excludes: ['alpha remains the same'],
    kind: 'mode',
    text: /the health of .* is red \(#health-disk\)/,
    stage: 4,
    inject: async (cluster, operator) => {
      await set(operator, [['options/health', { strategy: 'migrate-on-red' }]]);
      await tellHealth(cluster, operator, 'red');
    },
    hands: (cluster, operator) => tellHealth(cluster, operator, undefined),
  },
  {
    name: 'a stop of everything',
    kind: 'intent',
    text: /all resources are set to stopped/,
    stage: 5,
    inject: (_cluster, operator) => set(operator, [['options/stop-all', true]]),
    hands: (_cluster, operator) => set(operator, [['options/stop-all', undefined]]),
  },
  {
    name: 'a condition that holds nowhere',
    kind: 'ban',
    text: /rule fast-disk forbids/,
    stage: 4,
    inject: (_cluster, operator) =>
      operator.edit((text) =>
        addRule(text, { only: { id: 'fast-disk', resource: 'web', when: 'disk = ssd' } }),
      ),
    hands: (_cluster, operator) => set(operator, eachNode('attributes', { disk: 'ssd' })),
  },
  {
    name: 'too little capacity everywhere',
    // Capacity is counted on nodes that it may have: where an agent is missing it is not.
    excludes: ['its place is weighed'],
    kind: 'capacity',
    text: /web needs 8 memory, but only 4 are free on/,
    stage: 4,
    inject: (_cluster, operator) =>
      set(operator, [
        ['options/placement', 'utilization'],
        ['resources/web/uses', { memory: 8 }],
        ...eachNode('capacity', { memory: 4 }),
      ]),
    hands: (_cluster, operator) => set(operator, eachNode('capacity', { memory: 16 })),
  },
  {
    name: 'an agent that is missing everywhere',
    excludes: ['it runs', 'its place is weighed'],
    kind: 'agent',
    text: /web cannot run on .*not installed/,
    stage: 2,
    inject: (cluster) => {
      everyHost(cluster, ({ action }) => action === 'start', 5);
      kill(cluster);
      cluster.run(4000);
    },
    repair: heal,
  },
];
