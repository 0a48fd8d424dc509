import { type Instant, msBetween } from '../../base/instant.ts';
import { isInterrupted, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { PendingProposals } from '../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { healthLine } from './model/health-line.ts';
import { watchedServers } from './model/watched-servers.ts';
import { type ExposedPort, exposedProtocol, LASTING_MS, type PortNews, placeKey } from './model.ts';
import { type Service, servicesIn } from './node/services.ts';
import type { PortReport } from './problems.ts';
import { exposed, isKnown } from './state.ts';

export const featureNode: FeatureNode = {
  part: ({ proposals }) => new PortNewsPart(proposals),
  report({ state }) {
    const ports = exposed.save(state.sections.of(exposed));
    if (ports.length === 0) return {};
    const byServer = Map.groupBy(ports, ({ server }) => server);
    const exposedPorts = servicesIn(state).flatMap((service) =>
      (byServer.get(service.server.primitive.id) ?? [])
        .filter(({ address }) => service.addresses.includes(address))
        .map((port) => reportOf(port, service)),
    );
    return { exposedPorts };
  },
};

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
  return { server, address, port, wasOpen, holder, observers, cause, health, checkedBy };
}

/** Puts the news of the port into the log. */
class PortNewsPart implements NodePart {
  readonly #proposals: PendingProposals;
  #interruptedAt: Instant | undefined;

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  advance(context: NodeContext): void {
    if (isInterrupted(context)) this.#interruptedAt = context.now;
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const command = exposedProtocol.answerIn(input);
    if (command === undefined) return;
    const { self, wallMs: atMs, now } = context;
    this.advance(context);
    // The port repeats a fault that outlasts an interruption.
    const isEarly =
      this.#interruptedAt !== undefined && msBetween(this.#interruptedAt, now) < LASTING_MS;
    if (command.kind === 'fault' && isEarly) return;
    const isDone = (state: ClusterState): boolean =>
      isKnown(state.sections.of(exposed), command) ||
      (command.kind === 'listens' && !watchedServers(state).has(command.server));
    const entry = { kind: 'section', section: exposed.name, command, by: self, atMs } as const;
    this.#proposals.drop(keyOf(command));
    this.#proposals.add(keyOf(command), entry, isDone, now);
  }
}

/** News replace earlier ones with the same key. */
function keyOf(news: PortNews): string {
  if (news.kind === 'listens') return `exposed listens ${news.server}`;
  return `exposed ${news.kind === 'open' ? 'open' : 'fault'} ${placeKey(news)}`;
}
