import type { ControlClient } from '../../client/control-client.ts';
import { listText, reasonText } from '../../model/reason-text.ts';
import { spanText } from '../../model/text/duration.ts';
import type { ChangeOptions, ChangeResult } from '../changes/change.ts';
import { retryText } from '../screen/forecast-text.ts';
import { UpdateWatch } from '../waiting/update-watch.ts';
import { untilArmed, untilReleased } from '../waiting/wait-for-arming.ts';
import { waitUntilSettled } from '../waiting/wait-until-settled.ts';

/** Both transitions are waited for also without `--wait`: the work on the network may begin only afterwards. */
const WAIT_MS = 60_000;

interface Plan {
  readonly reason: string | undefined;
  readonly forMs: number | undefined;
}

/** Disarms the cluster, and waits until all members have released their resources. */
export async function disarm(
  client: ControlClient,
  { reason, forMs }: Plan,
  { dryRun, waitMs = WAIT_MS }: ChangeOptions,
): Promise<{ readonly result: ChangeResult; readonly notes: readonly string[] }> {
  if (dryRun) {
    const changed = (await client.status()).facts.disarmed?.phase !== 'on' || forMs !== undefined;
    return { result: { changed, dryRun, index: 0, plan: [], status: undefined }, notes: [] };
  }
  const plan = { ...(reason !== undefined && { reason }), ...(forMs !== undefined && { forMs }) };
  const { changed, index } = await client.ask('disarm', plan);
  // Orders from before are carried out first, and a stop may wait for its drain.
  const watch = new UpdateWatch();
  watch.see(await client.status());
  watch.end();
  const status = await untilReleased(client, waitMs, index);
  const { bound } = (await client.ask('adoption', {})).adoption;
  const names = listText(bound.map(({ instance, node }) => `${instance} on ${node}`));
  const notes = [
    ...(bound.length === 0 ? [] : [`these still end with the lease: ${names}`]),
    `nothing is protected ${forMs === undefined ? '' : `for ${spanText(forMs)}, or `}until \`holdfast maintenance off\``,
  ];
  return { result: { changed, dryRun, index, plan: [], status }, notes };
}

/**
 * Arms the cluster if it is disarmed, and ends its maintenance.
 * @param end removes the maintenance from the configuration
 */
export async function endMaintenance(
  client: ControlClient,
  end: (options: ChangeOptions) => Promise<ChangeResult>,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const { disarmed, released, instances, members } = (await client.status()).facts;
  // The ordinary forecast adopts released runs, and also follows the restarts that come after that.
  const hasOutside =
    released === undefined && instances.some(({ outside }) => outside !== undefined);
  if (options.dryRun && (disarmed !== undefined || hasOutside)) return previewArming(client);
  if (disarmed === undefined) return end(options);
  const armed = await client.ask('arm', {});
  const ended = await end({ dryRun: false, waitMs: undefined });
  const { waitMs } = options;
  const index = Math.max(armed.index, ended.index);
  for (const { node, presence } of members) {
    if (presence === 'joined' || !disarmed.unarmed.includes(node)) continue;
    process.stderr.write(`waiting until ${node} is back, or known to be off\n`);
  }
  await untilArmed(client, waitMs ?? WAIT_MS);
  const status = waitMs === undefined ? undefined : await waitUntilSettled(client, index, waitMs);
  return { ...ended, changed: armed.changed || ended.changed, index, status };
}

async function previewArming(client: ControlClient): Promise<ChangeResult> {
  const { found, away, actions, updated = [] } = (await client.ask('adoption', {})).adoption;
  const { retriesAfterArming } = await import('../../forecast/preview-command.ts');
  const retries = retriesAfterArming(await client.state());
  const plan = [
    ...away.map((node) => `wait until ${node} is back, or known to be off`),
    ...found.map(({ instance, node, obstacle }) =>
      obstacle === undefined
        ? `take over ${instance} on ${node} as it runs`
        : `${instance} on ${node} cannot be taken over: ${obstacle}`,
    ),
    ...[...actions, ...updated].map(
      (it) =>
        `${it.action} ${it.instance} on ${it.node}${'blockedBy' in it && it.blockedBy ? `, but ${reasonText(it.blockedBy)}` : ''}`,
    ),
    ...retries.map(retryText),
  ];
  return { changed: true, dryRun: true, index: 0, plan, status: undefined };
}
