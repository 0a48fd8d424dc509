import type { Place } from '../../../../import/notes.ts';
import { durationText } from '../../../../model/text/duration.ts';
import { shellWord } from '../../../../model/text/shell-words.ts';
import type { Value } from './value.ts';

export interface Health {
  readonly parameters: Readonly<Record<string, string>>;
  /** The keys `start` and `monitor` of the resource. */
  readonly operations: Readonly<Record<string, unknown>>;
}

/** The defaults of Docker. */
const intervalMs = 30_000;
const timeoutMs = 30_000;
const retries = '3';
const graceMs = 10_000;
const startMs = 60_000;

/** `isAwaited`: another service waits until it is healthy, so without a check of its own that of its image counts. */
export function readHealth(service: Value, isAwaited: boolean, place: Place): Health {
  const check = service.take('healthcheck');
  if (check === undefined && !isAwaited) return { parameters: {}, operations: {} };
  const health = commandOf(check?.take('test'));
  const isOff = check?.take('disable')?.flag() === true;
  const everyMs = durationOf(check?.take('interval')) || intervalMs;
  const limitMs = durationOf(check?.take('timeout')) || timeoutMs;
  const periodMs = durationOf(check?.take('start_period')) ?? 0;
  const count = check?.take('retries');
  const fall = count?.text() ?? retries;
  if (!/^\d{1,4}$/.test(fall)) throw count?.mistake('must be a whole number below 10000');
  check?.noteRest(place, (key) =>
    key === 'start_interval' ? 'a start checks five times a second' : undefined,
  );
  if (isOff || health === undefined) return { parameters: {}, operations: {} };
  if (health === 'image')
    place
      .from(check)
      .adapted(
        'the start fails if the image has no HEALTHCHECK; podman build keeps one only with --format docker',
      );
  const waitMs = periodMs + Number(fall) * everyMs;
  return {
    parameters: { health, ...(fall === retries || Number(fall) === 0 ? {} : { fall }) },
    operations: {
      ...(waitMs > startMs ? { start: { timeout: durationText(waitMs) } } : {}),
      monitor: { every: durationText(everyMs), timeout: timeoutFor(limitMs) },
    },
  };
}

/** For a step whose end others await. Its start lasts until that end, for which Compose has no limit. */
export function readStep(service: Value, place: Place): Health {
  const check = service.take('healthcheck');
  if (check !== undefined) place.from(check).leftOut('healthcheck: its exit code counts instead');
  place.adapted('it runs at each start on a node, and must end within the timeout of its start');
  return { parameters: {}, operations: { start: { timeout: '10min' } } };
}

/** The key `stop`, with which the container is killed as late as in Compose. */
export function readStop(service: Value): { readonly timeout: string } {
  return { timeout: timeoutFor(durationOf(service.take('stop_grace_period')) ?? graceMs) };
}

/** The container has four fifths of the time of an operation. */
function timeoutFor(ms: number): string {
  return durationText(Math.max(1, Math.ceil(ms / 800)) * 1000);
}

/** Undefined: there is no check. */
function commandOf(test: Value | undefined): string | undefined {
  if (test === undefined) return 'image';
  const [kind, ...words] = test.kind === 'text' ? ['CMD-SHELL', test.text()] : test.texts();
  if (kind === 'NONE') return undefined;
  if (kind === 'CMD' && words.length > 0) return words.map(shellWord).join(' ');
  if (kind === 'CMD-SHELL') return `/bin/sh -c ${shellWord(words.join(' '))}`;
  throw test.mistake('must be CMD or CMD-SHELL with a command, or NONE');
}

const unitsMs: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

/** `1m30s` in ms. */
function durationOf(value: Value | undefined): number | undefined {
  if (value === undefined) return undefined;
  const text = value.text().trim();
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(us|ms|s|m|h)/g)];
  if (text !== '0' && (text === '' || parts.map(([part]) => part).join('') !== text)) {
    throw value.mistake(`has '${text}', which is not a duration`, 'such as 10s or 1m30s');
  }
  return Math.ceil(
    parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (unitsMs[unit] ?? 0), 0),
  );
}
