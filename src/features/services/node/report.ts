import type { StatusReport } from '../../../api/requests.ts';
import { sortedTexts } from '../../../base/order.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import type { DiscoveryPart } from '../model/discovery.ts';
import { type ServiceReport, troubleOf } from '../problems.ts';
import { catalogOf } from '../state/catalog.ts';
import { isKeptOpen } from '../state/joined-services.ts';
import { services } from '../state.ts';

/** The services of the configuration, and those that programs have registered. */
export function servicesReport({ state }: NodeContext): Pick<StatusReport, 'services'> {
  const { config, clusterId } = state;
  const held = state.sections.of(services);
  if (config === undefined || (config.services === undefined && held.registrations.size === 0)) {
    return {};
  }
  const { instances } = catalogOf({ clusterId, config, facts: state.facts(), services: held });
  const configured = new Map((config.services ?? []).map((service) => [service.name, service]));
  const byName = Map.groupBy(instances, ({ service }) => service);
  const names = sortedTexts(new Set([...configured.keys(), ...byName.keys()]));
  const reports = names.map((service): ServiceReport => {
    const all = byName.get(service) ?? [];
    const [reason] = all.flatMap((instance) => troubleOf(instance) ?? []);
    const declared = configured.get(service);
    const resource = declared?.of?.resource;
    return {
      service,
      instances: all.length,
      serving: all.filter(({ status }) => status !== 'critical').length,
      ...(reason === undefined ? {} : { reason }),
      ...(resource === undefined ? {} : { resource }),
      isConfigured: declared !== undefined,
      ...(declared !== undefined && isKeptOpen(held, declared) ? { isKeptOpen: true } : {}),
    };
  });
  return { services: reports };
}

export function listenReport({
  state: { config, level },
}: NodeContext): Pick<StatusReport, 'discoveryListen'> {
  const { listen = [], page = false } = config?.discovery ?? {};
  if (listen.length === 0) return {};
  const parts: DiscoveryPart[] = ['dns', 'services'];
  if (config?.coordination !== undefined && level < SAFE_DEFAULTS_LEVEL) parts.push('keys');
  if (page) parts.push('page');
  return { discoveryListen: { listen, parts } };
}
