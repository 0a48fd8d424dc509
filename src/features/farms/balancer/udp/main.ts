import { readFileSync, rmSync, watch } from 'node:fs';
import { createServer } from 'node:http';
import { basename } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { Driver } from '../../../../driver/driver.ts';
import { nameProcess } from '../../../../runtime/process-name.ts';
import { AlarmClock } from '../../../../runtime/time/alarm-clock.ts';
import { REFUSAL_KEPT_MS } from '../../core/nft-table.ts';
import { UdpBalancer, type UdpEffect, type UdpInput } from '../../core/udp-balancer.ts';
import { serverAddress } from '../../core/udp-plan.ts';
import { farmPlace } from '../../model.ts';
import { checkBackEnd } from './check-back-end.ts';
import { KernelRules } from './kernel-rules.ts';

/*
 * The balancer of a farm with `mode: udp`: a resource of the cluster, as HAProxy is for other farms. It follows the file that
 * the agent writes, and continues without the agent. Its socket answers with the back ends once the kernel has the rules.
 */
nameProcess('udp');
const farm: string = process.argv[2] ?? '';
const { directory, plan: planFile, health } = farmPlace(farm);
const balancer = new UdpBalancer();
const kernel = new KernelRules(farm, fail);
const driver = new Driver<UdpInput, UdpEffect>(
  balancer,
  { kind: 'wake' },
  perform,
  new AlarmClock(),
);
const firstTable = Promise.withResolvers<void>();

/** The cluster shows the reason, moves the addresses and starts it again. */
function fail(reason: string): never {
  console.error(reason);
  process.exit(1);
}

function perform(effect: UdpEffect): void {
  switch (effect.kind) {
    case 'check':
      void checkBackEnd(serverAddress(effect.server), effect.plan).then((failure) =>
        driver.feed({ kind: 'checked', server: effect.server, failure }),
      );
      return;
    case 'table':
      kernel.replace(effect.text);
      firstTable.resolve();
      return;
    case 'forget':
      kernel.forget(effect.plan, effect.server);
  }
}

function readPlan(): void {
  try {
    driver.feed({ kind: 'plan', plan: JSON.parse(readFileSync(planFile, 'utf8')) });
  } catch (error) {
    // The agent removes the file of a farm that has left the configuration, and the stop follows.
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

watch(directory, (_, name) => name === basename(planFile) && readPlan());
readPlan();
await firstTable.promise;
await kernel.refusals();
rmSync(health, { force: true });
createServer((_, answer) => answer.end(JSON.stringify(balancer.backEnds()))).listen(health);
for (;;) {
  await after(REFUSAL_KEPT_MS / 4);
  const servers = await kernel.refusals();
  if (servers.length > 0) driver.feed({ kind: 'refused', servers });
}
