import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { ClusterEvent } from '../../src/model/event.ts';
import type { Host } from '../lab/host.ts';
import type { ObserverReport } from '../lab/observation.ts';
import type { ObserverHandle } from '../lab/observer-handle.ts';
import { PowerController, type PowerMode } from '../lab/power-controller.ts';
import { floatingIp, TestCluster, webConfig } from './cluster.ts';

const hosts = ['alpha', 'beta', 'gamma'];

let cluster: TestCluster;
let power: PowerController;
let observer: ObserverHandle;
let since = 0;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `fence-${process.pid % 100_000}`,
    config: webConfig('default', { takeover: 'fencing', hosts }),
    prepare: PowerController.install,
    outside: async (lab) => {
      power = await PowerController.start(lab);
    },
  });
});
afterAll(async () => {
  await power?.stop();
  await cluster?.down();
});
beforeEach(async () => {
  await cluster.untilCalm();
  // Hearts that have just started promise nothing for a while, so nobody can be lost yet.
  since = await cluster.lastEvent();
  observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer();
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') {
    for (const host of cluster.running) {
      const events = (await cluster.events(host, since)).map(({ what }) => JSON.stringify(what));
      console.log([`--- ${host.name}`, host.unitLog('holdfast'), ...events].join('\n'));
    }
  }
  power.heal();
  await power.idle();
  await cluster.lab.heal();
  for (const host of cluster.lab.hosts) {
    if (host.state === 'frozen') await host.thaw();
    if (host.state === 'off') await host.powerOn();
  }
});

/** Ends the observation; whatever the fault, two owners are never seen. */
async function observed(): Promise<ObserverReport> {
  const report = await observer.stop();
  expect(report.overlaps).toEqual([]);
  return report;
}

/** The history of this scenario, as another host than that one has it. */
async function happened(except: Host): Promise<readonly ClusterEvent['what'][]> {
  const host = cluster.running.find((other) => other !== except);
  return (await cluster.events(host, since)).map((event) => event.what);
}

function devicesOf(status: StatusReport): readonly string[] {
  const { checks = [] } = status.fencing?.status ?? {};
  return checks
    .filter(({ succeeded }) => succeeded)
    .map((check) => `${check.device} ${check.runner}`);
}

describe('a cluster whose take-overs need a fencing', () => {
  it('has every device looked at by every node that may have to run it', async () => {
    const status = await cluster.until('all devices are proven', (report) => {
      return devicesOf(report).length === 6;
    });
    expect(devicesOf(status)).toContain('power-alpha beta');
    expect(devicesOf(status)).not.toContain('power-alpha alpha');
    await observed();
  });

  it('a power-off: the device says off, the service answers elsewhere, the host is switched on again', async () => {
    const active = await cluster.activeHost();
    await observer.mark('fault');
    await active.powerOff();
    await observer.waitForAnswer({ notFrom: active.name });
    await observed();
    const proof = { kind: 'node-down', node: active.name, proof: 'fencing' };
    await expect.poll(() => happened(active)).toContainEqual(expect.objectContaining(proof));
    await expect.poll(() => active.state).toBe('on');
    await cluster.untilCalm();
  });

  it('a host that freezes loses its power before anything starts elsewhere', async () => {
    const active = await cluster.activeHost();
    await active.freeze();
    await observer.waitForAnswer({ notFrom: active.name });
    // It was switched off while it was frozen: nothing of it wakes up again.
    expect(active.state).not.toBe('frozen');
    await observed();
    await cluster.untilCalm();
  });

  it.each<[PowerMode, RegExp]>([
    ['refuses', /wrong password/],
    ['half', /the power is still on/],
    ['hangs', /no answer to/],
  ])(
    'a device that %s: nothing starts elsewhere, and status names the device and what waits',
    async (mode, said) => {
      const active = await cluster.activeHost();
      power.setMode(active.name, mode);
      const { fencing: before } = await cluster.until('status', () => true);
      const last = before?.status.requests.at(-1)?.id ?? 0;
      await cluster.lab.partition([[active.name], hosts.filter((name) => name !== active.name)]);
      const others = cluster.running.filter((host) => host !== active);
      const status = await cluster.until(
        'a try has failed',
        ({ fencing }) =>
          fencing?.status.requests.some(
            ({ id, node, tries }) =>
              id > last &&
              node === active.name &&
              tries.some(({ end }) => end?.succeeded === false),
          ) === true,
        others[0] === undefined ? {} : { host: others[0] },
      );
      const request = status.fencing?.status.requests.findLast(({ node }) => node === active.name);
      expect(request?.tries.find(({ end }) => end?.succeeded === false)?.end?.reason).toMatch(said);
      expect(status.facts.members.find(({ node }) => node === active.name)?.presence).toBe('lost');
      const { problemsOf } = await import('../../src/api/problems.ts');
      const texts = problemsOf(status).map(({ text }) => text);
      expect(texts.find((text) => text.includes(`power-${active.name}`))).toMatch(
        /not started elsewhere until then: .*web/,
      );
      expect((await cluster.activeHost()).name).toBe(active.name);
      // With the device mended it goes on by itself.
      power.heal();
      await observer.waitForAnswer({ notFrom: active.name });
      await observed();
      await cluster.lab.heal();
      await cluster.untilCalm();
    },
  );

  it('a device that lies about a host that was cut off: it has stopped by itself, and two owners are never seen', async () => {
    const active = await cluster.activeHost();
    power.setMode(active.name, 'lies');
    await cluster.lab.partition([
      [active.name],
      [...hosts.filter((name) => name !== active.name), 'client'],
    ]);
    await observer.waitForAnswer({ notFrom: active.name });
    await observed();
    await cluster.lab.heal();
    await cluster.untilCalm();
    // Who reads that it was switched off, and was not, says so.
    await cluster.until('the lie is told', ({ fencing }) =>
      (fencing?.status.checks ?? []).some(({ runner, reason }) => {
        return runner === active.name && reason.includes('went on running');
      }),
    );
  });

  it('an operator who vouches for a host that is off has its resources started', async () => {
    const active = await cluster.activeHost();
    power.setMode(active.name, 'refuses');
    await active.powerOff();
    const others = cluster.running;
    await cluster.until(
      'it is lost',
      ({ facts }) =>
        facts.members.some(({ node, presence }) => node === active.name && presence === 'lost'),
      others[0] === undefined ? {} : { host: others[0] },
    );
    const answer = await cluster.post(`/v1/nodes/${active.name}/fence-confirm`, {}, others[0]);
    expect(answer).toMatchObject({ kind: 'done', changed: true });
    await observer.waitForAnswer({ notFrom: active.name });
    await observed();
    const proof = { kind: 'node-down', node: active.name, proof: 'confirmed' };
    await expect.poll(() => happened(active)).toContainEqual(expect.objectContaining(proof));
  });

  it('a working node that is fenced by hand loses its power, and what it ran starts elsewhere', async () => {
    const active = await cluster.activeHost();
    const asked = cluster.running.find((host) => host !== active);
    await cluster.post(`/v1/nodes/${active.name}/fence`, { action: 'off' }, asked);
    await observer.waitForAnswer({ notFrom: active.name });
    await observed();
    expect(active.state).toBe('off');
  });
});
