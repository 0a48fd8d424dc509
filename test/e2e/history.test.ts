/** The downtime that `timeline` shows afterwards, against what a client outside has seen. It needs a calm machine. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Downtime } from '../../src/timeline/timeline.ts';
import { placeSite, powerOn, untilSteady } from '../bench/bench-cluster.ts';
import type { Host } from '../lab/host.ts';
import { gapAfter } from '../lab/observation.ts';
import type { ObserverHandle } from '../lab/observer-handle.ts';
import { projectRoot } from '../lab/project.ts';
import { floatingIp, TestCluster, webConfig } from './cluster.ts';

const TOLERANCE_MS = 200;

let cluster: TestCluster;

async function holdfast(host: Host, ...argv: readonly string[]): Promise<string> {
  return await host.execOrThrow([`${projectRoot}/bin/holdfast`, ...argv]);
}

async function downtimesOn(host: Host): Promise<readonly Downtime[]> {
  return JSON.parse(await holdfast(host, 'timeline', 'site', '--json')).downtimes;
}

/** Harms the host that runs the site. Returns that host, the client's longest gap, and the number of earlier downtimes. */
async function outage(
  isOnLeader: boolean,
  harm: (active: Host, client: ObserverHandle) => Promise<void>,
): Promise<{ active: Host; seenMs: number; before: number }> {
  await untilSteady(cluster);
  await placeSite(cluster, isOnLeader);
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  const before = (await downtimesOn(active)).length;
  const client = await cluster.lab.observe({ address: floatingIp, gapFloorMs: 1 });
  await client.waitForAnswer();
  await client.mark('fault');
  await harm(active, client);
  const seenMs = gapAfter(await client.stop(), 'fault')?.durationMs ?? Number.NaN;
  return { active, seenMs, before };
}

async function powerOff(active: Host, client: ObserverHandle): Promise<void> {
  await active.powerOff();
  await client.waitForAnswer({ notFrom: active.name });
}

async function killWebServer(active: Host, client: ObserverHandle): Promise<void> {
  const since = await cluster.lastEvent();
  await active.execOrThrow(['pkill', '-KILL', 'nginx']);
  await cluster.untilEvent(({ what }) => what.kind === 'done' && what.action === 'start', since);
  await client.waitForAnswer();
}

/** Asks when all nodes are back, and have reported what they know. */
async function expectInTheMorning({
  active,
  seenMs,
  before,
}: Awaited<ReturnType<typeof outage>>): Promise<void> {
  if (!cluster.running.includes(active)) await powerOn(active);
  await untilSteady(cluster);
  const news = (await downtimesOn(active)).slice(before);
  const shownMs = news.map(({ fromMs, untilMs = Number.NaN }) => untilMs - fromMs);
  const shown = await holdfast(active, 'timeline', 'site');
  const figures = `the client saw ${Math.round(seenMs)} ms, timeline shows ${shownMs.join(' + ')} ms`;
  process.stdout.write(`${expect.getState().currentTestName}: ${figures}\n`);
  expect(shownMs, shown).toHaveLength(1);
  expect(Math.abs((shownMs[0] ?? 0) - seenMs), `${figures}\n${shown}`).toBeLessThan(TOLERANCE_MS);
}

describe('the downtime of three nodes', () => {
  beforeAll(async () => {
    cluster = await TestCluster.up({ name: 'history-3', config: webConfig('default') });
  });
  afterAll(() => cluster?.down());

  it('is what a client saw after a killed process', async () => {
    await expectInTheMorning(await outage(true, killWebServer));
  });

  it('is what a client saw after a power failure', async () => {
    await expectInTheMorning(await outage(true, powerOff));
  });
});

describe('the downtime of two nodes without a witness', () => {
  beforeAll(async () => {
    const config = webConfig('default').replace('[ip, web] }', '[ip, web], overlap: allowed }');
    cluster = await TestCluster.up({ name: 'history-2', hosts: 2, config });
  });
  afterAll(() => cluster?.down());

  it('is what a client saw after a power failure of the only voter', async () => {
    const night = await outage(true, powerOff);
    const other = cluster.running[0] ?? expect.fail('no host runs');
    const loss = `${other.name} has lost contact with ${night.active.name}`;
    await cluster.until('it says so', ({ interim }) => interim?.resources.length === 2);
    expect(await holdfast(other, 'events')).toMatch(new RegExp(`${loss}.*known only here`));
    expect(await holdfast(other, 'timeline', 'web')).toMatch(
      new RegExp(`${other.name} .* until now`),
    );
    await expectInTheMorning(night);
    expect(await holdfast(night.active, 'events')).toContain(loss);
  });

  it('is what a client saw after a power failure of the other node', async () => {
    await expectInTheMorning(await outage(false, powerOff));
  });
});
