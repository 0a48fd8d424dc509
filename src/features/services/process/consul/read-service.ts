import { nameWords } from '../../../../model/config-file/texts.ts';
import { isName } from '../../../../model/ids.ts';
import { durationText } from '../../../../model/text/duration.ts';
import { nameFault } from '../../../../model/text/name-fault.ts';
import type { ServiceStatus } from '../../model/catalog.ts';
import {
  CHECKS_MAX,
  type CheckKind,
  checkMethods,
  type RegisteredCheck,
  type Registration,
  type Thresholds,
} from '../../model/registration.ts';
import { Refusal } from '../http/refusal.ts';
import { Fields } from './fields.ts';
import { durationOf } from './go-duration.ts';

/** What the check of a client lacks: the status is the one that it had, and the node adds its incarnation. */
export interface GivenCheck extends Omit<RegisteredCheck, 'status' | 'output' | 'incarnation'> {
  readonly status: ServiceStatus | undefined;
  readonly output?: string;
}

export interface GivenService extends Omit<Registration, 'node' | 'checks'> {
  readonly checks: readonly GivenCheck[];
}

const statuses: readonly ServiceStatus[] = ['passing', 'warning', 'critical'];
/** The times as Consul has them. */
const TIMEOUT_MS = 10_000;
const REMOVE_MIN_MS = 60_000;
/** What runs a program, or code inside a container. */
const commandKeys = ['Script', 'Args', 'ScriptArgs', 'DockerContainerID', 'Shell'];
const otherKinds = ['GRPC', 'H2PING', 'UDP', 'AliasNode', 'AliasService', 'OSService'];

/** The body of `/v1/agent/service/register`. */
export function readService(body: Fields): GivenService {
  const service = body.text('Name');
  if (service === undefined) throw new Refusal(400, 'Missing service name');
  if (!isName(service)) {
    throw new Refusal(400, `${nameFault(service, 'service')}: use ${nameWords}`);
  }
  const id = body.text('ID') ?? service;
  const address = body.text('Address');
  const weights = body.fields('Weights');
  const given = [...(body.has('Check') ? [body.get('Check')] : []), ...body.list('Checks')];
  // The agent has the same limit, but each check gets a copy of the id before the agent is asked.
  if (given.length > CHECKS_MAX) {
    throw new Refusal(
      400,
      `the service has ${given.length} checks, and the limit is ${CHECKS_MAX}`,
    );
  }
  const checks = given.map((check, i) => new Fields(check, `check ${i + 1}`));
  const usualId = (i: number): string => `service:${id}${checks.length > 1 ? `:${i + 1}` : ''}`;
  return {
    id,
    service,
    ...(address === undefined ? {} : { address }),
    port: body.whole('Port') ?? 0,
    tags: body.texts('Tags'),
    meta: body.textMap('Meta'),
    weights: { passing: weights?.whole('Passing') ?? 1, warning: weights?.whole('Warning') ?? 1 },
    checks: checks.map((check, i) => readCheck(check, usualId(i), `Service '${service}' check`)),
    ...(body.get('EnableTagOverride') === true ? { tagOverride: true } : {}),
  };
}

/** One check, alone or within a service. */
export function readCheck(check: Fields, usualId: string, usualName: string): GivenCheck {
  const status = check.text('Status');
  const known = statuses.find((item) => item === status);
  if (status !== undefined && known === undefined) {
    throw new Refusal(400, `Status must be one of ${statuses.join(', ')}`);
  }
  const removeAfterMs = timeIn(check, 'DeregisterCriticalServiceAfter');
  return {
    id: check.text('CheckID') ?? check.text('ID') ?? usualId,
    name: check.text('Name') ?? usualName,
    kind: kindOf(check),
    status: known,
    ...(removeAfterMs === undefined
      ? {}
      : { removeAfterMs: Math.max(REMOVE_MIN_MS, removeAfterMs) }),
  };
}

function kindOf(check: Fields): CheckKind {
  if (commandKeys.some((key) => check.has(key))) {
    const message = 'checks that run a program are not possible: use TTL, HTTP or TCP';
    throw new Refusal(403, message);
  }
  const other = otherKinds.find((key) => check.has(key));
  if (other !== undefined)
    throw new Refusal(400, `${other} is not supported: use TTL, HTTP or TCP`);
  const ttlMs = timeIn(check, 'TTL');
  if (ttlMs !== undefined) return { kind: 'heartbeat', ttlMs };
  const everyMs = timeIn(check, 'Interval');
  const url = check.text('HTTP');
  const tcp = check.text('TCP');
  if (url === undefined && tcp === undefined) {
    throw new Refusal(400, 'a check needs TTL, or HTTP or TCP with Interval');
  }
  if (everyMs === undefined) throw new Refusal(400, 'the check has no Interval, such as 10s');
  const pace = {
    everyMs,
    timeoutMs: timeIn(check, 'Timeout') ?? TIMEOUT_MS,
    ...thresholdsIn(check),
  };
  if (url === undefined) return { kind: 'tcp', ...placeOf(tcp ?? ''), ...pace };
  const method = (check.text('Method') ?? 'GET').toUpperCase();
  if (!checkMethods.includes(method)) {
    throw new Refusal(
      400,
      `Method must be one of ${checkMethods.join(', ')}: checks change nothing. For other methods let the program report by a check with TTL`,
    );
  }
  return { kind: 'http', url, method, headers: check.textMap('Header'), ...pace };
}

/** 0 means the default, as in Go. */
function thresholdsIn(check: Fields): { readonly thresholds?: Thresholds } {
  const countOf = (key: string): number | undefined => {
    const count = check.whole(key) ?? 0;
    if (count < 0) throw new Refusal(400, `${key} must not be negative`);
    return count === 0 ? undefined : count;
  };
  const passing = countOf('SuccessBeforePassing') ?? 1;
  const critical = countOf('FailuresBeforeCritical') ?? 1;
  const warning = countOf('FailuresBeforeWarning') ?? critical;
  if (warning > critical) {
    throw new Refusal(400, 'FailuresBeforeWarning must not be higher than FailuresBeforeCritical');
  }
  return passing === 1 && critical === 1 ? {} : { thresholds: { passing, warning, critical } };
}

function timeIn(check: Fields, key: string): number | undefined {
  const value = check.get(key);
  if (value === undefined || value === '' || value === 0) return undefined;
  const ms = durationOf(value);
  if (ms !== undefined && ms >= 1) return Math.round(ms);
  throw new Refusal(400, `${key} must be a duration such as ${durationText(TIMEOUT_MS)}`);
}

/** `127.0.0.1:80`, `[::1]:80` or `localhost:80`. */
function placeOf(text: string): { readonly host: string; readonly port: number } {
  const [, six, plain, port] = /^(?:\[([^\]]+)\]|([^:\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = six ?? plain;
  if (host === undefined) throw new Refusal(400, 'TCP must be HOST:PORT, such as 127.0.0.1:80');
  return { host, port: Number(port) };
}
