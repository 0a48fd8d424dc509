import {
  type ResourceSwitch,
  switchText,
  withSwitch,
} from '../../../model/resources/resource-switch.ts';
import type { NodeContext } from '../context.ts';
import type { CurrentReads } from '../log/current-reads.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodePart } from '../node-part.ts';

const PROPOSAL = 'switch';

/**
 * The stops and starts that a person has ordered while this node was alone. They are on its disk until the configuration of the
 * cluster has them. With a leader, each is made on the newest revision, so it replaces no other change.
 */
export class OwnSwitches implements NodePart {
  readonly #proposals: PendingProposals;
  readonly #reads: Pick<CurrentReads, 'ask'>;
  #all: readonly ResourceSwitch[];
  #isReading = false;
  /** The driver edits the text of this revision. */
  #editing: { readonly item: ResourceSwitch; readonly version: number } | undefined;

  constructor(
    stored: readonly ResourceSwitch[],
    proposals: PendingProposals,
    reads: Pick<CurrentReads, 'ask'>,
  ) {
    this.#all = stored;
    this.#proposals = proposals;
    this.#reads = reads;
  }

  /** Oldest first, at most one for each resource. */
  get all(): readonly ResourceSwitch[] {
    return this.#all;
  }

  add(item: ResourceSwitch, onDisk: () => void, context: NodeContext): void {
    this.#all = [...this.#all.filter(({ resource }) => resource !== item.resource), item];
    context.persist({ switches: this.#all }, onDisk);
  }

  advance(context: NodeContext): void {
    if (this.#all.length === 0 || context.raft.leader === undefined) return;
    if (this.#isReading || this.#editing !== undefined || this.#proposals.has(PROPOSAL)) return;
    this.#isReading = true;
    this.#reads.ask((isCurrent) => {
      this.#isReading = false;
      if (isCurrent) this.#handOver(context);
    }, context);
  }

  #handOver(context: NodeContext): void {
    const { config, configSource: text, configVersion: version } = context.state;
    const [item, ...later] = this.#all;
    if (item === undefined || config === undefined) return;
    if (withSwitch(config, item) === config) {
      this.#all = later;
      context.persist({ switches: later }, () => {});
      return context.changed();
    }
    this.#editing = { item, version };
    if (text === undefined) this.edited(undefined, context);
    else context.emit({ kind: 'edit-text', text, change: item });
  }

  edited(source: string | undefined, context: NodeContext): void {
    const { config, configVersion: ifVersion } = context.state;
    const { item, version } = this.#editing ?? {};
    this.#editing = undefined;
    context.changed();
    if (item === undefined || config === undefined || version !== ifVersion) return;
    const about = { by: item.by, what: switchText(item), atMs: context.wallMs };
    this.#proposals.add(
      PROPOSAL,
      { kind: 'configure', config: withSwitch(config, item), source, ifVersion, ...about },
      (state) => state.configVersion !== ifVersion,
      context.now,
    );
  }
}
