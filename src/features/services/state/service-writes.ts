import { canonicalJson } from '../../../base/canonical-json.ts';
import { addressText } from '../../../model/address-port.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { nodeId } from '../../../model/ids.ts';
import { nameFault } from '../../../model/name-fault.ts';
import type { Body, SectionWrite } from '../../../sections/section.ts';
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

export function deregistered({ registrations }: ServicesState, body: Body): Write {
  if (!registrations.has(keyOf(body))) return unknownInstance(body);
  return { kind: 'append', command: { kind: 'deregister', ...placeOf(body) } };
}

function placeOf({ node, id }: Body): Pick<Registration, 'node' | 'id'> {
  return { node: nodeId(String(node)), id: String(id) };
}

function keyOf(body: Body): string {
  return registrationKey(placeOf(body));
}

function unknownInstance(body: Body): Write {
  const { node, id } = placeOf(body);
  return { kind: 'refuse', code: 'not-found', message: `${node} has registered no instance ${id}` };
}

export function registered(
  { registrations }: ServicesState,
  registration: Registration | string,
  config: ClusterConfig,
): Write {
  if (typeof registration === 'string') {
    return { kind: 'refuse', code: 'conflict', message: registration };
  }
  const { service, node } = registration;
  const own = config.services?.find(({ name, of }) => name === service && of !== undefined);
  if (own !== undefined) {
    const message = `the cluster itself runs the service ${service}, so programs cannot register instances of it`;
    return { kind: 'refuse', code: 'conflict', message, hint: 'use another name' };
  }
  if (config.services?.some(({ name, open }) => name === service && open === false)) {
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

export function reported({ registrations }: ServicesState, body: Body): Write {
  const held = registrations.get(keyOf(body));
  const check = held?.registration.checks.find(({ id }) => id === body.check);
  if (held === undefined) return unknownInstance(body);
  if (check === undefined) {
    const message = `${held.registration.id} has no check ${String(body.check)}`;
    return { kind: 'refuse', code: 'not-found', message };
  }
  const status = body.status as RegisteredStatus;
  const news = { status, output: outputOf(body.output), incarnation: Number(body.incarnation) };
  const isSame = check.status === news.status && check.incarnation === news.incarnation;
  if (isSame && check.output === news.output) return { kind: 'unchanged' };
  return {
    kind: 'append',
    command: { kind: 'status', ...placeOf(body), check: check.id, ...news },
  };
}

type RegisteredStatus = Registration['checks'][number]['status'];

export function judged(
  state: ServicesState,
  body: Body,
  { config }: { readonly config: ClusterConfig },
): Write {
  const service = String(body.service);
  const address = String(body.address);
  const configured = config.services?.find(({ name }) => name === service);
  if (configured?.at?.some((item) => addressText(item) === address) !== true) {
    const message = `service ${service} has no address ${address.slice(0, 60)}`;
    return { kind: 'refuse', code: 'not-found', message };
  }
  const node = nodeId(String(body.node));
  const status = body.status as RegisteredStatus;
  const verdict = { node, status, output: outputOf(body.output) };
  const known = state.addresses.get(addressKey({ service, address }));
  const before = known?.verdicts.find((item) => item.node === node);
  if (before?.status === verdict.status && before.output === verdict.output) {
    return { kind: 'unchanged' };
  }
  return { kind: 'append', command: { kind: 'verdict', service, address, verdict } };
}

export function maintenanceFault({ service, node, id, reason, off }: Body): string | undefined {
  if (service === undefined && node === undefined && id === undefined) {
    return 'service, node or id is missing: what is in maintenance?';
  }
  const wrong =
    (service === undefined ? undefined : nameFault(service, 'service')) ??
    (node === undefined ? undefined : nameFault(node, 'node')) ??
    (id === undefined || (typeof id === 'string' && id.length <= 300 && !/\s/.test(id))
      ? undefined
      : 'id must be that of an instance');
  if (wrong !== undefined || off === true) return wrong;
  if (off !== undefined && off !== false) return 'off must be true or false';
  const text = typeof reason === 'string' ? reason.trim() : '';
  if (text === '') return 'reason is missing: others see it in the list';
  return text.length > REASON_MAX ? `reason has more than ${REASON_MAX} characters` : undefined;
}

export function maintenanceOf({ service, node, id }: Body): MaintenanceOf {
  return {
    ...(service === undefined ? {} : { service: String(service) }),
    ...(node === undefined ? {} : { node: nodeId(String(node)) }),
    ...(id === undefined ? {} : { id: String(id) }),
  };
}

export function maintained(
  state: ServicesState,
  body: Body,
  { by }: { readonly by: string },
): Write {
  const of = maintenanceOf(body);
  const known = state.maintenance.get(maintenanceKey(of));
  const reason = body.off === true ? undefined : outputOf(body.reason);
  if (known?.reason === reason) return { kind: 'unchanged' };
  return { kind: 'append', command: { kind: 'maintenance', of, reason, by } };
}

/** What is in maintenance, in words: `web on alpha`. */
export function maintenanceText({ service, node, id }: MaintenanceOf): string {
  const what = id ?? service ?? 'all services';
  return node === undefined ? what : `${what} on ${node}`;
}
