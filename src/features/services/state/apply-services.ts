import { addressText } from '../../../model/network/address-port.ts';
import { applied, type Outcome, refused, unchanged } from '../../../model/outcome.ts';
import type { SectionEntry } from '../../../sections/section.ts';
import type { RegisteredCheck, Registration } from '../model/registration.ts';
import { addressProbes, commonFinding } from './address-probes.ts';
import { closedText, noteJoined } from './joined-services.ts';
import {
  type AddressVerdict,
  addItem,
  addressKey,
  type MaintenanceOf,
  maintenanceKey,
  registrationKey,
  type ServicesState,
} from './services-state.ts';

type Place = Pick<Registration, 'node' | 'id'>;

export type ServicesCommand =
  | { readonly kind: 'register'; readonly registration: Registration }
  | ({ readonly kind: 'deregister' } & Place)
  | ({ readonly kind: 'status'; readonly check: string } & Place & CheckNews)
  /** The instances were critical for as long as each of them may be. */
  | { readonly kind: 'remove-overdue'; readonly instances: readonly OverdueInstance[] }
  | {
      readonly kind: 'verdict';
      readonly service: string;
      readonly address: string;
      readonly verdict: AddressVerdict;
    }
  /** Without a reason it ends. */
  | {
      readonly kind: 'maintenance';
      readonly of: MaintenanceOf;
      readonly reason: string | undefined;
      readonly by: string;
    };

type CheckNews = Pick<RegisteredCheck, 'status' | 'output' | 'incarnation'>;

export interface OverdueInstance extends Place {
  readonly check: string;
  readonly criticalMs: number;
}

type Of<K extends ServicesCommand['kind']> = Extract<ServicesCommand, { readonly kind: K }>;

export function applyServices(
  state: ServicesState,
  command: ServicesCommand,
  entry: SectionEntry,
): Outcome {
  switch (command.kind) {
    case 'register':
      return register(state, command.registration, entry);
    case 'deregister':
      return remove(state, command, entry) ? applied : unchanged;
    case 'status':
      return changeStatus(state, command);
    case 'remove-overdue':
      return removeOverdue(state, command, entry);
    case 'verdict':
      return judge(state, command, entry);
    case 'maintenance':
      return maintain(state, command, entry);
  }
}

function register(state: ServicesState, registration: Registration, entry: SectionEntry): Outcome {
  const { index, isMember } = entry;
  const { node, service } = registration;
  if (!isMember(node)) return refused('not-found', `there is no node ${node}`);
  const closed = closedText(state, service, entry);
  if (closed !== undefined) return refused('conflict', closed);
  noteJoined(state, service, entry);
  const before = state.registrations.get(registrationKey(registration));
  const createdAt = before?.registration.service === service ? before.createdAt : index;
  const size = JSON.stringify(registration).length;
  addItem(state, { kind: 'registration', registration, createdAt, size });
  return applied;
}

function remove(state: ServicesState, place: Place, entry: SectionEntry): boolean {
  const held = state.registrations.get(registrationKey(place));
  if (held !== undefined) noteJoined(state, held.registration.service, entry);
  state.changes += 1;
  return state.registrations.delete(registrationKey(place));
}

/** A report from before the last boot of the node may arrive after a newer one. */
function changeStatus(
  state: ServicesState,
  { check: id, status, output, incarnation, ...place }: Of<'status'>,
): Outcome {
  const held = state.registrations.get(registrationKey(place));
  const check = held?.registration.checks.find((item) => item.id === id);
  if (held === undefined || check === undefined || incarnation < check.incarnation) {
    return unchanged;
  }
  const { registration } = held;
  const checks = registration.checks.map((item) =>
    item === check ? { ...item, status, output, incarnation } : item,
  );
  addItem(state, { ...held, registration: { ...registration, checks } });
  return applied;
}

function removeOverdue(
  state: ServicesState,
  { instances }: Of<'remove-overdue'>,
  entry: SectionEntry,
): Outcome {
  const gone = instances.filter(({ node, id, check, criticalMs }) => {
    const { service } = state.registrations.get(registrationKey({ node, id }))?.registration ?? {};
    if (service === undefined || !remove(state, { node, id }, entry)) return false;
    entry.record({ kind: 'service-removed', service, node, id, check, criticalMs });
    return true;
  });
  return gone.length === 0 ? unchanged : applied;
}

function judge(
  state: ServicesState,
  { service, address, verdict }: Of<'verdict'>,
  { config, isMember, members, record }: SectionEntry,
): Outcome {
  const configured = config?.services?.find(({ name }) => name === service);
  if (config === undefined || configured === undefined || !isMember(verdict.node)) return unchanged;
  const before = state.addresses.get(addressKey({ service, address }));
  const others = (before?.verdicts ?? []).filter(({ node }) => node !== verdict.node);
  const item = { kind: 'address', service, address, verdicts: [...others, verdict] } as const;
  const { nodes } = config;
  const probe = addressProbes({ services: [configured], nodes }, members()).find(
    (one) => addressKey({ service, address: addressText(one) }) === addressKey(item),
  );
  const common = probe === undefined ? undefined : commonFinding(probe, item);
  const agreed = common ?? before?.agreed;
  addItem(state, { ...item, ...(agreed === undefined ? {} : { agreed }) });
  const wasDown = before?.agreed?.status === 'critical';
  const isDown = agreed?.status === 'critical';
  if (isDown !== wasDown && (before?.agreed !== undefined || isDown)) {
    const text = isDown ? agreed.output : undefined;
    record({ kind: 'service-address', service, address, text, nodes: probe?.nodes ?? [] });
  }
  return applied;
}

function maintain(
  state: ServicesState,
  { of, reason, by }: Of<'maintenance'>,
  { atMs: sinceMs, isMember, record }: SectionEntry,
): Outcome {
  if (of.node !== undefined && !isMember(of.node)) {
    return refused('not-found', `there is no node ${of.node}`);
  }
  const key = maintenanceKey(of);
  if (state.maintenance.get(key)?.reason === reason) return unchanged;
  state.changes += 1;
  if (reason === undefined) state.maintenance.delete(key);
  else state.maintenance.set(key, { kind: 'maintenance', ...of, reason, by, sinceMs });
  record({ kind: 'service-maintenance', ...of, text: reason, by });
  return applied;
}
