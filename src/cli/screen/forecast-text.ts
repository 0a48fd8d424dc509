import type { Change } from '../../forecast/changes.ts';
import type { Forecast } from '../../forecast/forecast.ts';
import type { Place } from '../../forecast/instance-places.ts';
import type { Retry } from '../../forecast/preview-command.ts';
import type { ForecastStep } from '../../forecast/steps.ts';
import { lackNotices } from '../../model/readiness/lacks.ts';
import { reasonText } from '../../model/reason-text.ts';
import { utcText } from '../../model/text/utc-time.ts';
import type { Mood, Paint } from '../../screen/paint.ts';
import { safeText } from '../../screen/safe-text.ts';
import { tableLines } from '../../screen/table.ts';

const verbs: Readonly<Record<Change['change'], readonly [verb: string, mood: Mood]>> = {
  start: ['starts', 'good'],
  stop: ['stops', 'bad'],
  move: ['moves', 'warn'],
  migrate: ['migrates live', 'warn'],
  restart: ['restarts', 'warn'],
  reload: ['reloads', 'good'],
  promote: ['is promoted', 'warn'],
  demote: ['is demoted', 'warn'],
};

/** The future of each resource, the order of the actions, and the state at the end. */
export function forecastLines(found: Forecast, paint: Paint): readonly string[] {
  return [
    ...changeLines(found, paint),
    ...unfulfilledLines(found, paint),
    ...notReadyLines(found, paint),
    ...faultLines(found, paint),
    ...dataLines(found, paint),
    ...orderLines(found.steps),
    '',
    endText(found),
  ];
}

function changeLines({ changes, after }: Forecast, paint: Paint): readonly string[] {
  if (changes.length === 0) return ['nothing would move, start or stop'];
  const rows = changes.map(({ instance, change, from, to, reason }) => {
    const [text, mood] = verbs[change];
    const why = reason === undefined ? '' : `because ${reasonText(reason)}`;
    return [`  ${instance}`, wayText(from, to), { text, mood }, why];
  });
  const stay = Object.keys(after).filter((name) => changes.every((item) => item.instance !== name));
  const others =
    stay.length === 1 ? '1 other stays as it is' : `${stay.length} others stay as they are`;
  const table = tableLines(['', '', '', ''], rows, Number.POSITIVE_INFINITY, paint).slice(1);
  return stay.length === 0 ? table : [...table, `  ${others}`];
}

function wayText(from: readonly Place[], to: readonly Place[]): string {
  const before = placesText(from);
  const after = placesText(to);
  return before === after ? before : `${before} → ${after}`;
}

function placesText(places: readonly Place[]): string {
  if (places.length === 0) return '–';
  return places.map(({ node, role }) => (role === 'promoted' ? `${node}*` : node)).join(', ');
}

function unfulfilledLines({ unfulfilled }: Forecast, paint: Paint): readonly string[] {
  if (unfulfilled.length === 0) return [];
  const lines = unfulfilled.map(({ instance, action, reason }) => {
    const what = action === undefined ? `${instance} does not run` : `no ${action}`;
    return paint('bad', safeText(`  ${what}: ${reasonText(reason)}`));
  });
  return ['', 'blocked:', ...lines];
}

function dataLines({ dataNotices = [] }: Forecast, paint: Paint): readonly string[] {
  const lines = dataNotices.flatMap(({ text, remedies }) => [
    paint('bad', safeText(`  ${text}`)),
    ...remedies.map((it) => safeText(`    - ${it.text}: ${it.command}`)),
  ]);
  return lines.length === 0 ? [] : ['', 'data on one node:', ...lines];
}

function faultLines({ faults = [] }: Forecast, paint: Paint): readonly string[] {
  const lines = faults.map(
    ({ resource, node, reason }) => `  ${resource} on ${node}: ${reasonText(reason)}`,
  );
  return lines.length === 0
    ? []
    : ['', 'on a faulty node:', ...lines.map((it) => paint('bad', safeText(it)))];
}

function notReadyLines({ lacks = [] }: Forecast, paint: Paint): readonly string[] {
  if (lacks.length === 0) return [];
  const lines = lackNotices(lacks).flatMap(({ text, next }) => [
    paint('bad', safeText(`  ${text}`)),
    safeText(`    ${next}`),
  ]);
  return ['', 'not ready:', ...lines];
}

/** Probes come first and are summarized in one line; the other steps are numbered. */
function orderLines(steps: readonly ForecastStep[]): readonly string[] {
  if (steps.length === 0) return [];
  const looks = steps.filter(({ action }) => action === 'probe');
  const shown = steps.filter(({ action }) => action !== 'probe');
  const numbers = new Map(shown.map(({ number }, at) => [number, at + 1]));
  const width = String(shown.length).length;
  const lines = shown.map((step, at) => {
    const after = step.after.flatMap((number) => numbers.get(number) ?? []);
    const waits = after.length === 0 ? '' : `, after ${after.join(', ')}`;
    const underWay = step.underWay ? ' (in progress)' : '';
    return safeText(`  ${String(at + 1).padStart(width)}  ${stepText(step)}${underWay}${waits}`);
  });
  const first = looks.length === 0 ? [] : [`  first ${looksText(looks)}`];
  return ['', 'in this order:', ...first, ...lines];
}

function looksText(looks: readonly ForecastStep[]): string {
  const nodes = new Set(looks.map(({ node }) => node)).size;
  const times = looks.length === 1 ? 'once' : `${looks.length} times`;
  const place = nodes === 1 ? `on ${looks[0]?.node}` : `on ${nodes} nodes`;
  return `probe whether resources are already running: ${times}, ${place}`;
}

/** One step, without its reason. */
export function stepText({ action, instance, node, proof }: ForecastStep): string {
  if (action !== 'node-down') return `${action} ${instance} on ${node}`;
  const how = proof === 'fencing' ? 'a fence device switched it off' : 'its lease has ended';
  return `${node} is confirmed down: ${how}`;
}

function endText({ end }: Forecast): string {
  switch (end.kind) {
    case 'rest':
      return end.rounds === 0 ? 'The cluster has settled.' : 'Then the cluster has settled.';
    case 'endless':
      return 'THE CLUSTER WOULD NOT SETTLE: the same actions repeat forever.';
    case 'no-quorum': {
      if (end.alone !== undefined) {
        return `NO QUORUM: ${end.alone} continues alone with what may overlap; nothing else is started until ${end.voters[0]} is back.`;
      }
      if (end.voters.length === 1) {
        return `NO QUORUM: only ${end.voters[0]} votes; nothing is started until it is back.`;
      }
      const left = end.left.length === 0 ? 'none' : `only ${end.left.join(', ')}`;
      return `NO QUORUM: of ${end.voters.length} voters ${left} would be left; nothing is started until a majority is back.`;
    }
  }
}

export function retryText({ instance, atMs, reason }: Retry): string {
  const time = utcText(Math.ceil(atMs / 1000) * 1000);
  return `${instance} would be tried again at ${time}: ${reasonText(reason)}`;
}
