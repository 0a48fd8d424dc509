import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { PowerController } from '../lab/power-controller.ts';
import { holdfast, TestCluster, webConfig } from './cluster.ts';

const hosts = ['alpha', 'beta', 'gamma'];
/** Of Debian's fence-agents: what a kernel runs while it writes its dump. */
const sender = '/usr/libexec/fence-agents/fence_kdump_send';

let cluster: TestCluster;
let power: PowerController;

beforeAll(async () => {
  const config = webConfig('default', { takeover: 'fencing', hosts });
  const [, device = ''] = /^ {4}(\S+)alpha:/m.exec(config) ?? [];
  const levels = hosts.map((host) => `${host}: [dump, ${device}${host}]`).join(', ');
  cluster = await TestCluster.up({
    name: `kdump-${process.pid % 100_000}`,
    config: `${config}    dump: { agent: fence_kdump, nodes: [${hosts}], timeout: 8s }\n  levels: { ${levels} }\n`,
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

/** holdfast falls silent on the active host. Returns when its service runs elsewhere. */
async function crash(then: (host: Host) => Promise<void>): Promise<Host> {
  const host = await cluster.activeHost();
  await host.signalUnit('holdfast', 'SIGSTOP');
  await then(host);
  const other = cluster.hosts.find((item) => item !== host) ?? host;
  await cluster.until(
    'the service runs elsewhere',
    ({ facts }) =>
      facts.instances.some(
        ({ instance, node, role }) =>
          instance === 'web' && node !== host.name && role === 'started',
      ),
    { host: other },
  );
  return host;
}

const switchedOff = (): readonly string[] =>
  power.requests.filter(({ action }) => action === 'off').map(({ plug }) => plug);

it('passes the test of the devices if the kernel has memory for a dump', async () => {
  const isPassed = await holdfast(cluster.host('alpha'), ['fence', 'test']).then(
    () => true,
    () => false,
  );
  expect(isPassed).toBe(readFileSync('/proc/cmdline', 'utf8').includes('crashkernel='));
});

it('leaves the power on while the kernel writes its dump', async () => {
  const host = await crash(async (crashed) => {
    const others = cluster.hosts.filter((item) => item !== crashed).map((item) => item.address());
    await crashed.startUnit({ name: 'dump', argv: [sender, '-i', '1', ...others] });
  });
  expect([host.state, switchedOff()]).toEqual(['on', []]);
  await host.powerOff();
  await host.powerOn();
  await cluster.untilCalm();
});

it('switches the power off if no message comes', async () => {
  const host = await crash(async () => {});
  expect(switchedOff()).toEqual([host.name]);
});
