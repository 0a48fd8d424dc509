import { addressText } from '../../model/address-port.ts';
import type { NodeId } from '../../model/ids.ts';
import { nameFault } from '../../model/name-fault.ts';
import type { Section } from '../../sections/section.ts';
import { applyServices, type ServicesCommand } from './state/apply-services.ts';
import { forgetJoined } from './state/joined-services.ts';
import { OverdueChecks } from './state/overdue-checks.ts';
import { idFault, readRegistration, statusFault } from './state/read-registration.ts';
import {
  deregistered,
  judged,
  maintained,
  maintenanceFault,
  maintenanceOf,
  maintenanceText,
  registered,
  reported,
} from './state/service-writes.ts';
import {
  addItem,
  addressKey,
  emptyServices,
  itemsOf,
  type ServicesItem,
  type ServicesState,
} from './state/services-state.ts';

/** Services that programs have registered, maintenance of services, and the state of addresses outside the cluster. */
export const services: Section<ServicesState, ServicesCommand, ServicesItem, OverdueChecks> = {
  name: 'services',
  level: 7,
  requests: {
    registrations: {
      kind: 'read',
      role: 'register',
      keys: ['node'],
      means: 'the registrations on a node, each with its checks',
      check: ({ node }) => nameFault(node, 'node'),
      read: ({ registrations }, { node }) =>
        [...registrations.values()]
          .map(({ registration }) => registration)
          .filter((registration) => registration.node === node),
    },
    'in-maintenance': {
      kind: 'read',
      role: 'view',
      keys: [],
      means: 'what `maintenance` has taken off the list, with the `reason`',
      read: ({ maintenance }) => [...maintenance.values()],
    },
    register: {
      kind: 'write',
      role: 'register',
      keys: ['node', 'id', 'service', 'address', 'port', 'tags', 'meta', 'weights', 'checks'],
      means: '`done`. It replaces the registration with the same `node` and `id`',
      check: (body) => {
        const read = readRegistration(body);
        return typeof read === 'string' ? read : undefined;
      },
      text: () => undefined,
      write: (state, body, { config }) => registered(state, readRegistration(body), config),
    },
    deregister: {
      kind: 'write',
      role: 'register',
      keys: ['node', 'id'],
      check: ({ node, id }) => nameFault(node, 'node') ?? idFault(id),
      text: () => undefined,
      write: deregistered,
    },
    status: {
      kind: 'write',
      role: 'register',
      keys: ['node', 'id', 'check', 'status', 'output', 'incarnation'],
      means: '`done`. For changes of a check only: equal reports are no log entry',
      check: ({ node, id, check, status, incarnation }) =>
        nameFault(node, 'node') ??
        idFault(id) ??
        (typeof check === 'string' ? undefined : 'check must be the id of a check') ??
        statusFault(status) ??
        (Number.isInteger(incarnation) ? undefined : 'incarnation must be a whole number'),
      text: () => undefined,
      write: reported,
    },
    verdict: {
      kind: 'write',
      role: 'register',
      keys: ['node', 'service', 'address', 'status', 'output'],
      means: '`done`. What a node has found out about an address in `services:`',
      check: ({ node, service, address, status }) =>
        nameFault(node, 'node') ??
        nameFault(service, 'service') ??
        (typeof address === 'string' ? undefined : 'address must be a text') ??
        statusFault(status),
      text: () => undefined,
      write: judged,
    },
    maintenance: {
      kind: 'write',
      role: 'operate',
      keys: ['service', 'node', 'id', 'reason', 'off'],
      means:
        '`done`. Clients do not get these instances until the same request with `off: true`. `id` is that of an instance',
      check: maintenanceFault,
      text: ({ reason, off, ...body }) =>
        off === true
          ? `end the maintenance of ${maintenanceText(maintenanceOf(body))}`
          : `put ${maintenanceText(maintenanceOf(body))} into maintenance`,
      write: maintained,
    },
  },

  empty: emptyServices,
  apply: applyServices,
  save: itemsOf,
  load(state, items): void {
    for (const item of items) addItem(state, item);
  },
  configured(state, entry): void {
    const { config } = entry;
    forgetJoined(state, entry);
    const present = new Set(
      (config?.services ?? []).flatMap(({ name: service, at = [] }) =>
        at.map((address) => addressKey({ service, address: addressText(address) })),
      ),
    );
    for (const key of state.addresses.keys()) if (!present.has(key)) state.addresses.delete(key);
  },
  removed: forgetNode,
  lead: () => new OverdueChecks(),
  metrics: ({ registrations }) =>
    registrations.size === 0
      ? []
      : [
          {
            name: 'service_registrations',
            help: 'instances of services that programs have registered',
            value: registrations.size,
          },
        ],
};

function forgetNode(state: ServicesState, gone: NodeId): void {
  state.changes += 1;
  for (const [key, { registration }] of state.registrations) {
    if (registration.node === gone) state.registrations.delete(key);
  }
  for (const [key, { node }] of state.maintenance) {
    if (node === gone) state.maintenance.delete(key);
  }
  for (const [key, item] of state.addresses) {
    const verdicts = item.verdicts.filter(({ node }) => node !== gone);
    state.addresses.set(key, { ...item, verdicts });
  }
}
