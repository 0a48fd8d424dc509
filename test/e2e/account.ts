import { readFileSync } from 'node:fs';
import type { ApiResponse } from '../../src/api/requests.ts';
import { eventText } from '../../src/model/event-text.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { statusScreen } from '../../src/screen/status-screen.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';

const eventsMax = 12;
const logLinesMax = 5;
const patienceMs = 3000;
const width = 140;

/**
 * What there is to say of a lab when a test failed, for whoever cannot make it fail again: how busy the machine is,
 * the cluster's status and newest events by one node that answers, and what each agent said last. Never throws.
 */
export async function accountOf(lab: Lab): Promise<string> {
  const on = lab.hosts.filter((host) => host.state === 'on');
  const answers = await Promise.all(on.map((host) => clusterLines(host, patienceMs * lab.slow)));
  const lines = [
    `lab ${lab.name}: ${lab.hosts.map(({ name, state }) => `${name} ${state}`).join(', ')}`,
    machineLine(),
    ...(answers.find((said) => said.length > 0) ?? []),
  ];
  for (const host of lab.hosts) {
    const said = (await logOf(lab, host)).trimEnd().split('\n').slice(-logLinesMax);
    lines.push(...said.filter((line) => line !== '').map((line) => `${host.name}: ${line}`));
  }
  return lines.join('\n');
}

async function logOf(lab: Lab, host: Host): Promise<string> {
  if (lab.plan.kernels === undefined) return host.unitLog('holdfast');
  const journal = ['journalctl', '--unit=holdfast', `--lines=${logLinesMax}`, '--output=cat'];
  const said = await host
    .exec(journal, { timeoutMs: patienceMs * lab.slow })
    .catch(() => undefined);
  return `${host.kernel.console()}${said?.stdout ?? ''}`;
}

function machineLine(): string {
  const [one, five, fifteen] = words('/proc/loadavg').split(' ');
  const memory = /MemAvailable:\s+(\d+)/.exec(words('/proc/meminfo'))?.[1] ?? '0';
  const load = `load average ${one} ${five} ${fifteen}`;
  return `the machine: ${load}, ${Math.round(Number(memory) / 1024)} MB of memory to be had`;
}

function words(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return ''; // A sandbox may hide it.
  }
}

async function clusterLines(host: Host, timeoutMs: number): Promise<readonly string[]> {
  const status = await ask(host, '/v1/status', timeoutMs);
  if (status?.kind !== 'status') return [];
  const history = await ask(host, '/v1/events?after=0&limit=1000', timeoutMs);
  const events = history?.kind === 'events' ? history.events.slice(-eventsMax) : [];
  return [
    ...statusScreen(status.status, { width, paint: plainPaint }).split('\n'),
    ...status.status.facts.orders.map((order) => `under way: ${JSON.stringify(order)}`),
    ...events.map((event) => `${new Date(event.atMs).toISOString().slice(11)} ${eventText(event)}`),
  ];
}

async function ask(host: Host, path: string, timeoutMs: number): Promise<ApiResponse | undefined> {
  const socket = '/run/holdfast/agent.sock';
  const argv = ['curl', '-s', '--unix-socket', socket, `http://agent${path}`];
  try {
    const { stdout } = await host.exec(argv, { timeoutMs });
    return JSON.parse(stdout) as ApiResponse;
  } catch {
    return undefined;
  }
}
