import { isSameData } from '../../../src/base/same-data.ts';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { lastTerm } from '../../../src/features/postgresql/model/replicas/lineage.ts';
import {
  emptySet,
  type ReplicaSet,
} from '../../../src/features/postgresql/model/replicas/replica-set.ts';
import { instanceId, type NodeId, resourceId } from '../../../src/model/ids.ts';
import { reportsOf, unsettled } from '../checkers/recovery-checker.ts';
import { FileCluster, type FileShape } from '../file-cluster.ts';
import { CopyHost, SERVER } from './copy-host.ts';
import type { Replication } from './replication.ts';

/** The parts of the configuration file that tests change. */
export interface DatabaseFile {
  withoutReplica: 'continue' | 'wait';
  settings: Record<string, string>;
  maintenance: boolean;
  standby: readonly NodeId[];
  patience?: string;
  witness?: NodeId | undefined;
  /** A rule prefers this node for the primary. */
  preferred?: NodeId | undefined;
  /** The resource `app` runs beside the primary. */
  hasApp?: boolean;
}

/** A simulated cluster with one replicated database, `pg`. */
export class DatabaseCluster extends FileCluster<DatabaseFile> {
  readonly replication: Replication;
  /** The newest that any node has applied. */
  set: ReplicaSet = emptySet(resourceId(SERVER), 0);

  constructor({ file, ...shape }: FileShape<DatabaseFile> = {}) {
    const usual = { settings: {}, maintenance: false, standby: [] };
    super({ withoutReplica: 'continue', ...usual, ...file }, textOf, shape);
    this.replication = this.simulation.host(0).ports.of(CopyHost).replication;
    this.replication.tell = (text) => this.simulation.tell(text);
    this.replication.run();
  }

  /** Those of the present nodes. */
  get copies(): readonly CopyHost[] {
    return this.simulation.members
      .filter(({ id }) => id !== this.file.witness)
      .map(({ ports }) => ports.of(CopyHost));
  }

  get primary(): CopyHost | undefined {
    return this.copies.find((it) => it.isRunning && it.process?.loaded);
  }

  ownerOf(part: 'address' | 'readers'): CopyHost | undefined {
    return this.copies.find(({ index }) =>
      this.simulation.world.isActive(index, instanceId(`pg-${part}`)),
    );
  }

  /** Why the database is not whole; undefined: each copy streams and is a member, and nothing is left to do. */
  lack(): string | undefined {
    const { primary, copies, set, simulation } = this;
    if (primary === undefined) return 'no primary';
    for (const { id, process, goal } of copies) {
      const { state, trouble = '' } = set.copies[id] ?? {};
      if (state !== (id === primary.id ? 'primary' : 'streaming'))
        return `${id} is ${state} ${trouble}`;
      if (id !== primary.id && process?.link?.to !== primary.process)
        return `${id} does not stream`;
      if (!isSameData(goal?.settings, this.file.settings)) return `${id} has other settings`;
    }
    const all = copies.map(({ id }) => id);
    if (!isSameData([set.members, set.wanted], [all, all])) return `the members are ${set.members}`;
    if (this.ownerOf('address') !== primary) return 'the primary lacks its address';
    if ((this.ownerOf('readers') ?? primary) === primary) return 'no replica has the readers';
    return unsettled(simulation, reportsOf(simulation));
  }

  protected override see(state: ClusterState): void {
    const { simulation, set: before } = this;
    this.set = state.facts().replicaSets?.[0] ?? before;
    const { lineage, primary } = this.set;
    const isChosen = before.forced !== undefined || primary?.order === 0;
    if (isChosen && lastTerm(lineage) !== lastTerm(before.lineage))
      this.replication.ledger.forgivenBefore = lastTerm(lineage);
    if (before.members.length > 1 && this.set.members.length === 1 && !isChosen)
      this.replication.ledger.closeWindow();
    if (setText(before) !== setText(this.set)) simulation.tell(setText(this.set));
  }
}

function textOf(file: DatabaseFile, nodes: readonly NodeId[]): string {
  const { withoutReplica, settings, maintenance, standby, witness, preferred, hasApp } = file;
  const parameters = {
    address: '10.0.0.150/24',
    readers: '10.0.0.151/24',
    'without-replica': withoutReplica,
    settings,
  };
  return JSON.stringify({
    cluster: 'simulated',
    options: { maintenance },
    nodes: Object.fromEntries(
      nodes.map((it) => [
        it,
        it === witness ? { role: 'witness' } : { standby: standby.includes(it) },
      ]),
    ),
    resources: {
      pg: { agent: 'postgresql', with: parameters, patience: file.patience },
      ...(hasApp && { app: { agent: 'systemd:app' } }),
    },
    rules: [
      ...(hasApp ? [{ together: { dependent: 'app', with: 'promoted pg' } }] : []),
      ...nodes
        .filter((it) => it === preferred)
        .map((node) => ({ prefer: { resource: 'promoted pg', node, score: 5000 } })),
    ],
  });
}

function setText({
  version,
  lineage,
  primary,
  members,
  wanted,
  election,
  copies,
}: ReplicaSet): string {
  const terms = lineage.slice(-3).map((it) => `${it.term}@${it.start}${it.isForced ? '!' : ''}`);
  const seals = Object.entries(election?.seals ?? {}).map(
    ([node, it]) => `${node} ${it.term}@${it.position}`,
  );
  const states = Object.entries(copies).map(
    ([node, it]) => `${node} ${it.state}${it.counts ? '' : '?'}`,
  );
  return `set ${version}: ${primary?.node} ${terms}; members ${members}; ${election ? `seals ${seals}` : `wanted ${wanted}`}; ${states}`;
}
