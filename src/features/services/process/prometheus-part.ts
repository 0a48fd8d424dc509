import { isSameName, type ServiceInstance } from '../model/catalog.ts';
import type { CatalogCopy } from './agent/catalog-copy.ts';
import { type Route, read, routed } from './consul/routes.ts';
import type { HttpAnswer, HttpPart } from './http/call.ts';
import { Refusal } from './http/refusal.ts';

/** One entry of Prometheus' `http_sd`. */
interface TargetGroup {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

const path = '/v1/prometheus';

/** `/v1/prometheus` for all services, `/v1/prometheus/NAME` for one. */
export function prometheusPart(copy: CatalogCopy): HttpPart {
  const answer = (choose: (instance: ServiceInstance) => boolean): HttpAnswer => {
    const { catalog } = copy;
    // Prometheus keeps its list when it gets an error.
    if (catalog === undefined) throw new Refusal(503, 'this node does not know the services yet');
    const body = catalog.instances
      .filter((instance) => instance.port > 0 && choose(instance))
      .map((instance) => groupOf(instance, catalog.cluster));
    return { status: 200, body };
  };
  const routes: readonly Route[] = [
    read(path, () => answer(() => true)),
    read(`${path}/*`, (_, service) => answer((instance) => isSameName(instance.service, service))),
  ];
  return routed(routes);
}

/** Instances that do not work are in the list: monitoring must notice them. */
function groupOf(instance: ServiceInstance, cluster: string): TargetGroup {
  const { service, id, node = '', address, port, tags, meta, status } = instance;
  const prefix = '__meta_holdfast_';
  return {
    targets: [`${address.includes(':') ? `[${address}]` : address}:${port}`],
    labels: {
      [`${prefix}cluster`]: cluster,
      [`${prefix}service`]: service,
      [`${prefix}id`]: id,
      [`${prefix}node`]: node,
      [`${prefix}status`]: status,
      // With a comma at both ends, a rule can look for `,TAG,`.
      [`${prefix}tags`]: `,${tags.join(',')},`,
      ...Object.fromEntries(
        Object.entries(meta).map(([key, value]) => [
          `${prefix}meta_${key.replaceAll(/[^a-zA-Z0-9_]/g, '_')}`,
          value,
        ]),
      ),
    },
  };
}
