import { floatingIp, type TestCluster } from '../../e2e/cluster.ts';
import type { Host } from '../../lab/host.ts';
import { webConfiguration } from '../../lab/web.ts';

export const roundMs = 20_000;
const stepMaxMs = 60_000;

/** Something that happens to a cluster again and again. */
export interface Activity {
  readonly name: string;
  /** How often it happens in a day of a busy cluster in production. */
  readonly usualPerDay: number;
  readonly everyRounds: number;
  /** Throws if it fails. */
  readonly run: (cluster: TestCluster, host: Host, round: number) => Promise<unknown>;
}

/** Each round has a resource, a service and a task with new names, so that anything kept by name accumulates. */
export function configOf(round: number): string {
  return `cluster: lab
options: { loss-limit: 0, detect: { min: 4s, max: 8s } }
coordination: {}
discovery: {}
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web:
    agent: process
    with: { command: "nginx -g 'daemon off;' -c ${webConfiguration}" }
    health: http
    failure-window: 1min
  victim: { agent: process, with: { command: "sleep 864001" }, restarts: unlimited, failure-window: 15s }
  job-${round}: { agent: process, with: { command: "sleep 864000" } }
groups:
  site: { members: [ip, web] }
services:
  api-${round}: { of: web, port: 80 }
tasks:
  report: { run: date }
  broken: { run: "false" }
  timed-${round}: { run: date, schedule: 10s }
alerts:
  log: { syslog: daemon }
`;
}

export const activities: readonly Activity[] = [
  {
    name: 'changes',
    usualPerDay: 24,
    everyRounds: 1,
    run: (cluster, host, round) => cluster.configure(configOf(round), host),
  },
  { name: 'moves', usualPerDay: 24, everyRounds: 1, run: move },
  { name: 'task runs', usualPerDay: 24, everyRounds: 1, run: runTask },
  { name: 'crashes of a service', usualPerDay: 24, everyRounds: 1, run: crash },
  { name: 'registrations and keys', usualPerDay: 24, everyRounds: 1, run: register },
  { name: 'losses of a node', usualPerDay: 1, everyRounds: 16, run: cutOff },
];

async function move(cluster: TestCluster, host: Host): Promise<void> {
  const { name } = await cluster.activeHost('web');
  const names = cluster.hosts.map((other) => other.name);
  const to = names[(names.indexOf(name) + 1) % names.length];
  await request(cluster, host, '/v1/resources/site/move', { to });
  await cluster.untilCalm(stepMaxMs);
}

async function runTask(cluster: TestCluster, host: Host, round: number): Promise<void> {
  const task = round % 4 === 0 ? 'broken' : 'report';
  await request(cluster, host, '/v1/sections/tasks/run', { task });
}

async function crash(cluster: TestCluster): Promise<void> {
  const host = await cluster.activeHost('victim');
  const pid = await host.execOrThrow(['pgrep', '-xf', 'sleep 864001']);
  await host.execOrThrow(['kill', '-KILL', pid.trim()]);
}

async function register(_cluster: TestCluster, host: Host, round: number): Promise<void> {
  const name = `client-${round}`;
  const service = JSON.stringify({ Name: name, Port: 80, Check: { TTL: '30s' } });
  const calls = [
    ['PUT', 'agent/service/register', '-d', service],
    ['PUT', `agent/check/pass/service:${name}`],
    ['GET', `health/service/${name}`],
    ['PUT', `agent/service/deregister/${name}`],
    ['PUT', `kv/${name}`, '-d', 'value'],
    ['GET', `kv/${name}`],
    ['DELETE', `kv/${name}`],
  ].flatMap(([method = '', path, ...body]) => [
    ...['--next', '-fsS', '--noproxy', '*', '-m', '10', '-X', method, ...body],
    `http://127.0.0.1:8500/v1/${path}`,
  ]);
  await host.execOrThrow(['curl', '--fail-early', ...calls.slice(1)]);
}

/** Not a power-off, which would give the host new processes. */
async function cutOff(cluster: TestCluster, host: Host): Promise<void> {
  const others = cluster.hosts.map(({ name }) => name).filter((name) => name !== host.name);
  await cluster.lab.partition([[host.name], others]);
  try {
    await cluster.until(
      `${host.name} is down`,
      ({ facts }) => facts.members.some((it) => it.node === host.name && it.presence === 'down'),
      { host: cluster.host(others[0] ?? ''), timeoutMs: stepMaxMs },
    );
  } finally {
    await cluster.lab.heal();
  }
  await cluster.untilCalm(stepMaxMs);
}

async function request(
  cluster: TestCluster,
  host: Host,
  path: string,
  body: object,
): Promise<void> {
  const answer = await cluster.post(path, body, host);
  if (answer?.kind !== 'done') throw new Error(JSON.stringify(answer ?? 'no answer'));
}
