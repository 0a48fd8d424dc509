import { cleanText } from '../../../base/clean-text.ts';
import { ArgumentFault as Fault, type Values } from '../../../model/arguments/argument.ts';
import { integerIn, listOf, oneOf, readMap } from '../../../model/arguments/readers.ts';
import { isIpv4, isIpv6 } from '../../../model/network/ip-address.ts';
import type { ServiceStatus, ServiceWeights } from '../model/catalog.ts';
import {
  CHECKS_MAX,
  type CheckKind,
  checkMethods,
  type RegisteredCheck,
  type Registration,
  type Thresholds,
} from '../model/registration.ts';

/** Largest registration, as JSON in characters: the log and every node hold a copy of it. */
const SIZE_MAX = 16_384;
export const LIST_MAX = 64;
const TEXT_MAX = 255;
const OUTPUT_MAX = 500;
const THRESHOLD_MAX = 1_000_000;
const DAY_MS = 86_400_000;

export const statuses: readonly ServiceStatus[] = ['passing', 'warning', 'critical'];

/** Returns the registration in the arguments of a request; without an address it has no such key. */
export function registrationOf({
  node,
  id,
  service,
  address,
  tagOverride,
  ...more
}: Omit<Registration, 'address' | 'tagOverride'> & {
  readonly address: string | undefined;
  readonly tagOverride: boolean;
}): Registration {
  const place = address === undefined ? {} : { address };
  return { node, id, service, ...place, ...more, ...(tagOverride ? { tagOverride } : {}) };
}

/** The registration without what older versions do not know. */
export function withoutDetails({ tagOverride: _, ...registration }: Registration): Registration {
  const checks = registration.checks.map((check) => {
    if (check.kind.kind === 'heartbeat') return check;
    const { thresholds: _unknown, ...kind } = check.kind;
    return { ...check, kind };
  });
  return { ...registration, checks };
}

export function sizeFault(registration: Registration): string | undefined {
  const size = JSON.stringify(registration).length;
  if (size <= SIZE_MAX) return undefined;
  return `the registration has ${size} characters, and may have ${SIZE_MAX}`;
}

/** Reads the id of an instance that a program registers. */
export function idOf(id: unknown): string {
  if (typeof id !== 'string' || !isPlain(id) || id === '' || /\s/.test(id)) {
    throw new Fault(`id must be a text without blanks, at most ${TEXT_MAX} characters`);
  }
  if (!id.startsWith('holdfast:')) return id;
  throw new Fault('an id that begins with holdfast: belongs to the cluster');
}

export function checksOf(value: unknown, at: string): readonly RegisteredCheck[] {
  const read = listOf(checkOf, CHECKS_MAX)(value, at);
  const twice = read.find((check, i) => read.findIndex((other) => other.id === check.id) < i);
  if (twice !== undefined) throw new Fault(`${at}: two have the id ${twice.id}`);
  return read;
}

/** Text of a program in one line, such as the output of a check. */
export function outputOf(text: unknown): string {
  return cleanText(
    String(text ?? '')
      .replace(/\s+/g, ' ')
      .trim(),
    OUTPUT_MAX,
  );
}

function checkOf(value: unknown, at: string): RegisteredCheck {
  const { id, name = id, kind, status, output, removeAfterMs, incarnation } = readMap(value, at);
  const known = oneOf(statuses)(status, `${at}.status`);
  return {
    id: plainText(id, `${at}.id`),
    name: plainText(name, `${at}.name`),
    kind: kindOf(readMap(kind, `${at}.kind`), `${at}.kind`),
    status: known,
    output: outputOf(output),
    ...(removeAfterMs === undefined
      ? {}
      : { removeAfterMs: whole(removeAfterMs, `${at}.removeAfterMs`, 1000, 30 * DAY_MS) }),
    incarnation: whole(incarnation, `${at}.incarnation`, 0, Number.MAX_SAFE_INTEGER),
  };
}

function kindOf(kind: Values, at: string): CheckKind {
  if (kind.kind === 'heartbeat') {
    return { kind: 'heartbeat', ttlMs: whole(kind.ttlMs, `${at}.ttlMs`, 100, 30 * DAY_MS) };
  }
  const pace = {
    everyMs: whole(kind.everyMs, `${at}.everyMs`, 100, DAY_MS),
    timeoutMs: whole(kind.timeoutMs, `${at}.timeoutMs`, 10, DAY_MS),
    ...(kind.thresholds === undefined
      ? {}
      : { thresholds: thresholdsOf(kind.thresholds, `${at}.thresholds`) }),
  };
  if (kind.kind === 'tcp') {
    const host = hostOf(kind.host, `${at}.host`);
    return { kind: 'tcp', host, port: whole(kind.port, `${at}.port`, 1, 65_535), ...pace };
  }
  if (kind.kind !== 'http') throw new Fault(`${at}.kind must be heartbeat, tcp or http`);
  const { url, method = 'GET', headers = {} } = kind;
  if (typeof url !== 'string' || !/^https?:\/\/[!-~]{1,2000}$/.test(url)) {
    throw new Fault(`${at}.url must be an address with http:// or https://`);
  }
  if (typeof method !== 'string' || !checkMethods.includes(method)) {
    throw new Fault(
      `${at}.method must be one of ${checkMethods.join(', ')}: checks change nothing`,
    );
  }
  return { kind: 'http', url, method, headers: textsOf(headers, `${at}.headers`), ...pace };
}

function thresholdsOf(value: unknown, at: string): Thresholds {
  const given = readMap(value, at);
  const count = (status: ServiceStatus): number =>
    whole(given[status], `${at}.${status}`, 1, THRESHOLD_MAX);
  return { passing: count('passing'), warning: count('warning'), critical: count('critical') };
}

export function weightsOf(value: unknown): ServiceWeights {
  const { passing = 1, warning = 1 } = readMap(value, 'weights');
  return {
    passing: whole(passing, 'weights.passing', 0, 65_535),
    warning: whole(warning, 'weights.warning', 0, 65_535),
  };
}

export function hostOf(value: unknown, at: string): string {
  const isHost = (text: string): boolean =>
    isIpv4(text) ||
    isIpv6(text) ||
    /^(?=.{1,253}$)[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?$/.test(text);
  if (typeof value === 'string' && isHost(value)) return value;
  throw new Fault(`${at} must be an IP address or a host name`);
}

export function textsOf(value: unknown, at: string): Readonly<Record<string, string>> {
  const entries = Object.entries(readMap(value, at));
  if (entries.length > LIST_MAX) throw new Fault(`${at}: at most ${LIST_MAX} are possible`);
  return Object.fromEntries(
    entries.map(([key, item]) => {
      if (!isPlain(key) || key === '') throw new Fault(`${at} has a key that is no plain text`);
      if (typeof item !== 'string' || cleanText(item, SIZE_MAX) !== item) {
        throw new Fault(`${at}.${key} must be a text without control characters`);
      }
      return [key, item];
    }),
  );
}

export function plainText(value: unknown, at: string): string {
  if (typeof value === 'string' && value !== '' && isPlain(value)) return value;
  throw new Fault(`${at} must be a text without control characters, at most ${TEXT_MAX}`);
}

function isPlain(text: string): boolean {
  return cleanText(text, TEXT_MAX) === text;
}

function whole(value: unknown, at: string, min: number, max: number): number {
  return integerIn(min, max)(value, at);
}
