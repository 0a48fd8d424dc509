import { canonicalJson } from '../../../base/canonical-json.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { addressText } from '../../../model/network/address-port.ts';
import type { SectionWrite } from '../../../sections/section-request.ts';
import { isSameName, type ServiceStatus } from '../model/catalog.ts';
import type { Registration } from '../model/registration.ts';
import type { ServicesCommand } from './apply-services.ts';
import { outputOf } from './read-registration.ts';
import {
  addressKey,
  type MaintenanceOf,
  maintenanceKey,
  registrationKey,
  type ServicesState,
} from './services-state.ts';

/** Registrations on one node. */
export const REGISTRATIONS_MAX = 1000;
/** Characters of all registrations on one node, as JSON. */
export const REGISTERED_MAX = 2_000_000;
const REASON_MAX = 200;

type Write = SectionWrite<ServicesCommand>;

type Place = Pick<Registration, 'node' | 'id'>;

/** The result of a check on a node. */
interface Finding {
  readonly node: NodeId;
  readonly status: ServiceStatus;
  readonly output: string;
}

/** What a request for maintenance names. */
interface Named {
  readonly service?: string | undefined;
  readonly node?: NodeId | undefined;
  readonly id?: string | undefined;
}

interface Maintenance extends Named {
  readonly reason: string | undefined;
  readonly off: boolean;
}

export function deregistered({ registrations }: ServicesState, place: Place): Write {
  if (!registrations.has(registrationKey(place))) return unknownInstance(place);
  return { kind: 'append', command: { kind: 'deregister', ...place } };
}

function unknownInstance({ node, id }: Place): Write {
  return { kind: 'refuse', code: 'not-found', message: `${node} has registered no instance ${id}` };
}

export function registered(
  { registrations }: ServicesState,
  registration: Registration,
  config: ClusterConfig,
): Write {
  const { service, node } = registration;
  const declared = config.services?.filter(({ name }) => isSameName(name, service)) ?? [];
  if (declared.some(({ of }) => of !== undefined)) {
    const message = `the cluster itself runs the service ${service}, so programs cannot register instances of it`;
    return { kind: 'refuse', code: 'conflict', message, hint: 'use another name' };
  }
  if (declared.some(({ open }) => open === false)) {
    const message = `the service ${service} has \`open: false\`, so programs cannot register instances of it`;
    return { kind: 'refuse', code: 'conflict', message, hint: 'use another name' };
  }
  const size = JSON.stringify(registration).length;
  const key = registrationKey(registration);
  const before = registrations.get(key);
  if (before !== undefined && canonicalJson(before.registration) === canonicalJson(registration)) {
    return { kind: 'unchanged' };
  }
  const others = [...registrations.entries()].filter(
    ([other, held]) => other !== key && held.registration.node === node,
  );
  const limit = { kind: 'refuse', code: 'conflict', hint: 'deregister others first' } as const;
  if (others.length >= REGISTRATIONS_MAX) {
    const message = `${node} has ${others.length} registered instances, and may have ${REGISTRATIONS_MAX}`;
    return { ...limit, message };
  }
  const total = others.reduce((sum, [, held]) => sum + held.size, size);
  if (total > REGISTERED_MAX) {
    const message = `the registrations of ${node} would have ${total} characters, and may have ${REGISTERED_MAX}`;
    return { ...limit, message };
  }
  return { kind: 'append', command: { kind: 'register', registration } };
}

export function reported(
  { registrations }: ServicesState,
  news: Place & Finding & { readonly check: string; readonly incarnation: number },
): Write {
  const held = registrations.get(registrationKey(news));
  if (held === undefined) return unknownInstance(news);
  const check = held.registration.checks.find(({ id }) => id === news.check);
  if (check === undefined) {
    return { kind: 'refuse', code: 'not-found', message: `${news.id} has no check ${news.check}` };
  }
  const isSame = check.status === news.status && check.incarnation === news.incarnation;
  if (isSame && check.output === news.output) return { kind: 'unchanged' };
  return { kind: 'append', command: { kind: 'status', ...news } };
}

export function judged(
  state: ServicesState,
  {
    service,
    address,
    ...verdict
  }: Finding & { readonly service: string; readonly address: string },
  { config }: { readonly config: ClusterConfig },
): Write {
  const configured = config.services?.find(({ name }) => name === service);
  if (configured?.at?.some((item) => addressText(item) === address) !== true) {
    const message = `service ${service} has no address ${address.slice(0, 60)}`;
    return { kind: 'refuse', code: 'not-found', message };
  }
  const known = state.addresses.get(addressKey({ service, address }));
  const before = known?.verdicts.find((item) => item.node === verdict.node);
  if (before?.status === verdict.status && before.output === verdict.output) {
    return { kind: 'unchanged' };
  }
  return { kind: 'append', command: { kind: 'verdict', service, address, verdict } };
}

export function maintenanceFault({
  service,
  node,
  id,
  reason = '',
  off,
}: Maintenance): string | undefined {
  if (service === undefined && node === undefined && id === undefined) {
    return 'service, node or id is missing: what is in maintenance?';
  }
  if (off) return undefined;
  const { length } = reason.trim();
  if (length === 0) return 'reason is missing: others see it in the list';
  return length > REASON_MAX ? `reason has more than ${REASON_MAX} characters` : undefined;
}

export function maintained(
  state: ServicesState,
  { service, node, id, off, reason: text }: Maintenance,
  { by }: { readonly by: string },
): Write {
  const of: MaintenanceOf = {
    ...(service === undefined ? {} : { service }),
    ...(node === undefined ? {} : { node }),
    ...(id === undefined ? {} : { id }),
  };
  const known = state.maintenance.get(maintenanceKey(of));
  const reason = off ? undefined : outputOf(text);
  if (known?.reason === reason) return { kind: 'unchanged' };
  return { kind: 'append', command: { kind: 'maintenance', of, reason, by } };
}

/** What is in maintenance, in words: `web on alpha`. */
export function maintenanceText({ service, node, id }: Named): string {
  const what = id ?? service ?? 'all services';
  return node === undefined ? what : `${what} on ${node}`;
}
