import type { Instant } from '../../base/instant.ts';
import { later, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { PendingProposals } from '../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import { isWitness } from '../../core/node/witness-role.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { markerProtocol } from './model.ts';
import { isKnown, markers } from './state.ts';

/** Time from an answer of the port to the next question. */
export const CHECK_MS = 2000;

export const featureNode: FeatureNode = {
  part: ({ proposals }) => new MarkerWatch(proposals),
  report: ({ state }) =>
    state.config?.markers === undefined
      ? {}
      : { missingMarkers: markers.save(state.sections.of(markers)) },
};

/** Checks the files of this node, and puts changes into the log. */
class MarkerWatch implements NodePart {
  readonly #proposals: PendingProposals;
  /** The end of the pause after an answer. */
  #pausedUntil: Instant | undefined;
  #isAsking = false;

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  deadline(): Instant | undefined {
    return this.#pausedUntil;
  }

  wake(): void {
    this.#pausedUntil = undefined;
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    if (this.#isAsking || this.#pausedUntil !== undefined) return;
    if (incarnation === 0 || isWitness(context)) return;
    const wanted = state.config?.markers ?? [];
    // After the last file was removed from the configuration, one more answer clears the report.
    if (wanted.length === 0 && !state.sections.of(markers).has(self)) return;
    this.#isAsking = true;
    context.emit(markerProtocol.call(wanted));
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const missing = markerProtocol.answerIn(input);
    if (missing === undefined) return;
    const { self, wallMs: atMs, now } = context;
    this.#isAsking = false;
    this.#pausedUntil = later(context, CHECK_MS);
    const command = { node: self, missing };
    const isInLog = ({ sections }: NodeContext['state']): boolean =>
      isKnown(sections.of(markers), command);
    this.#proposals.drop(markers.name);
    if (isInLog(context.state)) return;
    const entry = { kind: 'section', section: markers.name, command, by: self, atMs } as const;
    this.#proposals.add(markers.name, entry, isInLog, now);
  }
}
