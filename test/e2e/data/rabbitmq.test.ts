import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { projectRoot } from '../../lab/project.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import { exampleConfig, exampleHosts, installFile } from '../services/example.ts';
import { type DataClient, DataTrial } from './data-trial.ts';
import { hostRunning } from './host-running.ts';

const address = '10.77.0.130';
const user = 'shop';
const password = 'sesame';
const patience = { timeout: 240_000, interval: 1000 };

let cluster: TestCluster;
let trial: DataTrial;
const consumed = new Set<string>();

/** orders.py of the example, outside the cluster. */
class Orders implements DataClient {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  readonly #lines: Interface;
  readonly #printed: Set<string>;
  #complaint = '';

  constructor(verb: 'publish' | 'consume', broker: string, printed = new Set<string>()) {
    const program = ['/usr/bin/python3', join(projectRoot, 'examples/rabbitmq/orders.py'), verb];
    const { argv, env } = cluster.lab.outsideCommand('client', program, 'orders');
    const [file = '', ...args] = argv;
    const url = `amqp://${user}:${password}@${broker}`;
    this.#child = spawn(file, args, { env: { ...env, AMQP_URL: url } });
    this.#child.stdin.on('error', () => {});
    this.#child.stderr.on('data', (data) => {
      this.#complaint = String(data);
    });
    this.#printed = printed;
    this.#lines = createInterface({ input: this.#child.stdout });
    this.#lines.on('line', (line) => printed.add(line));
    this.#closed = once(this.#child, 'close');
  }

  async write(entry: string): Promise<undefined> {
    this.#child.stdin.write(`${entry}\n`);
    await this.untilPrinted(entry, 10_000);
  }

  async untilPrinted(line: string, timeoutMs: number): Promise<void> {
    const signal = AbortSignal.timeout(timeoutMs);
    try {
      while (!this.#printed.has(line)) await once(this.#lines, 'line', { signal });
    } catch (error) {
      throw new Error(`orders.py has not printed ${line}: ${this.#complaint}`, { cause: error });
    }
  }

  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }
}

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `rabbit-${process.pid % 100_000}`,
    hosts: exampleHosts,
    // The README applies the example when all nodes are members. All hosts have the cookie of this machine.
    config: 'cluster: messages\n',
    prepare: async (host) => {
      for (const file of ['rabbitmq.conf', 'rabbitmq-env.conf', 'broker-works.sh']) {
        await installFile(host, 'rabbitmq', file, `/etc/rabbitmq/${file}`);
      }
    },
  });
  await cluster.configure(exampleConfig('rabbitmq'));
  await cluster.untilCalm(patience.timeout);
  const first = await hostRunning(cluster, 'ip');
  await rabbitmqctl(first, 'await_online_nodes', '3');
  await rabbitmqctl(first, 'add_user', user, password);
  await rabbitmqctl(first, 'set_permissions', user, '.*', '.*', '.*');
  // A client of a broker that is cut off must get no confirmation, so there is one for each broker too.
  const brokers = [address, ...cluster.hosts.map((host) => host.address())];
  trial = new DataTrial(cluster, {
    clients: brokers.map((broker) => new Orders('publish', broker)),
    serving: (except) => hostRunning(cluster, 'ip', except),
    rejoin,
    read,
  });
});
afterAll(async () => {
  await trial?.stop();
  await cluster?.down();
});

function rabbitmqctl(host: Host, ...words: readonly string[]): Promise<string> {
  return host.execOrThrow(['/usr/sbin/rabbitmqctl', ...words], { timeoutMs: patience.timeout });
}

/** Waits until the broker of a host is the leader of the queue. It must have all messages for that. */
async function lead(host: Host): Promise<void> {
  const member = `{'%2F_orders', node()}`;
  const steps = `ra:transfer_leadership(${member}, ${member}),
    {ok, Members, Leader} = ra:members(${member}), {length(Members), element(2, Leader)}.`;
  await expect
    .poll(() => rabbitmqctl(host, 'eval', steps), patience)
    .toBe(`{3,rabbit@${host.name}}\n`);
}

async function rejoin(host: Host): Promise<void> {
  await cluster.untilCalm(patience.timeout);
  await lead(host);
  // The queue would also work among brokers that no longer share their users and exchanges.
  const view = '{length(rabbit_nodes:all_running()), rabbit_node_monitor:partitions()}.';
  await expect.poll(() => rabbitmqctl(host, 'eval', view), patience).toBe('{3,[]}\n');
}

/** Consumes all messages up to a new one. */
async function read(): Promise<readonly string[]> {
  const last = `end-${consumed.size}`;
  const publisher = new Orders('publish', address);
  const consumer = new Orders('consume', address, consumed);
  try {
    await Promise.all([publisher.write(last), consumer.untilPrinted(last, patience.timeout)]);
  } finally {
    await Promise.all([publisher.close(), consumer.close()]);
  }
  return [...consumed];
}

/** The fault hits the host that has the address and leads the queue. */
async function expectNothingLost(fault: () => Promise<unknown>): Promise<void> {
  await trial.untilWrites();
  await lead(await hostRunning(cluster, 'ip'));
  await fault();
  expect(await trial.lost()).toEqual([]);
}

describe('examples/rabbitmq keeps all confirmed messages', () => {
  it('in a planned move', async () => {
    await expectNothingLost(() => trial.plannedMove());
  });

  it('when a node loses its power', async () => {
    await expectNothingLost(() => trial.powerOff());
  });

  it('when a node is cut off from the others', async () => {
    await expectNothingLost(() => trial.partition());
  });

  it('when only a broker is cut off, and its node is not', async () => {
    const nft = (host: Host, input: string): Promise<string> =>
      host.execOrThrow(['nft', '-f', '-'], { input });
    const cut = `table inet brokers {
      chain in { type filter hook input priority 0; tcp dport 25672 iif != lo drop; tcp sport 25672 iif != lo drop; }
    }`;
    await expectNothingLost(() =>
      trial.takeover(
        (host) => nft(host, cut),
        (host) => nft(host, 'delete table inet brokers'),
      ),
    );
  });

  it('when all brokers stop and start', async () => {
    await expectNothingLost(async () => {
      // The address stops first, because --wait fails while it has no node.
      for (const step of [
        'stop ip --wait=3min',
        'stop brokers --wait=3min',
        'start brokers --wait=3min',
        'start ip',
      ]) {
        const words = ['resource', ...step.split(' ')];
        await holdfast(cluster.host('alpha'), words, { timeoutMs: patience.timeout });
      }
      await trial.untilWrites();
    });
  });
});
