import { canonicalJson } from '../../base/canonical-json.ts';
import {
  type ClusterConfig,
  INFINITY_SCORE,
  type PrimitiveConfig,
  type ResourceConfig,
  type Settings,
} from '../config.ts';
import {
  floatingAddresses,
  isFloatingAddress,
  keyOf,
} from '../config-file/checks/check-addresses.ts';
import type { ResourceId } from '../ids.ts';
import { wayOf } from '../kinds/address-way.ts';
import { addressText } from '../network/address-port.ts';
import { chainTo, partsOf } from '../resources/resource-settings.ts';
import { primitivesOf } from '../resources/resources.ts';
import { isWarm } from '../resources/warm-standby.ts';
import { type HealthForm, isIpAddress, readHealthForm, readStatuses } from './health-form.ts';
import type { Question, TlsDemands } from './question.ts';

export type HealthConfig = NonNullable<Settings['health']>;

/** One `health:` of a configuration, with all that follows from its place there. */
export interface HealthCheck {
  /** The resource, group or clone on which it is written. Each has at most one check. */
  readonly subject: ResourceId;
  /** The top-level resource that contains the subject. */
  readonly resource: ResourceId;
  /** The primitive that answers, and is restarted if it does not: of several the last one that is no floating address. */
  readonly server: ResourceId;
  /** `copies`: of a clone. `warm`: the server runs on every node, and only the addresses move. */
  readonly runs: 'once' | 'copies' | 'warm';
  /** Where the server is asked on the node that has this address. Undefined: only its own node asks it. */
  readonly floating: Floating | undefined;
  /** Where a node asks its own server without the floating address: loopback, or the written address. */
  readonly ownAddress: string;
  /** Whether other nodes can ask. Not so with a command, a socket, or an address that does not float or follows its node later. */
  readonly isRemote: boolean;
  readonly form: Exclude<HealthForm, { readonly kind: 'off' }>;
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly fall: number;
  readonly rise?: number | undefined;
  readonly startPeriodMs: number;
  readonly written: HealthConfig;
}

export interface Floating {
  readonly resource: ResourceId;
  readonly address: string;
}

type Configured = Pick<ClusterConfig, 'resources' | 'rules'>;

/** Made once for each configuration, which never changes. */
const known = new WeakMap<Configured, readonly HealthCheck[]>();

/** All checks of a configuration, in its order. */
export function healthChecks(config: Configured): readonly HealthCheck[] {
  const found = known.get(config) ?? config.resources.flatMap((top) => checksIn(config, top, top));
  known.set(config, found);
  return found;
}

function checksIn(
  config: Configured,
  top: ResourceConfig,
  subject: ResourceConfig,
): readonly HealthCheck[] {
  const own = checkOf(config, top, subject);
  const inner = partsOf(subject).flatMap((part) => checksIn(config, top, part));
  return own === undefined ? inner : [own, ...inner];
}

function checkOf(
  config: Configured,
  top: ResourceConfig,
  subject: ResourceConfig,
): HealthCheck | undefined {
  const written = subject.meta.health;
  if (written === undefined) return undefined;
  const form = readHealthForm(written.check);
  if (form.kind === 'wrong' || form.kind === 'off') return undefined;
  const near = [subject, top, ...placedWith(config, top)];
  const server = near.map(lastServer).find(Boolean) ?? primitivesOf(subject).at(-1);
  if (server === undefined) return undefined;
  const holder = chainTo(near.slice(1), server.id).at(-1) ?? top;
  const fixed = fixedAddress(form);
  const floating = floatingOf(near).find(
    ({ address }) => fixed === undefined || keyOf(address) === keyOf(fixed),
  );
  const isCommand = form.kind === 'command';
  const isLate = near
    .flatMap(primitivesOf)
    .some(({ id, parameters }) => id === floating?.resource && wayOf(parameters)?.followsLater);
  const loopback = floating?.address.includes(':') ? '::1' : '127.0.0.1';
  return {
    subject: subject.id,
    resource: top.id,
    server: server.id,
    runs:
      holder.kind === 'clone' || holder.kind === 'bundle'
        ? 'copies'
        : isWarm(holder)
          ? 'warm'
          : 'once',
    floating,
    ownAddress: floating === undefined ? (fixed ?? loopback) : loopback,
    isRemote: floating !== undefined && !isLate && !isCommand && form.kind !== 'socket',
    form,
    everyMs: written.everyMs ?? (isCommand ? 2000 : form.kind === 'https' ? 1000 : 500),
    timeoutMs: written.timeoutMs ?? (isCommand ? 5000 : 500),
    fall: written.fall,
    rise: written.rise,
    startPeriodMs: written.startPeriodMs,
    written,
  };
}

function lastServer(resource: ResourceConfig): PrimitiveConfig | undefined {
  return primitivesOf(resource).findLast((member) => !isFloatingAddress(member));
}

function topOf({ resources }: Configured, id: ResourceId): ResourceConfig | undefined {
  return chainTo(resources, id).at(-1);
}

/** The top-level resources that a mandatory rule keeps on the same node as this one. */
export function placedWith(config: Configured, top: ResourceConfig): readonly ResourceConfig[] {
  const bundles = config.rules.flatMap((rule): readonly (readonly ResourceId[])[] => {
    if (rule.kind !== 'colocation' && rule.kind !== 'colocation-sets') return [];
    if (rule.score < INFINITY_SCORE || rule.by !== undefined) return [];
    if (rule.kind === 'colocation') return [[rule.dependent, rule.primary]];
    return [rule.sets.flatMap(({ resources }) => resources)];
  });
  return bundles
    .filter((ids) => ids.some((id) => chainTo([top], id).length > 0))
    .flatMap((ids) => ids.flatMap((id) => topOf(config, id) ?? []))
    .filter((other) => other !== top);
}

/** An address in a clone is on many nodes, so it leads to no certain copy. */
export function floatingOf(resources: readonly ResourceConfig[]): readonly Floating[] {
  const cloned = new Set(
    resources
      .filter(({ kind }) => kind === 'clone')
      .flatMap(primitivesOf)
      .map(({ id }) => id),
  );
  return floatingAddresses({ resources })
    .map(({ id, address }) => ({ resource: id as ResourceId, address }))
    .filter(({ resource }) => !cloned.has(resource));
}

/** The address that is written in the check. A name is none: it says what to ask for, not where. */
export function fixedAddress(form: HealthForm): string | undefined {
  const host = 'host' in form ? form.host : undefined;
  if (host === 'localhost') return '127.0.0.1';
  return host !== undefined && isIpAddress(host) ? host : undefined;
}

/** The settings beside the line of a check that say which answer passes. */
export type Demands = {
  readonly [Key in 'status' | 'text' | 'host' | 'ca' | 'verify' | 'connectOnly']?:
    | HealthConfig[Key]
    | undefined;
};

interface Asked extends Pick<HealthCheck, 'form' | 'timeoutMs'> {
  readonly written: Demands;
}

/** The question of a check to the server at an address: the floating one, `ownAddress`, or that of a standby's node. */
export function questionOf({ form, timeoutMs, written }: Asked, address: string): Question {
  if (form.kind === 'command') {
    return {
      kind: 'command',
      line: form.line,
      environment: { HOLDFAST_ADDRESS: address },
      timeoutMs,
    };
  }
  const expected = { statuses: readStatuses(written.status ?? ''), text: written.text, timeoutMs };
  if (form.kind === 'socket') {
    const headers = { host: written.host ?? 'localhost' };
    return { kind: 'http', to: { socket: form.path }, path: '/', headers, ...expected };
  }
  const to = { host: address, port: form.port };
  if (form.kind === 'port')
    return {
      kind: 'port',
      to,
      needsReaction: written.connectOnly !== true,
      isFrequent: true,
      timeoutMs,
    };
  if (form.kind === 'dns') {
    const { name = '.', type } = form;
    return {
      kind: 'dns',
      to,
      name,
      type,
      needs: form.name === undefined ? 'reply' : 'record',
      timeoutMs,
    };
  }
  const name =
    written.host ?? (form.host === undefined || isIpAddress(form.host) ? undefined : form.host);
  const isUsualPort = form.port === (form.kind === 'https' ? 443 : 80);
  return {
    kind: 'http',
    to,
    path: form.path,
    headers: name === undefined ? undefined : { host: isUsualPort ? name : `${name}:${form.port}` },
    login: form.login,
    isFrequent: true,
    tls: form.kind === 'https' ? { name, trusts: trustOf(written, name) } : undefined,
    ...expected,
  };
}

/** The same for a check that runs seldom: it closes its connection in order, and a port only has to accept it. */
export function rareQuestion(asked: Asked, address: string): Question {
  const question = questionOf(
    { ...asked, written: { ...asked.written, connectOnly: true } },
    address,
  );
  return 'isFrequent' in question ? { ...question, isFrequent: false } : question;
}

/** Without a name no public CA can confirm the server, so only the dates of its certificate count. */
function trustOf({ verify, ca }: Demands, name: string | undefined): TlsDemands['trusts'] {
  if (verify === false) return 'anything';
  if (ca !== undefined) return { file: ca };
  return name === undefined || name === 'localhost' ? 'dates' : 'system';
}

/** Equal for two checks that ask the same and expect the same. It may contain a password, so store only its hash. */
export function questionKey(check: HealthCheck): string {
  return canonicalJson(questionOf(check, check.floating?.address ?? check.ownAddress));
}

/** What is asked at an address, for people of every role: without password, query and command line. */
export function targetText({ form }: Pick<HealthCheck, 'form'>, address: string): string {
  if (form.kind === 'command') return 'its health command';
  if (form.kind === 'socket') return `unix:${form.path}`;
  const endpoint = addressText({ address, port: form.port });
  if (form.kind === 'port') return endpoint;
  if (form.kind === 'dns') return `dns://${endpoint}/${form.name ?? ''}`;
  const isUsualPort = form.port === (form.kind === 'https' ? 443 : 80);
  const authority = isUsualPort ? endpoint.replace(/:\d+$/, '') : endpoint;
  return `${form.kind}://${authority}${form.path.replace(/\?.*/, '')}`;
}
