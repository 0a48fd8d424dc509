import { type Instant, msBetween } from '../../base/instant.ts';
import { isInterrupted, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { isWarm } from '../../model/resources/warm-standby.ts';
import { bindingAttribute, isBindingAttribute, isWildcard, readBinding } from './model/binding.ts';
import { healthLine } from './model/health-line.ts';
import { watchedServers } from './model/watched-servers.ts';
import {
  bindingProtocol,
  DNS_PORT,
  type ExposedPort,
  exposedProtocol,
  LASTING_MS,
  type PortNews,
  placeKey,
} from './model.ts';
import { type Service, servicesIn } from './node/services.ts';
import type { BindingReport } from './problems/bindings.ts';
import type { PortReport } from './problems.ts';
import { exposed, isKnown } from './state.ts';

export const featureNode: FeatureNode = {
  part: (around) => new PortNewsPart(around),
  report({ state }) {
    const ports = exposed.save(state.sections.of(exposed));
    const hasBindings = state
      .facts()
      .members.some(({ attributes = {} }) => Object.keys(attributes).some(isBindingAttribute));
    if (ports.length === 0 && !hasBindings) return {};
    const services = servicesIn(state);
    const byServer = Map.groupBy(ports, ({ server }) => server);
    const exposedPorts = services.flatMap((service) =>
      (byServer.get(service.server.primitive.id) ?? [])
        .filter(({ address }) => service.addresses.includes(address))
        .map((port) => reportOf(port, service)),
    );
    const bindings = services.flatMap((service) => bindingOf(service, state) ?? []);
    return { ...(ports.length > 0 && { exposedPorts }), ...(bindings.length > 0 && { bindings }) };
  },
};

function bindingOf(service: Service, state: ClusterState): BindingReport | undefined {
  const { server, holder, addresses, run } = service;
  const { primitive, checkedBy } = server;
  const binding = readBinding(
    state.member(holder)?.attributes?.[bindingAttribute(primitive.id)],
    run,
  );
  if (binding === undefined) return undefined;
  const { kind, sockets } = binding;
  const dns = kind === 'udp' ? sockets.find(({ port }) => port === DNS_PORT) : undefined;
  const isOfFamily = (it: string): boolean => it.includes(':') === dns?.address.includes(':');
  const address =
    dns && (isWildcard(dns) ? (addresses.find(isOfFamily) ?? addresses[0]) : dns.address);
  const health = address && healthLine({ address, port: DNS_PORT }, server);
  const top = chainTo(state.config?.resources ?? [], primitive.id).at(-1);
  const copiedBy =
    top?.kind === 'clone' || isWarm(top) ? { kind: top.kind, id: top.id } : undefined;
  return { server: primitive.id, holder, addresses, kind, sockets, health, checkedBy, copiedBy };
}

/** What the holder finds counts alone. Other nodes must all fail, because the fault may be that of one of them. */
function reportOf(exposedPort: ExposedPort, service: Service): PortReport {
  const { server, address, port, wasOpen } = exposedPort;
  const { holder, observers, run } = service;
  const faults = exposedPort.faults.filter((fault) => fault.run === run);
  const own = faults.find(({ node }) => node === holder);
  const seen = faults.filter(({ node }) => observers.includes(node));
  const cause = (own ?? (seen.length === observers.length ? seen[0] : undefined))?.cause;
  const { checkedBy, declared } = service.server;
  // A kind that judges its servers also notices one that hangs.
  const needsCheck =
    declared === undefined && !kindOf(service.server.primitive.agent).watchesCopies;
  const health = needsCheck ? healthLine(exposedPort, service.server) : undefined;
  const report = { server, address, port, wasOpen, holder, observers, cause, health, checkedBy };
  return service.mustBeOpen ? { ...report, mustBeOpen: true } : report;
}

/** Puts the news of the port into the log. */
class PortNewsPart implements NodePart {
  readonly #around: Pick<PartAround, 'proposals' | 'attributes'>;
  #interruptedAt: Instant | undefined;

  constructor(around: PartAround) {
    this.#around = around;
  }

  advance(context: NodeContext): void {
    if (isInterrupted(context)) this.#interruptedAt = context.now;
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const binding = bindingProtocol.answerIn(input);
    if (binding !== undefined && (binding.value === undefined || !this.#isEarly(context)))
      this.#around.attributes.setOwn(binding.attribute, binding.value, context);
    const command = exposedProtocol.answerIn(input);
    if (command === undefined) return;
    const { self, wallMs: atMs, now } = context;
    if (command.kind === 'fault' && this.#isEarly(context)) return;
    const isDone = (state: ClusterState): boolean =>
      isKnown(state.sections.of(exposed), command) ||
      (command.kind === 'listens' && !watchedServers(state).has(command.server));
    const entry = { kind: 'section', section: exposed.name, command, by: self, atMs } as const;
    this.#around.proposals.drop(keyOf(command));
    this.#around.proposals.add(keyOf(command), entry, isDone, now);
  }

  /** The port repeats a finding that outlasts an interruption. */
  #isEarly(context: NodeContext): boolean {
    this.advance(context);
    return (
      this.#interruptedAt !== undefined && msBetween(this.#interruptedAt, context.now) < LASTING_MS
    );
  }
}

/** News replace earlier ones with the same key. */
function keyOf(news: PortNews): string {
  if (news.kind === 'listens') return `exposed listens ${news.server}`;
  return `exposed ${news.kind === 'open' ? 'open' : 'fault'} ${placeKey(news)}`;
}
