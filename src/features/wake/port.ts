import { indexBy } from '../../base/index-by.ts';
import type { HeartView } from '../../core/membership/heart-protocol.ts';
import type { FeaturePort, Port, PortAround, PortMessage } from '../../daemon/port.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { addressIdentity } from '../../model/network/address-identity.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import type { Connection, Connections } from '../../model/network/client-connections.ts';
import { deviceOfAddresses } from '../../model/network/virtual-mac.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { journal } from '../../runtime/journal.ts';
import { readAddress } from '../../runtime/resources/address-parameters.ts';
import { ocf } from '../../runtime/resources/result.ts';
import { drainingNodes } from '../handover/state.ts';
import { OwnConnections } from './host/own-connections.ts';
import { wakeClients } from './host/wake-clients.ts';
import { wakesClients } from './model.ts';
import { ConnectionShare, type WakeMessage } from './port/connection-share.ts';

export const featurePort: FeaturePort = { open: (around) => new WakePort(around) };

/** Number of nodes that keep the connections of a holder. In a larger cluster the next holder asks them. */
const KEEPERS_MAX = 4;
/** Each call of `wakeClients` starts programs. The next one gathers addresses for this time for each call that still runs. */
const GATHER_MS = 50;

/**
 * Wakes the clients of the former holder of each floating address that this node takes. It follows the operations and not
 * the log, so it also works on the survivor of a pair, which has no quorum.
 */
class WakePort implements Port {
  readonly #around: PortAround;
  readonly #share: ConnectionShare;
  readonly #own: OwnConnections;
  readonly #held = new Map<InstanceId, readonly string[]>();
  #config: ClusterConfig | undefined;
  #view: HeartView | undefined;
  #nextLook: NodeJS.Immediate | undefined;
  /** Number of the calls of `wakeClients` that have not ended. */
  #waking = 0;
  /** The addresses that start in one moment are woken together. */
  #orphans: Map<string, ReadonlySet<Connection>> | undefined;
  /** The connections that a former holder still serves after a planned move. They are woken after its drain. */
  #draining = new Map<string, ReadonlySet<Connection>>();

  constructor(around: PortAround) {
    this.#around = around;
    this.#share = new ConnectionShare({
      keepers: () => this.#keepers(),
      send: around.send,
      onOrphans: (connections) => this.#wakeSoon(connections),
      nowMs: () => performance.now(),
    });
    this.#own = new OwnConnections({
      onListed: (connections) => this.#share.listed(connections),
    });
  }

  look(): void {
    this.#followConfig();
    this.#followAddresses();
    this.#share.look();
    if (this.#draining.size > 0) this.#wakeSoon(new Map());
  }

  finished(operation: Operation, { status, exitCode, outside }: OperationResult): void {
    const { instance, agent, action, parameters } = operation;
    if (!kindOf(agent).setsAddresses || action === 'validate-all' || outside) return;
    // The copies of a clone have the same address, each with connections that live.
    if (String(primitiveOf(instance)) !== instance) return;
    // The end of a lease removes addresses without a stop, so each start is a takeover.
    if (action === 'start') this.#share.release(this.#held.get(instance) ?? []);
    const isFine = exitCode === ocf.ok || exitCode === ocf.degraded;
    const isHeld = action !== 'stop' && action !== 'release' && status === 'done' && isFine;
    if (action === 'monitor' && isHeld === this.#held.has(instance)) return;
    if (isHeld) this.#held.set(instance, addressesIn(parameters));
    else this.#held.delete(instance);
    // The next start of the takeover goes first.
    clearImmediate(this.#nextLook);
    this.#nextLook = setImmediate(() => this.look());
  }

  receive(from: NodeId, message: PortMessage): void {
    if (message.feature === 'wake') this.#share.receive(from, message as WakeMessage);
  }

  viewed(view: HeartView): void {
    this.#view = view;
  }

  connected(peer: NodeId): void {
    this.#share.connected(peer);
  }

  close(): void {
    this.#held.clear();
    this.#followAddresses();
  }

  /** The survivor of a pair may have no log that says so. */
  readonly #isHeard = (node: NodeId): boolean =>
    this.#view?.peers.find((peer) => peer.node === node)?.heard !== false;

  #followConfig(): void {
    const { config, level } = this.#around.state();
    if (config === this.#config || config === undefined) return;
    this.#config = config;
    const floating = allPrimitives(config).filter(({ agent }) => kindOf(agent).setsAddresses);
    const configured = new Set(floating.flatMap(({ parameters }) => addressesIn(parameters)));
    this.#share.keepOnly((address) => wakesClients(config, level) && configured.has(address));
  }

  #followAddresses(): void {
    const { config, level } = this.#around.state();
    const held = new Set(wakesClients(config, level) ? [...this.#held.values()].flat() : []);
    const known = new Set(this.#share.addresses);
    const taken = [...held].filter((address) => !known.has(address));
    const released = [...known].filter((address) => !held.has(address));
    if (taken.length + released.length === 0) return;
    this.#share.release(released);
    this.#own.follow([...held]);
    if (taken.length > 0) this.#share.take(taken);
  }

  /** Every node chooses in the same order, so the keepers of two holders overlap. */
  #keepers(): readonly NodeId[] {
    const { self } = this.#around;
    const state = this.#around.state();
    const keepers: NodeId[] = [];
    for (const { node, presence, isSharedWitness } of state.members()) {
      const isWitness = isSharedWitness === true || state.config?.nodes[node]?.role === 'witness';
      if (node !== self && presence === 'joined' && !isWitness) keepers.push(node);
      if (keepers.length === KEEPERS_MAX) break;
    }
    return keepers;
  }

  #wakeSoon(connections: Connections): void {
    if (this.#orphans === undefined) {
      if (this.#waking === 0) setImmediate(() => this.#wake());
      else setTimeout(() => this.#wake(), this.#waking * GATHER_MS);
      [this.#orphans, this.#draining] = [this.#draining, new Map()];
    }
    for (const [address, some] of connections) {
      this.#orphans.set(address, new Set([...(this.#orphans.get(address) ?? []), ...some]));
    }
  }

  #wake(): void {
    const orphans = this.#orphans ?? new Map<string, ReadonlySet<Connection>>();
    this.#orphans = undefined;
    const holders = indexBy(this.#held.keys(), (instance) => this.#held.get(instance) ?? []);
    for (const [address, connections] of orphans) {
      const [instance] = holders.get(address) ?? [];
      const isPassed = drainingNodes(this.#around.state(), instance).some(this.#isHeard);
      if (isPassed) this.#draining.set(address, connections);
      if (isPassed || instance === undefined) orphans.delete(address);
    }
    if (orphans.size === 0) return;
    const count = [...orphans.values()].reduce((sum, { size }) => sum + size, 0);
    const [first] = orphans.keys();
    const where = orphans.size === 1 ? first : `${first} and ${orphans.size - 1} more`;
    const what = `${count} ${count === 1 ? 'connection' : 'connections'} to the former holder of ${where}`;
    journal('info', `agent: waking the clients of ${what}`);
    this.#waking += 1;
    wakeClients(orphans, {
      ready: this.#own.whenListed(),
      isDead: (address, connection) => this.#share.isDead(address, connection),
    })
      .catch(({ message }: Error) => {
        const remedy = 'that needs the package nftables and Linux 5.12';
        journal('warning', `agent: the clients of ${what} were not woken; ${remedy}: ${message}`);
      })
      .finally(() => {
        this.#waking -= 1;
      });
  }
}

/** Each as its `addressIdentity`. */
function addressesIn(parameters: Operation['parameters']): readonly string[] {
  const list = readAddressList(parameters.ip ?? '');
  if (typeof list === 'string') return [];
  const device = deviceOfAddresses(parameters);
  return list
    .map(readAddress)
    .flatMap((read) => (typeof read === 'string' ? [] : [addressIdentity({ ...read, device })]));
}
