/** A file that a program has closed without a sync survives a power cut half a second later. */

import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { script } from '../script.ts';
import { recordsDirectory } from './services.ts';
import { Site } from './site.ts';

const cuts = Number(process.env.HOLDFAST_POWER_CUTS ?? 3);
let site: Site;

beforeAll(async () => {
  site = await Site.up({});
  await site.open();
  await site.type(
    `resource set site replicate.paths=${recordsDirectory} replicate.size=64MB --wait=20min`,
  );
});
afterAll(() => site?.down());

it.each(Array.from({ length: cuts }, (_, at) => at + 1))('upload %i is whole', async (at) => {
  const { primary } = await site.whole();
  const file = `${recordsDirectory}/upload-${at}`;
  // The other writer syncs, and would take the upload along.
  const sum = await script(
    primary,
    `systemctl kill -s STOP records; head -c 1M /dev/urandom | tee ${file} | md5sum`,
  );
  await pause(500 * site.cluster.lab.slow);
  await primary.powerOff();
  expect(await script(await site.serving(), `md5sum <${file}`)).toBe(sum);
  await primary.powerOn();
});
