import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { settingsOf } from '../../model/resource-settings.ts';
import { primitivesOf, resourceById } from '../../model/resources.ts';
import type { ServiceInstance } from './model/catalog.ts';

/** How many instances of a service clients get. */
export interface ServiceReport {
  readonly service: string;
  readonly instances: number;
  readonly serving: number;
  /** Why the first of the others does not serve; undefined: all do, or there is none. */
  readonly reason?: string;
  /** The resource behind it; undefined: it is outside the cluster, or programs register it. */
  readonly resource?: ResourceId;
  /** Whether it is in the configuration. */
  readonly isConfigured: boolean;
}

/** Why an instance gets no clients; undefined: it gets some. */
export function troubleOf({ status, checks, node }: ServiceInstance): string | undefined {
  if (status !== 'critical') return undefined;
  const { output, name } = checks.find((check) => check.status === 'critical') ?? {};
  if (name === undefined) return node === undefined ? 'it does not answer' : `${node} is no member`;
  return output === '' ? `${name} is critical` : output;
}

/** Services of the configuration that clients cannot use. */
export function serviceProblems(status: StatusReport): readonly StatusProblem[] {
  return (status.services ?? []).flatMap((report) => {
    const { service, serving, reason, resource, isConfigured } = report;
    if (serving > 0 || !isConfigured || isMeant(status, resource)) return [];
    const why = reason === undefined ? '' : `: ${reason}`;
    const text = `no instance of service ${service} is available to clients${why}`;
    return [problem('critical', 'service-down', service, text, `holdfast service list ${service}`)];
  });
}

/** It is stopped on request, or is being started or stopped at this moment. */
function isMeant(
  { resources, defaults, facts, actions }: StatusReport,
  resource: ResourceId | undefined,
): boolean {
  const found = resource === undefined ? undefined : resourceById({ resources }, resource);
  if (found === undefined || resource === undefined) return false;
  const config = { resources, ...(defaults === undefined ? {} : { defaults }) };
  if (facts.halt !== undefined || settingsOf(config, resource).targetRole === 'stopped')
    return true;
  const parts = primitivesOf(found).map(({ id }) => id);
  const planned = actions.filter(({ blockedBy }) => blockedBy === undefined);
  return [...facts.orders, ...planned].some(
    ({ action, instance }) => action !== 'probe' && parts.includes(primitiveOf(instance)),
  );
}
