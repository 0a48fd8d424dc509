import { cleanText } from '../../../base/clean-text.ts';
import { nodeId } from '../../../model/ids.ts';
import { isIpv4, isIpv6 } from '../../../model/ip-address.ts';
import { nameFault } from '../../../model/name-fault.ts';
import type { Body } from '../../../sections/section.ts';
import type { ServiceStatus, ServiceWeights } from '../model/catalog.ts';
import {
  type CheckKind,
  checkMethods,
  type RegisteredCheck,
  type Registration,
} from '../model/registration.ts';

/** Largest registration, as JSON in characters: the log and every node hold a copy of it. */
const SIZE_MAX = 16_384;
const CHECKS_MAX = 16;
const LIST_MAX = 64;
const TEXT_MAX = 255;
const OUTPUT_MAX = 500;
const DAY_MS = 86_400_000;

const statuses: readonly unknown[] = ['passing', 'warning', 'critical'];

/** Thrown within this file only: the body of a request is wrong. */
class Fault extends Error {}

/** The registration in the body of a request, without anything that does not belong there; or its first mistake. */
export function readRegistration(body: Body): Registration | string {
  try {
    const registration = registrationOf(body);
    const size = JSON.stringify(registration).length;
    if (size <= SIZE_MAX) return registration;
    return `the registration has ${size} characters, and may have ${SIZE_MAX}`;
  } catch (error) {
    if (error instanceof Fault) return error.message;
    throw error;
  }
}

function registrationOf(body: Body): Registration {
  const { node, id, service, address, port = 0, tags = [], meta = {}, weights } = body;
  const wrong = nameFault(node, 'node') ?? nameFault(service, 'service') ?? idFault(id);
  if (wrong !== undefined) throw new Fault(wrong);
  const { checks = [] } = body;
  if (!Array.isArray(checks)) throw new Fault('checks must be a list');
  if (checks.length > CHECKS_MAX) throw new Fault(`checks: at most ${CHECKS_MAX} are possible`);
  const read = checks.map((check: unknown, i) =>
    checkOf(mapOf(check, `checks.${i}`), `checks.${i}`),
  );
  const twice = read.find((check, i) => read.findIndex((other) => other.id === check.id) < i);
  if (twice !== undefined) throw new Fault(`checks: two have the id ${twice.id}`);
  return {
    node: nodeId(String(node)),
    id: String(id),
    service: String(service),
    ...(address === undefined || address === '' ? {} : { address: hostOf(address, 'address') }),
    port: whole(port, 'port', 0, 65_535),
    tags: tagsOf(tags),
    meta: textsOf(meta, 'meta'),
    weights: weightsOf(weights),
    checks: read,
  };
}

/** Why a value cannot be the id of an instance that a program registers; undefined: it can. */
export function idFault(id: unknown): string | undefined {
  if (typeof id !== 'string' || !isPlain(id) || id === '' || /\s/.test(id)) {
    return `id must be a text without blanks, at most ${TEXT_MAX} characters`;
  }
  return id.startsWith('holdfast:')
    ? 'an id that begins with holdfast: belongs to the cluster'
    : undefined;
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

export function statusFault(status: unknown): string | undefined {
  return statuses.includes(status) ? undefined : `status must be one of ${statuses.join(', ')}`;
}

function checkOf(check: Body, at: string): RegisteredCheck {
  const { id, name = id, kind, status, output, removeAfterMs, incarnation } = check;
  const wrong = statusFault(status);
  if (wrong !== undefined) throw new Fault(`${at}.${wrong}`);
  return {
    id: plainText(id, `${at}.id`),
    name: plainText(name, `${at}.name`),
    kind: kindOf(mapOf(kind, `${at}.kind`), `${at}.kind`),
    status: status as ServiceStatus,
    output: outputOf(output),
    ...(removeAfterMs === undefined
      ? {}
      : { removeAfterMs: whole(removeAfterMs, `${at}.removeAfterMs`, 1000, 30 * DAY_MS) }),
    incarnation: whole(incarnation, `${at}.incarnation`, 0, Number.MAX_SAFE_INTEGER),
  };
}

function kindOf(kind: Body, at: string): CheckKind {
  if (kind.kind === 'heartbeat') {
    return { kind: 'heartbeat', ttlMs: whole(kind.ttlMs, `${at}.ttlMs`, 100, 30 * DAY_MS) };
  }
  const pace = {
    everyMs: whole(kind.everyMs, `${at}.everyMs`, 100, DAY_MS),
    timeoutMs: whole(kind.timeoutMs, `${at}.timeoutMs`, 10, DAY_MS),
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

function weightsOf(value: unknown): ServiceWeights {
  const { passing = 1, warning = 1 } = mapOf(value ?? {}, 'weights');
  return {
    passing: whole(passing, 'weights.passing', 0, 65_535),
    warning: whole(warning, 'weights.warning', 0, 65_535),
  };
}

function hostOf(value: unknown, at: string): string {
  const isHost = (text: string): boolean =>
    isIpv4(text) ||
    isIpv6(text) ||
    /^(?=.{1,253}$)[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?$/.test(text);
  if (typeof value === 'string' && isHost(value)) return value;
  throw new Fault(`${at} must be an IP address or a host name`);
}

function tagsOf(value: unknown): readonly string[] {
  if (!Array.isArray(value)) throw new Fault('tags must be a list');
  if (value.length > LIST_MAX) throw new Fault(`tags: at most ${LIST_MAX} are possible`);
  return value.map((tag: unknown, i) => plainText(tag, `tags.${i}`));
}

function textsOf(value: unknown, at: string): Readonly<Record<string, string>> {
  const entries = Object.entries(mapOf(value, at));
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

function plainText(value: unknown, at: string): string {
  if (typeof value === 'string' && value !== '' && isPlain(value)) return value;
  throw new Fault(`${at} must be a text without control characters, at most ${TEXT_MAX}`);
}

function isPlain(text: string): boolean {
  return cleanText(text, TEXT_MAX) === text;
}

function mapOf(value: unknown, at: string): Body {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Body;
  throw new Fault(`${at} must be a map`);
}

function whole(value: unknown, at: string, min: number, max: number): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) {
    return value;
  }
  throw new Fault(`${at} must be a whole number from ${min} to ${max}`);
}
