/* The start and the removal of an address on a host with very many devices, routes and sockets, beside an empty host. */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { instanceId } from '../../src/model/ids.ts';
import type { Operation } from '../../src/model/operation.ts';
import type { HeldAddress } from '../../src/runtime/gate/addresses.ts';
import { MacAddresses } from '../../src/runtime/gate/mac-addresses.ts';
import { Network } from '../../src/runtime/kernel/network.ts';
import { AddressAgent } from '../../src/runtime/resources/address-agent.ts';
import { TwoNetworks } from '../lab/runtime/network.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const DEVICES = 10_000;
const ROUTES = 200_000;
const SOCKETS = 100_000;
const SOCKETS_PER_PROCESS = 10_000;
/** The agent lists the routes once after its start, which is not what is measured. */
const SETTLE_MS = 5000;

const operation: Omit<Operation, 'action'> = {
  id: 1,
  instance: instanceId('ip'),
  agent: { kind: 'address' },
  meta: {},
  parameters: { ip: '10.99.0.50' },
  timeoutMs: 60_000,
  incarnation: 5,
  exclusive: true,
};
const held: HeldAddress = {
  instance: operation.instance,
  address: '10.99.0.50',
  prefix: 24,
  device: 'net0',
};

export async function largeHost(options: BenchOptions): Promise<void> {
  const networks = new TwoNetworks();
  const holders: ChildProcess[] = [];
  try {
    const empty = await trials(networks, options.runs);
    await fill(networks, holders);
    const large = await trials(networks, options.runs);
    for (const what of ['start', 'removal'] as const) {
      const title = (host: string) => ({
        name: 'large-host',
        metric: `${what} of an address: ${host}`,
        unit: 'ms',
      });
      const baseline = measurement(title('empty host'), empty[what]);
      options.report(baseline);
      options.report(
        measurement(title('large host'), large[what], { medianMost: 2 * baseline.median }),
      );
    }
  } finally {
    for (const holder of holders) holder.kill();
    networks.remove();
  }
}

async function fill(networks: TwoNetworks, holders: ChildProcess[]): Promise<void> {
  const lines = (count: number, line: (at: number) => string): string =>
    Array.from({ length: count }, (_, at) => `${line(at)}\n`).join('');
  const input =
    lines(DEVICES / 2, (at) => `link add va${at} type veth peer name vb${at}`) +
    lines(ROUTES, (at) => `route add 11.${at >> 16}.${(at >> 8) & 255}.${at & 255} via 10.99.0.2`);
  execFileSync('ip', ['-n', networks.left, '-batch', '-'], { input });
  const bind = `use IO::Socket; $| = 1;
    my @all = map { IO::Socket::INET->new(LocalAddr => "$ARGV[0]:$_", Listen => 1) or die $! } 1 .. ${SOCKETS_PER_PROCESS};
    print "ready"; <STDIN>`;
  while (holders.length < SOCKETS / SOCKETS_PER_PROCESS) {
    const perl = ['prlimit', `--nofile=${SOCKETS_PER_PROCESS + 10}`, 'perl', '-e', bind];
    const argv = ['netns', 'exec', networks.left, ...perl, `127.0.0.${holders.length + 2}`];
    const holder = spawn('ip', argv, { stdio: ['pipe', 'pipe', 'inherit'] });
    holders.push(holder);
    await once(holder.stdout, 'data', { signal: AbortSignal.timeout(60_000) });
  }
}

/** The start is the agent's whole operation. The removal is what the heart does at the end of a lease. */
async function trials(
  networks: TwoNetworks,
  runs: number,
): Promise<Record<'start' | 'removal', number[]>> {
  const namespace = networks.path(networks.left);
  const addresses = new MacAddresses(new Network(namespace));
  const heart = {
    setAddress: (it: HeldAddress) =>
      new Promise<string | undefined>((done) => addresses.set(it, done)),
    removeAddress: (it: HeldAddress) =>
      new Promise<string | undefined>((done) => addresses.remove(it, done)),
  };
  const agent = new AddressAgent({ node: 'left', heart, namespace, onGone() {}, onRestored() {} });
  const timed = async (work: () => Promise<string | undefined>): Promise<number> => {
    const begun = performance.now();
    const error = await work();
    if (error !== undefined) throw new Error(error);
    return performance.now() - begun;
  };
  const perform = async (action: Operation['action']): Promise<string | undefined> => {
    const { exitCode, reason } = await agent.perform({ ...operation, action });
    return exitCode === 0 ? undefined : `${action}: ${reason}`;
  };
  const times = { start: [] as number[], removal: [] as number[] };
  for (let run = -1; run < runs; run += 1) {
    const startMs = await timed(() => perform('start'));
    await timed(() => perform('stop'));
    await timed(() => heart.setAddress(held));
    const removalMs = await timed(() => heart.removeAddress(held));
    if (run < 0) await pause(SETTLE_MS);
    else [times.start[run], times.removal[run]] = [startMs, removalMs];
  }
  agent.close();
  addresses.close();
  return times;
}
