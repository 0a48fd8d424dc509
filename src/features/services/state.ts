import type { NodeId } from '../../model/ids.ts';
import { addressText } from '../../model/network/address-port.ts';
import type { Section } from '../../sections/section.ts';
import { applyServices, type ServicesCommand } from './state/apply-services.ts';
import { forgetJoined } from './state/joined-services.ts';
import { OverdueChecks } from './state/overdue-checks.ts';
import { requests } from './state/requests.ts';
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
  requests,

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
