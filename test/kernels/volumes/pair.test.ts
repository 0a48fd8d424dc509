/** A volume on two nodes with fence devices and no third vote. */

import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { PowerController } from '../../lab/power-controller.ts';
import { slowOptions } from '../kernel-cluster.ts';
import { Outsider } from './outsider.ts';
import { recordsDirectory } from './services.ts';
import { Site } from './site.ts';

const hosts = ['alpha', 'bravo'];
let site: Site;
let power: PowerController;

beforeAll(async () => {
  site = await Site.up({ hosts });
  await Promise.all(site.pair.map(PowerController.install));
  power = await PowerController.start(site.cluster.lab);
  const fencing = `fencing:\n  retry-after: 10s\n  devices:\n${PowerController.devices(hosts, '20s')}`;
  await site.open({ head: `options:\n${slowOptions}  two-node-delay: 2s\n${fencing}` });
  await site.type(
    `resource set site replicate.paths=${recordsDirectory} replicate.size=64MB --wait=20min`,
  );
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.error(await site.account());
});
afterAll(async () => {
  await power?.stop();
  await site?.down();
});

it.each(['primary', 'secondary'] as const)('continues when its %s has failed', async (role) => {
  const roles = await site.whole();
  await power.switchOff(roles[role].name);
  expect((await site.serving()).name).not.toBe(roles[role].name);
  await power.switchOn(roles[role].name);
});

it('loses no write in a partition', async () => {
  const { primary } = await site.whole();
  const outsider = await Outsider.start(primary, 1);
  const requests = power.requests.length;
  await site.isolate(primary);
  await site.cluster.until('a node is fenced', () =>
    power.requests.slice(requests).some(({ action }) => action === 'off'),
  );
  await site.serving();
  await site.cluster.lab.heal();
  for (const name of hosts) await power.switchOn(name);
  expect(await outsider.check((await site.whole()).primary)).toBeGreaterThan(0);
});
