import { Company } from '../company.ts';
import { drawPlan, type FaultPlan, Storm } from '../fault-plan.ts';
import { classified } from '../findings.ts';
import { followAdvice } from '../operator.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { RunOptions, RunResult } from '../run-seed.ts';
import { hostNames } from '../sample-cluster.ts';
import { MAIL, MYSQL, VolumeCluster, WWW } from './volume-cluster.ts';
import { volumeKinds } from './volume-faults.ts';

const RECOVERY_MS = 150_000;
const ROUND_MS = 3000;

/** One seed of `--features volumes`: a storm under writers, after which each volume must have two current copies. */
export function runVolumes(options: RunOptions): RunResult {
  const { seed, machines, trace, freeze } = options;
  const prng = forkPrng(seed, 'volumes');
  const protection =
    options.protection ??
    prng.pick(['none', 'none', 'none', 'none', 'watchdog', 'fencing', 'pair'] as const);
  const wishes = { protection, kinds: undefined, damagesLogs: false, drawsLasting: false };
  const plan = drawPlan(seed, { ...options, ...wishes });
  const nodes = protection === 'pair' ? 2 : (options.nodes ?? prng.pick([3, 3, 3, 4]));
  const witness = nodes === 3 && (options.witness ?? prng.chance(0.4)) ? hostNames[2] : undefined;
  const cluster = new VolumeCluster({
    seed,
    machines,
    trace,
    freeze,
    nodes,
    protection,
    driftMax: plan.driftMax,
    file: {
      witness,
      site: { replicate: { paths: [MYSQL, WWW] }, ...(prng.chance(0.6) && { patience: '0s' }) },
      ...(prng.chance(0.3) && { mail: { replicate: [MAIL] } }),
    },
  });
  const { simulation, story } = cluster;
  const company = new Company(cluster, options, (host) => cluster.mountsOn(host));
  simulation.tell(`${nodes} nodes, protection ${protection}, ${JSON.stringify(cluster.file)}`);
  simulation.powerOnAll();
  simulation.runFor(prng.pick([1000, 9000, 9000, 9000]));
  company.beginWork();
  rage(cluster, plan, options.kinds);
  company.endWork();
  recover(cluster, company);
  const { queue, world } = simulation;
  const { failure } = company;
  return {
    seed,
    nodes,
    failure,
    profile: 'storm',
    features: ['volumes', ...company.features],
    findings: failure ? [classified(failure)] : [],
    ...(failure && options.hasStory && { story: story.lines }),
    accepted: [...cluster.accepted],
    virtualMs: queue.now,
    hash: queue.hash,
    events: queue.fired,
    limits: world.judge.doubles.filter(({ kind }) => kind === 'limit').length,
    commands: cluster.log.last,
    acknowledged: cluster.site.ledger.writes,
    takeovers: 0,
    losses: 0,
    fencings: 0,
    ...company.counts,
    takeoverMs: [],
  };
}

/** `names`: only these faults of volumes, and no others. */
function rage(cluster: VolumeCluster, plan: FaultPlan, names: readonly string[] | undefined): void {
  const { simulation } = cluster;
  const prng = forkPrng(simulation.seed, 'volume storm');
  const kinds = volumeKinds(cluster).filter(
    ({ name }) => names?.includes(name) ?? prng.chance(0.35),
  );
  const everyMs = plan.everyMs * prng.pick([1, 4, 20]);
  const storms = [
    new Storm(simulation, { ...plan, everyMs, ...(names && { kinds: [] }) }),
    new Storm(
      simulation,
      { ...plan, kinds, everyMs: between(prng, 1500, 8000), oneAtATime: false },
      'volume faults',
    ),
  ];
  for (const storm of storms) storm.begin();
  simulation.runFor(between(prng, 25_000, 60_000));
  for (const storm of storms) storm.heal();
  for (const { ports } of simulation.hosts) ports.settle();
}

/** The operator only cleans up after failed stops and lost nodes, and gives no command for a volume. */
function recover(cluster: VolumeCluster, company: Company): void {
  const { simulation, site } = cluster;
  let lack: string | undefined;
  for (let ms = 0; ms < RECOVERY_MS; ms += ROUND_MS) {
    const { writes } = site.ledger;
    simulation.powerOnAll();
    cluster.configure({});
    if (!simulation.runFor(ROUND_MS)) return;
    lack = cluster.lack() ?? (site.ledger.writes === writes ? 'no writes' : undefined);
    if (lack === undefined) {
      simulation.queue.after(0, () => cluster.checkData());
      return void simulation.runFor(1);
    }
    company.endModes();
    followAdvice(simulation, 'resource-blocked');
    followAdvice(simulation, 'node-unsteady');
  }
  simulation.fail('liveness', 'volume', `after all faults: ${lack}`);
}
