import { featureStatuses } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { slowLogNotes } from '../../api/slow-disks.ts';
import { waitRemedy } from '../../api/update-problems.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { Unstamped } from '../../forecast/dry-run.ts';
import type { Forecast } from '../../forecast/forecast.ts';
import type { Question } from '../../forecast/question.ts';
import type { Command } from '../../model/command.ts';
import { reasonText } from '../../model/reason-text.ts';
import { type ResourceSwitch, withSwitch } from '../../model/resources/resource-switch.ts';
import type { SavedState } from '../../model/saved-state.ts';
import { waitText } from '../../model/updates/update-text.ts';
import { configFor } from '../apply/config-for.ts';
import { askLacks } from '../apply/lacks-with.ts';
import { retryText, stepText } from '../screen/forecast-text.ts';
import type { Done } from './change.ts';

/** With --dry-run: what the cluster would do about a command of its log, and whether it would take it. */
export async function previewCommand(
  client: ControlClient,
  command: Unstamped<Command>,
): Promise<Done> {
  const { wouldChange } = await import('../../forecast/preview-command.ts');
  const saved = await client.state();
  return wouldChange(saved, command)
    ? effectsOf(client, saved, { commands: [command] })
    : { changed: false };
}

/** The same about something that happens to it. */
export async function previewEvent(
  client: ControlClient,
  question: Partial<Question>,
): Promise<Done> {
  return effectsOf(client, await client.state(), question);
}

/** The same about a new text of the configuration that the agent has accepted, and commands that follow it. */
export async function previewText(
  client: ControlClient,
  text: string,
  commands: readonly Unstamped<Command>[] = [],
): Promise<Done> {
  const config = await configFor(text, await client.config(), await client.status());
  return previewEvent(client, { config, commands });
}

/** The same about a start or stop on a node that continues alone. */
export async function previewSwitch(client: ControlClient, item: ResourceSwitch): Promise<Done> {
  const { savedConfig } = await import('../../forecast/preview-command.ts');
  const saved = await client.state();
  const config = savedConfig(saved);
  return effectsOf(client, saved, { config: config && withSwitch(config, item) });
}

/** All steps until the cluster has settled. Probes change nothing, and there are many. */
async function effectsOf(
  client: ControlClient,
  saved: SavedState,
  question: Partial<Question>,
): Promise<Done> {
  const { previewOf, savedConfig } = await import('../../forecast/preview-command.ts');
  const { preparationsFor } = await import('../../forecast/update-waits.ts');
  const reports = preparationsFor(saved, question).map(async ({ node, needs, reportsWith }) =>
    reportsWith(needs.length === 0 ? [] : await askLacks(client, node, needs)),
  );
  const commands = [...(question.commands ?? []), ...(await Promise.all(reports)).flat()];
  const preview = previewOf(saved, { ...question, commands });
  const { steps, unfulfilled, retries, waiting = [] } = preview;
  const waits = waiting.map(
    ({ resource, wait }) =>
      `the update of ${resource} would not finish: ${waitText(wait)}; ${waitRemedy(resource, wait)}`,
  );
  const config = question.config ?? savedConfig(saved);
  const status =
    featureStatuses.some((it) => question.config && it.isPreviewed?.(question.config)) ||
    steps.some(({ action }) => action === 'stop')
      ? await client.status()
      : undefined;
  const notes = featureStatuses.flatMap(
    (feature) => (status && config && feature.previewed?.(status, config, steps)) ?? [],
  );
  const isInterrupting = steps.some(({ action }) => action === 'start');
  const unforeseen = featureStatuses.flatMap(
    (feature) => (status && config && feature.unforeseen?.(status, config)) ?? [],
  );
  return {
    changed: true,
    steps: [
      ...steps.filter(({ action }) => action !== 'probe').map(stepText),
      ...retries.map(retryText),
      ...notes,
      ...(status && isInterrupting ? slowLogNotes(status) : []),
    ],
    notRunning: unfulfilled
      .filter(({ instance }) => !unforeseen.includes(instance))
      .map(({ instance, action, reason }) => {
        const what = action === undefined ? `${instance} would not run` : `not possible: ${action}`;
        return `${what}: ${reasonText(reason)}`;
      })
      .concat(waits),
  };
}

/** What the features add to the steps of a forecast, such as the outage of a slow stop. */
export async function forecastNotes(
  client: Pick<ControlClient, 'config'>,
  status: StatusReport,
  forecast: Forecast,
): Promise<readonly string[]> {
  const { config } = await client.config();
  const steps = forecast.steps.flatMap(({ action, instance, ...step }) =>
    action === 'node-down' || instance === undefined ? [] : { ...step, action, instance },
  );
  return featureStatuses.flatMap((feature) => feature.previewed?.(status, config, steps) ?? []);
}
