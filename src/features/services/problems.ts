import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { CLOSED_SERVICES_LEVEL } from '../../model/levels.ts';
import { listText } from '../../model/reason-text.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import type { ServiceInstance } from './model/catalog.ts';
import type { DiscoveryPart } from './model/discovery.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: there are none. */
    readonly services?: readonly ServiceReport[];
    /** Undefined: `discovery` has no `listen`. */
    readonly discoveryListen?: ListenReport;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly services: ServiceProblemCode;
  }
}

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
  /** Programs can join it only because they did so earlier. */
  readonly isKeptOpen?: true;
}

/** What `listen` of `discovery:` opens to other machines without a token. */
export interface ListenReport {
  readonly listen: readonly string[];
  readonly parts: readonly DiscoveryPart[];
}

type ServiceProblemCode = 'service-down' | 'service-open' | 'discovery-open';

export const featureStatus: FeatureStatus<ServiceProblemCode> = {
  rank: 2,
  problems: (status) => [...serviceProblems(status), ...opennessProblems(status)],
  meanings: {
    'service-down': 'clients find no working instance of a service.',
    'service-open': 'programs have joined a service of the configuration, so they still can.',
    'discovery-open':
      '`listen` of `discovery:` opens several parts of the service to other machines.',
  },
  consequences: ['service-down'],
  names: {
    argument: 'service',
    inStatus: (status) => (status.services ?? []).map(({ service }) => service),
  },
};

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

const partTexts: Readonly<Record<DiscoveryPart, string>> = {
  dns: 'DNS',
  services: 'services',
  keys: 'all keys',
  page: 'the status page',
};

/** What is open although the configuration does not name it. The settings that end this need the newest feature level. */
function opennessProblems({
  services = [],
  discoveryListen,
  facts,
}: StatusReport): readonly StatusProblem[] {
  const canChoose = (facts.level ?? 1) >= CLOSED_SERVICES_LEVEL;
  const note = (
    code: ServiceProblemCode,
    about: string | undefined,
    text: string,
    choice: string,
  ): StatusProblem =>
    canChoose
      ? problem('note', code, about, `${text}: ${choice}`, 'holdfast config edit')
      : problem('note', code, about, text);
  const joined = services
    .filter(({ isKeptOpen }) => isKeptOpen)
    .map(({ service }) => {
      const text = `programs have joined the service ${service}, so they are still allowed to join it`;
      return note('service-open', service, text, 'give it "open: true" or "open: false"');
    });
  if (discoveryListen === undefined) return joined;
  const { listen, parts } = discoveryListen;
  const text = `machines that reach ${listText(listen)} can read ${listText(parts.map((part) => partTexts[part]))} without a token`;
  return [
    ...joined,
    note('discovery-open', undefined, text, 'to limit that, use "listen-for" instead of "listen"'),
  ];
}

/** The resource is stopped on request, or is being started or stopped at this moment. */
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
