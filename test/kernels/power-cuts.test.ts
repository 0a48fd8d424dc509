import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { attributesOf, storeAttribute, waitingFor } from '../../src/client/stored-attribute.ts';
import type { Host } from '../lab/host.ts';
import { KernelCluster, slowOptions } from './kernel-cluster.ts';

const unsynced = '/var/unsynced';
/** Of each kind, before the power is cut. */
const writesMin = 5;

let cluster: KernelCluster;

/** One kind of change that is made again and again, each time with the next number. */
interface Change {
  readonly name: string;
  write(host: Host, number: number): Promise<unknown>;
  /** The number that the host has now. */
  read(host: Host): Promise<number>;
}

const attribute: Change = {
  name: 'attribute',
  write: async (host, number) => {
    const change = { node: undefined, name: 'count', value: `n${number}`, scope: 'kept' } as const;
    const waiting = waitingFor(10_000 * cluster.lab.slow);
    expect(await storeAttribute(change, attributesOf(cluster.client(host)), waiting)).toBe(true);
  },
  read: async (host) =>
    Number(/\bn(\d+)/.exec(await cluster.holdfast(host, 'attribute', 'list'))?.[1]),
};

const configuration: Change = {
  name: 'configuration',
  write: (host, number) => {
    const job = `{ agent: process, with: { command: sleep ${number} }, stopped: true }`;
    return cluster.apply(
      `cluster: kernels\noptions:\n${slowOptions}resources:\n  job: ${job}\n`,
      host,
    );
  },
  read: async (host) =>
    Number(/sleep (\d+)/.exec((await cluster.client(host).config()).source ?? '')?.[1]),
};

/** The control: it shows that the cut does lose data. */
const line: Change = {
  name: 'unsynced line',
  write: (host, number) => host.execOrThrow(['sh', '-c', `echo ${number} >>${unsynced}`]),
  read: async (host) => {
    const { stdout } = await host.exec(['cat', unsynced]);
    return Number(stdout.match(/\d+/g)?.at(-1) ?? 0);
  },
};

/** Makes changes until one fails. */
class Writer {
  readonly change: Change;
  readonly ended: Promise<unknown>;
  /** The highest number that was confirmed. */
  confirmed: number;

  constructor(change: Change, host: Host, after: number) {
    this.change = change;
    this.confirmed = after;
    this.ended = this.#write(host).catch((error: unknown) => error);
  }

  async #write(host: Host): Promise<never> {
    for (; ; this.confirmed++) await this.change.write(host, this.confirmed + 1);
  }
}

describe('a power cut of a single node during writes', () => {
  beforeAll(async () => {
    cluster = await KernelCluster.up({ name: `kernels-${process.pid % 10_000}`, hosts: 1 });
  });
  afterAll(() => cluster?.down());

  // The second cut hits files that were recovered from the first.
  it.each([1000, 2000])('loses unsynced data, and no confirmed change (from %i)', async (base) => {
    const host = cluster.running;
    const control = new Writer(line, host, base);
    const synced = [attribute, configuration].map((change) => new Writer(change, host, base));
    const writers = [control, ...synced];
    const isBusy = (): boolean => writers.every(({ confirmed }) => confirmed >= base + writesMin);
    const ends = writers.map(({ ended }) => ended);
    expect(await Promise.race([...ends, cluster.until('all write', isBusy)])).toBeUndefined();
    await host.powerOff();
    await Promise.all(ends);
    await host.powerOn();
    await cluster.until(
      'it is up to date',
      async () => (await cluster.client().config()).isCurrent,
    );
    for (const { change, confirmed } of synced) {
      // The write that was under way may have been made.
      expect([confirmed, confirmed + 1], change.name).toContain(await change.read(host));
    }
    expect(await line.read(host)).toBeLessThan(control.confirmed);
  });
});
