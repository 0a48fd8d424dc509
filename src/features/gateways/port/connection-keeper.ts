import { mkdirSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import { endText, type ProgramEnd } from '../../../base/program-end.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { listText } from '../../../model/reason-text.ts';
import { chainTo, settingsOf } from '../../../model/resources/resource-settings.ts';
import { resourceById } from '../../../model/resources/resources.ts';
import { nodesThatMayRun } from '../../../model/rules/may-run.ts';
import { type MemberAddress, works } from '../../../model/status.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import { lookAtDevices } from '../../../runtime/resources/host-devices.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { receivedIn, syncFileText } from '../host/sync-file.ts';
import {
  runsConntrackd,
  type SyncNews,
  syncClone,
  syncDirectory,
  syncFile,
  syncProtocol,
  syncResource,
  syncSettings,
} from '../model.ts';
import { FormerConnections } from './former-connections.ts';

/** An address waits this long for the connections. The rest arrive while it is set. */
const COMMIT_WAIT_MS = 1000;
const COMMIT_MS = 60_000;
/** The addresses of a group start within this time, and share one commit. */
const TAKEOVER_MS = 3000;
/** Seconds between two looks at the file and the counters. Each conntrackd sends a packet every second. */
const EVERY_LOOKS = 5;

/** Writes the file of conntrackd, puts the connections of the other nodes into the kernel at a takeover, and reports silence. */
export class ConnectionKeeper {
  readonly #around: PortAround;
  readonly #former: FormerConnections;
  /** The last takeover of each top-level resource. */
  readonly #takeovers = new Map<ResourceId, { atMs: number; readonly done: Promise<unknown> }>();
  /** The device of this node's address on the link. */
  #place: { readonly own: string; readonly device: string } | undefined;
  #reported: SyncNews | undefined;
  #received: number | undefined;
  /** The starts of conntrackd on all nodes after which this node has sent its connections. */
  #sentAfter: string | undefined;
  #silences = 0;
  #looks = 0;
  #isLooking = false;

  constructor(around: PortAround) {
    this.#around = around;
    this.#former = new FormerConnections(around, () => conntrackd('-n'));
  }

  look(): void {
    this.#looks += 1;
    if (this.#looks % EVERY_LOOKS !== 0 || this.#isLooking) return;
    this.#isLooking = true;
    void this.#examine()
      .catch((error: unknown) => `conntrackd cannot be examined: ${error}`)
      .then((trouble) => {
        this.#report(trouble);
        this.#isLooking = false;
      });
  }

  async prepare(operation: Operation): Promise<void> {
    if (primitiveOf(operation.instance) === syncResource) {
      this.#place = undefined;
      const trouble = await this.#write();
      if (typeof trouble === 'string') this.#report(trouble);
      return;
    }
    const top = this.#keptBy(operation);
    if (top === undefined) return;
    this.#former.takesOver();
    const known = this.#takeovers.get(top);
    const atMs = performance.now();
    const isSame = known !== undefined && atMs - known.atMs < TAKEOVER_MS;
    const done = isSame ? known.done : Promise.race([commit(), after(COMMIT_WAIT_MS)]);
    this.#takeovers.set(top, { atMs, done });
    await done;
  }

  finished(operation: Operation, { exitCode }: OperationResult): void {
    const { action, instance } = operation;
    const top = action === 'stop' ? this.#keptBy(operation) : undefined;
    if (top !== undefined) this.#takeovers.delete(top);
    // The others have asked for these connections while this conntrackd did not run.
    if (action === 'start' && exitCode === 0 && primitiveOf(instance) === syncResource) {
      void conntrackd('-B');
    }
  }

  #report(trouble: string | undefined): void {
    if (this.#reported !== undefined && this.#reported.trouble === trouble) return;
    this.#reported = { trouble };
    this.#around.feed(syncProtocol.answer(this.#reported));
  }

  /** The top-level resource, if the operation is that of an address whose connections are kept. */
  #keptBy({ agent, instance }: Operation): ResourceId | undefined {
    const { config } = this.#around.state();
    if (config === undefined || !kindOf(agent).setsAddresses) return undefined;
    const id = primitiveOf(instance);
    return settingsOf(config, id).keepConnections
      ? chainTo(config.resources, id).at(-1)?.id
      : undefined;
  }

  /** The result is the trouble of this node. */
  async #examine(): Promise<string | undefined> {
    const { self, state } = this.#around;
    const runs = (node: NodeId): boolean =>
      state().member(node)?.presence === 'joined' &&
      state()
        .instancesOn(node)
        .some((it) => primitiveOf(it.instance) === syncResource && works(it));
    if (!this.#nodes().includes(self)) return undefined;
    const acts = state().actingConfig?.options.maintenance === false;
    if (state().config?.nodes[self]?.standby) {
      await this.#former.look(acts);
      return undefined;
    }
    const written = acts && (await this.#write());
    if (typeof written === 'string') return written;
    if (written && runs(self)) await conntrackd('-k');
    const others = runs(self) ? this.#nodes().filter((node) => node !== self && runs(node)) : [];
    if (others.length > 0 && !written) await this.#sendAfterStarts();
    const received = others.length === 0 ? undefined : receivedIn((await conntrackd('-s')).stdout);
    this.#silences = others.length > 0 && received === this.#received ? this.#silences + 1 : 0;
    this.#received = received;
    await this.#former.look(acts && received !== undefined && this.#silences === 0);
    if (this.#silences < 2) return undefined;
    const cause =
      received === undefined
        ? 'does not answer'
        : `gets nothing from ${listText(others)} on UDP port ${this.#port()} of ${this.#place?.device}`;
    return `conntrackd ${cause}`;
  }

  /** What is sent in the moment of a start can be lost, and conntrackd never repeats a connection that does not change. */
  async #sendAfterStarts(): Promise<void> {
    const state = this.#around.state();
    const starts = this.#nodes()
      .flatMap((node) => state.instancesOn(node))
      .filter((it) => primitiveOf(it.instance) === syncResource && works(it))
      .map(({ node, sinceMs }) => `${node} ${sinceMs}`)
      .join();
    if (starts !== this.#sentAfter && (await conntrackd('-B')).exitCode === 0)
      this.#sentAfter = starts;
  }

  /** Whether the file is a new one; a text says why it cannot be written. */
  async #write(): Promise<boolean | string> {
    const { self, state } = this.#around;
    const all = this.#nodes().flatMap((node) => state().member(node) ?? []);
    const addresses = state().member(self)?.addresses ?? [];
    const link = state().config?.conntrackd?.link ?? addresses[0]?.link;
    const onLink = (list: readonly MemberAddress[]): string | undefined =>
      list.find((it) => it.link === link)?.host;
    const own = onLink(addresses);
    if (own === undefined) return `conntrackd cannot run: the node has no link ${link}`;
    if (this.#place?.own !== own) {
      const found = (await lookAtDevices()).find((device) =>
        device.addresses.some(({ address }) => keyOf(address) === keyOf(own)),
      );
      if (found === undefined) return `conntrackd cannot run: no device has the address ${own}`;
      this.#place = { own, device: found.name };
    }
    const text = syncFileText({
      ...this.#place,
      peers: all.flatMap((it) => (it.node === self ? [] : (onLink(it.addresses) ?? []))),
      port: this.#port(),
      ignored: all.flatMap((it) => it.addresses.map(({ host }) => host)),
    });
    if (readText(syncFile) === text) return false;
    mkdirSync(syncDirectory, { recursive: true, mode: 0o700 });
    replaceFile(syncFile, text);
    return true;
  }

  #port(): number {
    return this.#around.state().config?.conntrackd?.port ?? syncSettings.port.default;
  }

  /** The nodes that run conntrackd, also those that are away. */
  #nodes(): readonly NodeId[] {
    const state = this.#around.state();
    const { config } = state;
    const clone = runsConntrackd(config) ? resourceById(config, syncClone) : undefined;
    const members = state.members().flatMap((it) => (it.isSharedWitness ? [] : it.node));
    return config && clone ? nodesThatMayRun(config, clone, members) : [];
  }
}

function conntrackd(...words: readonly string[]): Promise<ProgramEnd> {
  return runProgram(['conntrackd', '-C', syncFile, ...words], { timeoutMs: COMMIT_MS });
}

/**
 * Resolves when the connections are in the kernel. Then conntrackd empties its lists, reads the connections back as this node's
 * own, sends them, and asks for those of the others, which may have another gateway.
 */
async function commit(): Promise<void> {
  const end = await conntrackd('-c');
  if (end.exitCode !== 0) {
    return journal('warning', `agent: the connections are not taken over: ${endText(end)}`);
  }
  void (async () => {
    for (const flag of ['-f', '-R', '-B', '-n']) await conntrackd(flag);
  })();
}
