import { endText } from '../../../base/program-end.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { floatingAddresses, keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { type InstanceId, primitiveOf, resourceId } from '../../../model/ids.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { resourceById } from '../../../model/resources/resources.ts';
import { works } from '../../../model/status.ts';
import { journal } from '../../../runtime/journal.ts';
import { lookAtDevices } from '../../../runtime/resources/host-devices.ts';
import { type GatewayAddress, purge, sparedBy } from '../host/purge.ts';

/** Looks in a row with the gateways on other nodes. By then these have taken the connections over. */
const AWAY_LOOKS = 2;

/**
 * Removes the connections from a node that has given its gateways up. It does not see them end, so its kernel would accept
 * their packets for five days, and each takeover would copy them to the other nodes again.
 */
export class FormerConnections {
  readonly #around: Pick<PortAround, 'self' | 'state'>;
  readonly #askOthers: () => Promise<unknown>;
  /** Undefined: the node has had no gateway since this agent has started. */
  #awayLooks: number | undefined;
  #untilTakeover = new AbortController();

  constructor(around: Pick<PortAround, 'self' | 'state'>, askOthers: () => Promise<unknown>) {
    this.#around = around;
    this.#askOthers = askOthers;
  }

  /** Call it before the connections of a takeover go into the kernel. */
  takesOver(): void {
    this.#awayLooks = 0;
    this.#untilTakeover.abort();
    this.#untilTakeover = new AbortController();
  }

  /** @param isInSync conntrackd has the connections that continue, or gets them at its next start */
  async look(isInSync: boolean): Promise<void> {
    const state = this.#around.state();
    const { config } = state;
    if (config === undefined) return;
    const floating = floatingAddresses(config);
    const kept = floating.filter(({ id }) => settingsOf(config, resourceId(id)).keepConnections);
    const { instances, orders } = state.facts();
    const isKept = ({ instance }: { readonly instance: InstanceId }): boolean =>
      kept.some(({ id }) => id === primitiveOf(instance));
    const held = instances.filter((it) => isKept(it) && runNumberOf(it) !== undefined);
    if (held.some(({ node }) => node === this.#around.self)) return this.takesOver();
    const isAway = isInSync && held.some(works) && !orders.some(isKept);
    if (this.#awayLooks === undefined || !isAway) return;
    const looks = ++this.#awayLooks;
    if (looks === AWAY_LOOKS) {
      const gateways = kept.map(({ id, address }) => {
        const found = resourceById(config, resourceId(id));
        return {
          address,
          device: found?.kind === 'primitive' ? found.parameters.device : undefined,
        };
      });
      await this.#purge(
        gateways,
        floating.map(({ address }) => address),
      );
    }
    // The other standbys take the removal for the end of these connections, until the gateway sends them again.
    if (looks === AWAY_LOOKS || looks === AWAY_LOOKS + 1) await this.#askOthers();
  }

  async #purge(gateways: readonly GatewayAddress[], floating: readonly string[]): Promise<void> {
    const { signal } = this.#untilTakeover;
    const devices = await lookAtDevices();
    // A node that continues alone has addresses that the log does not know.
    const own = devices.flatMap(({ addresses }) => addresses.map(({ address }) => keyOf(address)));
    if (gateways.some(({ address }) => own.includes(keyOf(address)))) this.takesOver();
    if (signal.aborted) return;
    const end = await purge(sparedBy(devices, gateways, floating), signal);
    if (end.exitCode === 0 || signal.aborted) return;
    journal('warning', `agent: the connections of a former gateway stay: ${endText(end)}`);
  }
}
