import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { healthChecks } from '../../model/health/health-checks.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { addressText } from '../../model/network/address-port.ts';
import type { Remedy } from '../../model/quorum/survival.ts';
import { listText } from '../../model/reason-text.ts';
import { DNS_PORT, type ExposedPort, type PortCause } from './model.ts';
import { type BindingReport, bindingAdvice, bindingProblems } from './problems/bindings.ts';
import { setHealth } from './problems/set-health.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** The ports behind floating addresses of the running resources whose `health` asks none. Undefined: none is known. */
    readonly exposedPorts?: readonly PortReport[];
    /** Those of these resources that serve their address by UDP, or do not listen at it. Undefined: there are none. */
    readonly bindings?: readonly BindingReport[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly exposed: ExposedProblemCode;
  }
}

export interface PortReport extends Omit<ExposedPort, 'faults'> {
  readonly holder: NodeId;
  readonly observers: readonly NodeId[];
  /** Undefined: nothing is known to be wrong. */
  readonly cause?: PortCause | undefined;
  /** A value of `health` that asks this port. Undefined: the server is a balancer, which has no such setting. */
  readonly health?: string | undefined;
  /** The resource whose `health` checks the server by a command or a socket. */
  readonly checkedBy?: ResourceId | undefined;
  /** It is the port of a farm, and fails even if it has never been open. */
  readonly mustBeOpen?: true;
}

type ExposedProblemCode = 'port-fails';

export const featureStatus: FeatureStatus<ExposedProblemCode> = {
  problems: (status) => [
    ...(status.bindings ?? []).flatMap(bindingProblems),
    ...byServer(status, ({ kind }) => kind !== 'udp').flatMap(problemsOf),
  ],
  advice: (status, config) => [
    ...(status.bindings ?? []).flatMap(bindingAdvice),
    ...byServer(status, ({ kind, health }) => kind !== 'udp' || health !== undefined).flatMap(
      adviceOf,
    ),
    ...dnsAdvice(config),
  ],
  meanings: {
    'port-fails':
      'a resource runs, but does not listen at its floating address, or its port there does not accept connections, or no longer those of other nodes. Without `health` nothing is restarted or moved.',
  },
};

/** Leaves out the servers about which their binding says more. */
function byServer(
  { exposedPorts = [], bindings = [] }: StatusReport,
  saysMore: (binding: BindingReport) => boolean,
): readonly (readonly PortReport[])[] {
  const told = new Set(bindings.filter(saysMore).map(({ server }) => server));
  const ports = exposedPorts.filter(({ server }) => !told.has(server));
  return [...Map.groupBy(ports, ({ server, holder }) => `${server} ${holder}`).values()];
}

function dnsAdvice(config: ClusterConfig): readonly Remedy[] {
  return healthChecks(config).flatMap(({ subject, form }) => {
    if (form.kind !== 'port' || form.port !== DNS_PORT) return [];
    const text = `the health check of ${subject} asks port ${DNS_PORT} by TCP, so it passes even if DNS clients, which use UDP, get no answer`;
    const at = form.host && addressText({ address: form.host, port: DNS_PORT });
    const health = at ? `dns://${at}` : 'dns';
    return [{ text, command: setHealth(subject, health) }];
  });
}

/** For a resource without a problem. Other nodes would ask a port that is closed to them in vain. */
function adviceOf(ports: readonly PortReport[]): readonly Remedy[] {
  const first = ports.find(({ wasOpen }) => wasOpen) ?? ports[0];
  if (first === undefined || ports.some(({ cause }) => cause !== undefined)) return [];
  const { server, holder, observers, checkedBy, health } = first;
  // A command may ask the port itself.
  if (checkedBy !== undefined) return [];
  const closed = ports.filter(({ wasOpen }) => !wasOpen && observers.length > 0).map(addressText);
  const unreached =
    closed.length === 0
      ? []
      : [
          `no other node has reached ${listText(closed)} yet: check the firewall of ${holder} first, and that the nodes have nftables`,
        ];
  if (health === undefined)
    return unreached.map((text) => ({ text: `${server}: ${text}`, command: listRules(holder) }));
  const text = [
    `${server} listens at ${listText(ports.map(addressText))} and has no health check: if it hangs, it is not restarted or moved`,
    ...unreached,
  ].join('; ');
  return [{ text, command: setHealth(server, health) }];
}

/** One for each resource and holder, about its first port that fails. */
function problemsOf(ports: readonly PortReport[]): readonly StatusProblem[] {
  const failing = ports.filter(({ cause }) => cause !== undefined);
  const [first] = failing;
  if (first?.cause === undefined) return [];
  const { server, holder, checkedBy, health } = first;
  const more = failing.length === 1 ? '' : ` (and ${failing.length - 1} more of its ports)`;
  const fault = `${faultText(first, first.cause)}${more}`;
  const isClosed = first.cause === 'refused' || first.cause === 'dropped';
  if (health === undefined && !isClosed) {
    const logs = `holdfast logs --resource=${server}`;
    const text = `${fault}. The server may hang or be overloaded`;
    return [
      problem(
        'warning',
        'port-fails',
        server,
        first.cause === 'not-listening' ? fault : text,
        logs,
      ),
    ];
  }
  if (health === undefined) {
    const off = first.mustBeOpen
      ? '. If only clients may reach the farm, give it `watch-ports: false` in the configuration'
      : '';
    const text = `${fault}. Nothing is moved${off}`;
    return [problem('warning', 'port-fails', server, text, listRules(holder))];
  }
  const effect =
    checkedBy === undefined
      ? `${server} has no health check, so nothing is restarted or moved`
      : `Nothing is restarted or moved while the health check of ${checkedBy} passes`;
  const once = isClosed
    ? { text: 'if that is intended', command: `holdfast resource set ${server} health=off` }
    : { text: 'to repair it once', command: `holdfast resource restart ${server}` };
  const lasting = {
    text: 'once it works again, to let the cluster repair it next time',
    command: setHealth(checkedBy ?? server, health),
  };
  // `health=off` would also remove the check that the resource has.
  const remedies = isClosed && checkedBy !== undefined ? [lasting] : [once, lasting];
  return [
    {
      ...problem('warning', 'port-fails', server, `${fault}. ${effect}`, lasting.command),
      remedies,
    },
  ];
}

function faultText(report: PortReport, cause: PortCause): string {
  const { server, holder, port } = report;
  const place = addressText(report);
  const others = listText(report.observers);
  const firewall = `check the firewall of ${holder} for TCP port ${port}`;
  const texts: Readonly<Record<PortCause, string>> = {
    'not-listening': `${server} runs on ${holder}, but does not listen at ${place}`,
    'not-accepting': `${server} on ${holder} does not accept the connections that wait at ${place}`,
    silent: `${server} on ${holder} does not react to connections from ${others} to ${place}`,
    refused: `${holder} refuses connections from ${others} to ${server} at ${place}: ${firewall}`,
    dropped: `connections from ${others} to ${server} at ${place} get no answer: ${firewall}`,
  };
  return texts[cause];
}

function listRules(holder: NodeId): string {
  return `on ${holder}: nft list ruleset`;
}
