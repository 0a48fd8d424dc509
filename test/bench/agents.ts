import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../src/api/requests.ts';
import { sortedTexts } from '../../src/base/order.ts';
import { knownAgents } from '../../src/model/agents/known-agents.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { agentBatches, type CataloguedAgent } from '../machines/agent-catalogue.ts';
import { whileCutOff } from '../machines/cut-off.ts';
import {
  config,
  holdfast,
  MachineCluster,
  TestPackages,
  until,
} from '../machines/machine-cluster.ts';
import { ServiceWatch } from '../machines/service-watch.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const page = join(projectRoot, 'docs/reference/tested.md');
const begin = '<!-- service agents -->';
const end = '<!-- end -->';
/** The watch looks every 10 ms, and a busy machine lets it wait. */
const marginMs = 300;
/** How long the host is watched after the self-stop time, while it is still cut off. */
const watchedMs = 2_000;
const startMs = 90_000;
const prefix = 'ocf:heartbeat:';

const stopped = 'stopped within the self-stop time';
/** What became of these was seen in other tests. */
const seenIn: Readonly<Record<string, string>> = {
  podman: '`test/machines/containers.test.ts`',
  VirtualDomain: '`test/e2e/services/virtual-machine.test.ts`',
};
const outlasts = 'needs fencing: its processes outlast the self-stop time';

interface Trial {
  readonly agent: string;
  /** What became of its service; undefined if it did not start. */
  readonly outcome?: string;
  /** Why it did not start, or when the last sign of it was seen. */
  readonly detail: string;
}

/** Starts agents on one host with these Debian packages and cuts that host off. */
async function tryAgents(
  agents: readonly CataloguedAgent[],
  packages: readonly string[],
  deb: string,
): Promise<readonly Trial[]> {
  const cluster = await MachineCluster.up('agent-table', deb, { packages });
  const watch = new ServiceWatch(cluster.lab, agents);
  try {
    const owner = await cluster.activeHost();
    const files = agents.flatMap((one) => Object.entries(one.files ?? {}));
    for (const host of cluster.lab.hosts) {
      for (const [path, text] of files) await host.writeFile(path, text);
    }
    await owner.writeFile('/srv/agents.yaml', batchConfig(agents, owner));
    await holdfast(owner, 'apply', '--yes', '-f', '/srv/agents.yaml');
    const failures = await startFailures(owner, agents);
    const started = agents.filter(
      (one) => !failures.has(one.agent) && watch.hosts(one).includes(owner.name),
    );
    const failed = agents
      .filter((one) => !started.includes(one))
      .map(({ agent }) => ({ agent, detail: failures.get(agent) ?? 'no process was seen' }));
    return [...failed, ...(await cutOffTrials(cluster, owner, watch, started))];
  } finally {
    await watch.stop();
    await cluster.down();
  }
}

/** All is read before the network heals, because the host may start the services again afterwards. */
function cutOffTrials(
  cluster: MachineCluster,
  owner: Host,
  watch: ServiceWatch,
  agents: readonly CataloguedAgent[],
): Promise<readonly Trial[]> {
  const { pid } = owner;
  return whileCutOff(cluster, owner, async ({ orderedMs, atMs, takeoverMs }) => {
    const latestMs = takeoverMs + marginMs;
    await pause(Math.max(0, atMs + latestMs + watchedMs - performance.now()));
    const trials = agents.map((one) => {
      const isThere = watch.hosts(one).includes(owner.name);
      // From the order, because a busy machine reports the cut late: a service must not seem to have stopped sooner.
      const lastMs = (watch.lastSeenMs(one, owner.name) ?? orderedMs) - orderedMs;
      return {
        agent: one.agent,
        outcome: isThere || lastMs > latestMs ? outlasts : stopped,
        detail: `last seen ${Math.round(lastMs)} ms after the cut; takeover after ${takeoverMs} ms`,
      };
    });
    // A reset ends every process, so it says nothing about the agents.
    if (owner.pid !== pid) throw new Error(`${owner.name} had to reset itself`);
    return trials;
  });
}

/** All agents on one host, as far as it can start them. */
function batchConfig(agents: readonly CataloguedAgent[], owner: Host): string {
  const resources = agents.map(
    ({ agent, parameters = '' }) =>
      `  ${nameOf(agent)}: { agent: "${prefix}${agent}", with: { ${parameters} }, restarts: 0, data: disposable }\n`,
  );
  const names = agents.map(({ agent }) => nameOf(agent)).join(', ');
  const text = config.replace('resources:', 'options: { loss-limit: 0 }\nresources:');
  return text.replace(
    'groups:',
    `${resources.join('')}tags: { tried: [${names}] }
rules:
  - prefer: { resource: tried, node: ${owner.name} }
  - prefer: { resource: site, node: ${owner.name} }
groups:`,
  );
}

function nameOf(agent: string): string {
  return `try-${agent.toLowerCase()}`;
}

/** Waits until each agent has started on a host or has failed there; gives the reasons of failures, by agent. */
async function startFailures(
  owner: Host,
  agents: readonly CataloguedAgent[],
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  await until(
    'each agent has started or failed',
    async () => {
      const { status } = JSON.parse(await holdfast(owner, 'status', '--json')) as {
        readonly status: StatusReport;
      };
      const { failures, instances } = status.facts;
      for (const { agent } of agents) {
        const failure = failures.find((one) => one.instance === nameOf(agent));
        if (failure !== undefined) found.set(agent, failure.reason);
      }
      const isStarted = ({ agent }: CataloguedAgent): boolean =>
        instances.some(({ instance, role }) => instance === nameOf(agent) && role === 'started');
      return agents.every((one) => found.has(one.agent) || isStarted(one));
    },
    startMs,
  ).catch(() => {});
  return found;
}

/** One row for each outcome: first those that were seen, then what the model knows for the warnings of `apply`. */
function tableOf(trials: readonly Trial[]): string {
  const seen = trials.flatMap(({ agent, outcome }) =>
    outcome === undefined ? [] : [{ agent, outcome }],
  );
  const known = knownAgents
    .filter(({ name }) => name.startsWith(prefix))
    .flatMap(({ name, beyondLease }) =>
      beyondLease === undefined ? [] : [{ agent: name.slice(prefix.length), why: beyondLease.why }],
    )
    .map(({ agent, why }) => ({
      agent,
      outcome: `needs fencing: ${why} (${seenIn[agent] ?? 'not tried'})`,
    }));
  const rows = [...Map.groupBy([...seen, ...known], ({ outcome }) => outcome)].map(
    ([outcome, all]) => `| ${sortedTexts(all.map(({ agent }) => agent)).join(', ')} | ${outcome} |`,
  );
  return ['| agents | when their node is cut off |', '|---|---|', ...rows].join('\n');
}

function writeTable(table: string): void {
  const text = readFileSync(page, 'utf8');
  const [before, rest] = text.split(`${begin}\n`);
  const after = rest?.slice(rest.indexOf(end));
  if (after === undefined) throw new Error(`${page} has no line ${begin}`);
  writeFileSync(page, `${before}${begin}\n\n${table}\n\n${after}`);
}

/**
 * Cuts off a node that runs the service agents of Debian's resource-agents, looks at its processes and sockets, and writes
 * into docs/reference/tested.md what became of them. With `--only` it tries those agents and leaves the page as it is.
 */
export async function agents({ only, report, progress }: BenchOptions): Promise<void> {
  const isWanted = ({ agent }: CataloguedAgent): boolean =>
    only.length === 0 || only.includes(agent);
  const packages = new TestPackages();
  const trials: Trial[] = [];
  try {
    const { deb } = await packages.current();
    for (const batch of agentBatches) {
      const wanted = batch.filter(isWanted);
      if (wanted.length === 0) continue;
      const names = batch.flatMap((one) => one.packages ?? []);
      const found = await tryAgents(wanted, names, deb);
      for (const { agent, outcome = 'did not start', detail } of found) {
        progress(`${agent}: ${outcome} (${detail})`);
      }
      trials.push(...found);
    }
  } finally {
    packages.remove();
  }
  if (only.length === 0) writeTable(tableOf(trials));
  const count = trials.filter(({ outcome }) => outcome === stopped).length;
  const title = { name: 'agents', metric: 'stopped when their node was cut off', unit: '' };
  report(measurement(title, [count], { least: trials.length }));
}
