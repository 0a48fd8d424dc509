/** Uses the example of a kind of resource in a copy of the sources, and prints what happened as JSON. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import type { PrimitiveConfig } from '../src/model/config.ts';
import { instanceId } from '../src/model/ids.ts';
import type { AgentAction, OperationResult } from '../src/model/operation.ts';
import { needsOf } from '../src/model/readiness/needs.ts';
import { allPrimitives } from '../src/model/resources/resources.ts';
import { publicValue } from '../src/model/security/public-parameters.ts';
import { MarkerGate } from '../src/runtime/gate/marker-gate.ts';
import { findLacks } from '../src/runtime/readiness/find-lacks.ts';
import { findAgents } from '../src/runtime/resources/find-agents.ts';
import { type ResourceEvent, Resources } from '../src/runtime/resources/resources.ts';
import { ServedCluster } from './cli/support/served-cluster.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-ticker-'));
const file = join(directory, 'ticks');

/** The commands against a simulated cluster. Also returns the resource as the cluster has stored it. */
async function commands(): Promise<readonly [object, PrimitiveConfig | undefined]> {
  const served = await ServedCluster.start();
  const apply = (parameters: string): Promise<object> => {
    const path = join(served.directory, 'site.yaml');
    writeFileSync(
      path,
      `cluster: simulated\nresources:\n  clock: { agent: ticker, with: { ${parameters} } }\n`,
    );
    return served.run('apply', '-f', path, '--yes', '--exact');
  };
  const refused = await apply('file: ticks, txet: a');
  const applied = await apply(`file: ${file}, text: tock`);
  served.cluster.simulation.runFor(5000);
  const status = await served.run('status');
  const [stored] = allPrimitives(served.status);
  await served.stop();
  return [{ refused, applied, status }, stored];
}

async function until(holds: () => boolean): Promise<void> {
  const endsAt = performance.now() + 20_000;
  while (!holds()) {
    if (performance.now() > endsAt) throw new Error(`never happened: ${holds}`);
    await after(10);
  }
}

/** The agent's real runners start real processes. */
async function onHost({ id, agent, parameters }: PrimitiveConfig): Promise<object> {
  // The marks of a gate are visible on the whole host, so other tests must not have its number.
  const incarnation = 1000 + process.pid;
  const instance = instanceId(id);
  const gate = new MarkerGate(join(directory, 'gate'));
  const events: ResourceEvent[] = [];
  const resources = new Resources({
    gate,
    runDirectory: directory,
    node: 'alpha',
    heart: { setAddress: async () => 'no heart here', removeAddress: async () => undefined },
    onEvent: (event) => events.push(event),
  });
  const steps: string[] = [];
  const perform = async (action: AgentAction): Promise<void> => {
    const operation = { id: steps.length, instance, agent, action, parameters, meta: {} };
    const { status, exitCode } = await new Promise<OperationResult>((resolve) =>
      resources.perform({ ...operation, timeoutMs: 20_000, incarnation, exclusive: true }, resolve),
    );
    steps.push(`${action} ${status} ${exitCode}`);
  };
  const endLease = (): Promise<void> =>
    until(() => gate.putDown(incarnation, 'kill', []).length === 0);
  gate.open(incarnation);
  try {
    await perform('start');
    await until(() => readFileSync(file, 'utf8').startsWith('tock\ntock\n'));
    await perform('monitor');
    await perform('stop');
    await perform('monitor');
    await perform('start');
    await endLease();
    await until(() => events.length > 0);
    await perform('monitor');
    await perform('start');
    const elsewhere = needsOf({ id, agent, parameters: { file: join(directory, 'gone/ticks') } });
    return {
      steps,
      reported: events.map((event) => 'instance' in event && event.instance),
      metadata: await resources.metadata(agent),
      isListed: (await findAgents()).includes('ticker'),
      lacks: await findLacks(elsewhere, { devices: undefined, listeners: undefined }),
      forViewers: [publicValue('ticker', 'file', '/a'), publicValue('ticker', 'text', 'b')],
    };
  } finally {
    await endLease();
    resources.close();
  }
}

try {
  const [seen, stored] = await commands();
  console.log(JSON.stringify({ ...seen, ...(stored && (await onHost(stored))) }));
} finally {
  rmSync(directory, { recursive: true });
}
