import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { agentUnit, TestCluster } from '../e2e/cluster.ts';
import { builtPrograms } from '../e2e/programs.ts';
import { serviceUnit } from '../e2e/service-unit.ts';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { type Flood, type Protocol, protocols } from './flood/protocols.ts';
import { measurement, type Target } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const CONNECTIONS = 10_000;
/** Attempts of the visitor until a service must have started. */
const PATIENCE = 600;
/** Addresses of machines that are no nodes. */
const flooder = '10.77.0.200';
const visitor = '10.77.0.201';
const config = `cluster: lab
services: { ldap: { at: [10.77.0.66:389], check: { tcp: false } } }
discovery: { listen: [net0] }
coordination: { listen: [net0], remote-writes: true, tls: {}, admin-port: 8080 }
`;
const floods: readonly Flood[] = ['silent', 'unfinished', 'passwords'];

/** What 10 000 connections from one address cost the other clients of each port, and the process behind it. */
export async function flood(options: BenchOptions): Promise<void> {
  const cluster = await TestCluster.up({ name: 'flood', config });
  try {
    const [node, other] = cluster.lab.hosts as [Host, Host];
    for (const address of [flooder, visitor]) {
      await other.execOrThrow(['ip', 'address', 'add', `${address}/24`, 'dev', 'net0']);
    }
    const units = [await serviceUnit('discovery'), await serviceUnit('coordination')];
    for (const host of cluster.lab.hosts) for (const unit of units) await host.startUnit(unit);
    const argv = [nodePath, join(await builtPrograms(), 'cli.js'), 'metrics', '--listen=:9617'];
    await node.startUnit({ ...(await agentUnit()), name: 'exporter', argv });
    for (const [name, protocol] of Object.entries(protocols)) {
      for (const kind of floods) {
        const title = `${name}, ${kind}`;
        if (kind === 'passwords' && protocol.passwords === undefined) continue;
        if (options.only.length > 0 && !options.only.some((part) => title.includes(part))) continue;
        const figures = await floodPort({ node, other, name, protocol, kind });
        const report = (
          metric: string,
          unit: string,
          all: readonly number[],
          target: Target,
        ): void =>
          options.report(
            measurement({ name: 'flood', metric: `${title}: ${metric}`, unit }, all, target),
          );
        report('errors of another client', '', [figures.errors], { maxMost: 0 });
        report('its answers are later by', 'ms', figures.laterMs, { medianMost: 50 });
        report('more memory', 'MiB', [figures.moreMib], { maxMost: 64 });
      }
    }
  } finally {
    await cluster.down();
  }
}

interface Attempt {
  readonly node: Host;
  readonly other: Host;
  readonly name: string;
  readonly protocol: Protocol;
  readonly kind: Flood;
}

async function floodPort({ node, other, name, protocol, kind }: Attempt) {
  const program = (file: string): string => join(import.meta.dirname, file);
  const answers: number[] = [];
  const { child } = other.spawn([
    nodePath,
    program('flood/visitor.ts'),
    name,
    node.address(),
    visitor,
  ]);
  if (child.stdout === null) throw new Error('the visitor has no output');
  createInterface(child.stdout).on('line', (line) => answers.push(Number(line)));
  try {
    while (answers.length < 10 || answers.slice(-10).some(Number.isNaN)) {
      if (answers.length > PATIENCE) throw new Error(`${name} does not answer`);
      await pause(100);
    }
    const usualMs =
      answers
        .splice(0)
        .slice(-10)
        .toSorted((a, b) => a - b)[5] ?? 0;
    const pid = (await node.execOrThrow(['pgrep', '-n', '-f', protocol.process])).trim();
    // This sets the peak of its memory to the present size.
    await node.execOrThrow(['sh', '-c', `echo 5 > /proc/${pid}/clear_refs`]);
    const peakMib = async (): Promise<number> =>
      Number(/VmHWM:\s+(\d+)/.exec(await node.execOrThrow(['cat', `/proc/${pid}/status`]))?.[1]) /
      1024;
    const before = await peakMib();
    const argv = [
      nodePath,
      program('flood/flooder.ts'),
      name,
      kind,
      node.address(),
      flooder,
      `${CONNECTIONS}`,
    ];
    const unlimited = ['sh', '-c', 'ulimit -n "$(ulimit -Hn)"; exec "$@"', 'sh', ...argv];
    await other.execOrThrow(unlimited, { timeoutMs: 300_000 });
    return {
      errors: answers.filter(Number.isNaN).length,
      laterMs: answers.filter(Number.isFinite).map((ms) => ms - usualMs),
      moreMib: (await peakMib()) - before,
    };
  } finally {
    child.stdin?.end();
  }
}
