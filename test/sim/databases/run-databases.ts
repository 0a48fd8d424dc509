import { Company } from '../company.ts';
import { drawPlan, type FaultPlan, Storm } from '../fault-plan.ts';
import { classified } from '../findings.ts';
import { followAdvice } from '../operator.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { RunOptions, RunResult } from '../run-seed.ts';
import { hostNames } from '../sample-cluster.ts';
import { DatabaseCluster } from './database-cluster.ts';
import { databaseKinds } from './database-faults.ts';
import { newData } from './server.ts';

const RECOVERY_MS = 120_000;
const ROUND_MS = 5000;

/** One seed of `--features databases`: a storm under a writer, after which the database must become whole. */
export function runDatabases(options: RunOptions): RunResult {
  const { seed, machines, trace, freeze } = options;
  const prng = forkPrng(seed, 'databases');
  const protection =
    options.protection ?? prng.pick(['none', 'none', 'none', 'watchdog', 'fencing'] as const);
  const plan = drawPlan(seed, { ...options, protection, damagesLogs: false, drawsLasting: false });
  const nodes = protection === 'pair' ? 2 : (options.nodes ?? prng.pick([3, 3, 3, 5]));
  const witness = nodes === 3 && (options.witness ?? prng.chance(0.3)) ? hostNames[2] : undefined;
  const cluster = new DatabaseCluster({
    seed,
    machines,
    trace,
    freeze,
    nodes,
    protection,
    driftMax: plan.driftMax,
    spares: protection === 'pair' ? 0 : 1,
    file: {
      witness,
      withoutReplica: prng.pick(['continue', 'wait'] as const),
      ...(prng.chance(0.6) && { patience: '0s' }),
    },
  });
  const { simulation, story } = cluster;
  const company = new Company(cluster, options);
  simulation.tell(`${nodes} nodes, protection ${protection}, ${JSON.stringify(cluster.file)}`);
  if (prng.chance(0.5)) prng.pick(cluster.copies).data = newData('shop', 30);
  simulation.powerOnAll();
  simulation.runFor(prng.pick([500, 6000, 6000]));
  company.beginWork();
  rage(cluster, plan);
  company.endWork();
  recover(cluster, company);
  const { queue, world } = simulation;
  const { failure } = company;
  return {
    seed,
    nodes,
    failure,
    profile: 'storm',
    features: ['databases', ...company.features],
    findings: failure ? [classified(failure)] : [],
    ...(failure && options.hasStory && { story: story.lines }),
    accepted: [...cluster.accepted],
    virtualMs: queue.now,
    hash: queue.hash,
    events: queue.fired,
    limits: world.judge.doubles.filter(({ kind }) => kind === 'limit').length,
    commands: cluster.log.last,
    acknowledged: cluster.replication.ledger.commits,
    takeovers: Math.max(0, cluster.set.lineage.length - 1),
    losses: 0,
    fencings: 0,
    ...company.counts,
    takeoverMs: [],
  };
}

function rage(cluster: DatabaseCluster, plan: FaultPlan): void {
  const { simulation } = cluster;
  const prng = forkPrng(simulation.seed, 'database storm');
  const kinds = databaseKinds(cluster).filter((_, at) => at === 0 || prng.chance(0.45));
  const storms = [
    new Storm(simulation, { ...plan, everyMs: plan.everyMs * prng.pick([1, 4, 20]) }),
    new Storm(
      simulation,
      { ...plan, kinds, everyMs: between(prng, 700, 3000), oneAtATime: false },
      'database faults',
    ),
  ];
  for (const storm of storms) storm.begin();
  simulation.runFor(between(prng, 30_000, 70_000));
  for (const storm of storms) storm.heal();
  for (const { ports } of simulation.hosts) ports.settle();
}

function recover(cluster: DatabaseCluster, company: Company): void {
  const { simulation, replication } = cluster;
  let lack: string | undefined;
  for (let ms = 0; ms < RECOVERY_MS; ms += ROUND_MS) {
    const { commits } = replication.ledger;
    const { version } = cluster.set;
    simulation.powerOnAll();
    cluster.configure({});
    if (!simulation.runFor(ROUND_MS)) return;
    lack = cluster.lack();
    if (replication.ledger.commits === commits) lack ??= 'no commits';
    if (cluster.set.version !== version) lack ??= 'the set keeps changing';
    if (lack === undefined || (ms > 0 && !chooseData(cluster))) return;
    company.endModes();
    followAdvice(simulation, 'resource-blocked');
    followAdvice(simulation, 'node-unsteady');
  }
  simulation.fail('liveness', 'database', `after all faults: ${lack}`);
}

/** A person is needed only if the data of the last primary is gone, and after a forced term. Returns whether any data is left. */
function chooseData(cluster: DatabaseCluster): boolean {
  const { copies, set, primary, replication } = cluster;
  for (const { id: node } of replication.ledger.forgivenBefore > 0 ? copies : [])
    if (set.copies[node]?.state === 'blocked')
      cluster.send('choose-data', { resource: 'pg', node, choice: 'replace' });
  const last = copies.find(({ id }) => id === set.primary?.node);
  if (primary !== undefined || set.primary === undefined || last?.data?.isProven) return true;
  const [best] = copies
    .filter((it) => it.look().position)
    .toSorted((a, b) => (b.data?.flushed ?? 0) - (a.data?.flushed ?? 0));
  if (best) cluster.send('choose-data', { resource: 'pg', node: best.id, choice: 'force' });
  return copies.some(({ data }) => data && data.flushed >= data.consistentAt);
}
