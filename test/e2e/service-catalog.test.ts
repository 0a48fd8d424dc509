import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Catalog, ServiceInstance } from '../../src/features/services/model/catalog.ts';
import type { Host } from '../lab/host.ts';
import { TestCluster, webConfig } from './cluster.ts';

const WAIT_MS = 5000;

interface Seen {
  readonly catalog: Catalog;
  /** Wall clock, which all hosts share. */
  readonly atMs: number;
}

/** A client on one host that waits for each change of the catalog, as the discovery process does. */
class Watcher {
  readonly #host: Host;
  readonly #seen: Seen[] = [];
  #isOver = false;

  constructor(host: Host) {
    this.#host = host;
    void this.#follow();
  }

  end(): void {
    this.#isOver = true;
  }

  /** The first catalog since then that satisfies a condition. */
  async first(sinceMs: number, holds: (catalog: Catalog) => boolean): Promise<Seen> {
    let found: Seen | undefined;
    const look = (): Seen | undefined => {
      found = this.#seen.find(({ atMs, catalog }) => atMs >= sinceMs && holds(catalog));
      return found;
    };
    await expect.poll(look, { interval: 5, timeout: 30_000 }).toBeDefined();
    if (found === undefined) throw new Error('it was not seen');
    return found;
  }

  async #follow(): Promise<void> {
    let after = '';
    while (!this.#isOver) {
      const answer = await cluster.get(`/v1/catalog?wait=${WAIT_MS}${after}`, this.#host);
      if (answer?.kind !== 'catalog' || answer.catalog === undefined) continue;
      this.#seen.push({ catalog: answer.catalog, atMs: Date.now() });
      after = `&after=${answer.catalog.version}`;
    }
  }
}

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `reg-${process.pid % 100_000}`,
    config: `${webConfig('default')}services:\n  web: { of: site, port: 80 }\n`,
  });
});
afterAll(async () => {
  await cluster?.down();
});

function serving({ instances }: Catalog): readonly ServiceInstance[] {
  return instances.filter(({ service, status }) => service === 'web' && status !== 'critical');
}

/** A client on a host other than this one. */
function watcherBeside(host: Host): Watcher {
  const other = cluster.running.find(({ name }) => name !== host.name);
  if (other === undefined) throw new Error('there is no other host');
  return new Watcher(other);
}

describe('clients on other hosts', () => {
  it('learn that a service has died, and that it is back', async () => {
    const active = await cluster.activeHost();
    const watcher = watcherBeside(active);
    await watcher.first(0, (catalog) => serving(catalog).length === 1);
    const kill = 'my @all = split " ", `pgrep nginx`; printf "%d", 1000 * time; kill "KILL", @all';
    const text = await active.execOrThrow(['perl', '-MTime::HiRes=time', '-e', kill]);
    const diedMs = Number(text);
    const gone = await watcher.first(diedMs, (catalog) => serving(catalog).length === 0);
    await watcher.first(gone.atMs, (catalog) => serving(catalog).length === 1);
    await cluster.post('/v1/cleanup', {});
    await cluster.untilCalm();
    watcher.end();
  });

  it('no longer get an instance when it is stopped for a planned move', async () => {
    const active = await cluster.activeHost();
    const watcher = watcherBeside(active);
    await watcher.first(0, (catalog) => serving(catalog).length === 1);
    const after = await cluster.lastEvent();
    const sinceMs = Date.now();
    await cluster.post('/v1/resources/site/move', {});
    const gone = await watcher.first(sinceMs, (catalog) => serving(catalog).length === 0);
    const { atMs, what } = await cluster.untilEvent(
      (event) => event.what.kind === 'done' && event.what.action === 'stop',
      after,
    );
    if (what.kind !== 'done') throw new Error('it was not stopped');
    expect(what.instance).toBe('web');
    expect(gone.atMs).toBeLessThanOrEqual(atMs - what.durationMs);
    const back = await watcher.first(gone.atMs, (catalog) => serving(catalog).length === 1);
    expect(serving(back.catalog)[0]?.node).not.toBe(active.name);
    watcher.end();
    await cluster.untilCalm();
  });

  it('no longer get the instances of a host without power', async () => {
    const active = await cluster.activeHost();
    const watcher = watcherBeside(active);
    await watcher.first(0, (catalog) => serving(catalog).length === 1);
    const offMs = Date.now();
    await active.powerOff();
    await watcher.first(offMs, (catalog) =>
      serving(catalog).every(({ node }) => node !== active.name),
    );
    watcher.end();
    await active.powerOn();
    await cluster.untilCalm();
  });

  it('get no older list from an agent that has just started', async () => {
    const [host] = cluster.running;
    if (host === undefined) throw new Error('there is no host');
    const before = await cluster.get('/v1/catalog', host);
    await host.execOrThrow(['pkill', '-KILL', '-f', 'agent.js']);
    const versions: number[] = [];
    const look = async (): Promise<boolean> => {
      const answer = await cluster.get('/v1/catalog', host);
      if (answer?.kind !== 'catalog' || answer.catalog === undefined) return false;
      versions.push(answer.catalog.version);
      return serving(answer.catalog).length === 1;
    };
    await expect.poll(look, { interval: 5, timeout: 30_000 }).toBe(true);
    const version = before?.kind === 'catalog' ? before.catalog?.version : undefined;
    expect(Math.min(...versions)).toBeGreaterThanOrEqual(version ?? Number.POSITIVE_INFINITY);
    expect(versions).toHaveLength(1);
  });
});
