import type { NodeId, ResourceId } from '../ids.ts';
import { nextStep } from '../next-step.ts';
import type { Reason } from '../reason.ts';
import { listText, reasonText } from '../reason-text.ts';

/** Why the guard does not let a voluntary stop pass (docs/dev/adr/0139). */
export interface Harm {
  /** The primitives that would neither serve nor be able to start on any node. */
  readonly stopped: readonly ResourceId[];
  /** Those that would have no promoted copy. */
  readonly demoted: readonly ResourceId[];
  /** Those that would start elsewhere, although the end of a lease does not stop them. */
  readonly doubled?: readonly ResourceId[];
  /** At most one for each node that cannot help; or another disruption. */
  readonly causes: readonly Reason[];
}

/** A resource runs on this node, and the others that it may use have faults. */
export interface LastNode {
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly causes: readonly Reason[];
}

export interface SparedNode {
  readonly node: NodeId;
  readonly harm: Harm;
}

const CAUSES_MAX = 3;

/** `ip and web would not work on any node, because bravo is on standby`. Every mechanism that refuses or waits uses these words. */
export function refusalText({ stopped, demoted, doubled, causes }: Harm): string {
  const losses = [
    ...(doubled === undefined ? [] : [`${listText(doubled)} could run twice`]),
    ...(stopped.length === 0 ? [] : [`${listText(stopped)} would not work on any node`]),
    ...(demoted.length === 0 ? [] : [`${listText(demoted)} would have no promoted copy`]),
  ];
  return [losses.join(', and '), causesText(causes)].filter(Boolean).join(', because ');
}

export function sparedText({ node, harm }: SparedNode): string {
  return `${node} is behind, but keeps its resources even if one of them fails: without ${node}, ${refusalText(harm)}`;
}

export function lastNodeText({ resource, node, causes }: LastNode): string {
  return `no node could take ${resource} over from ${node}: ${causesText(causes)}`;
}

export function causesText(causes: readonly Reason[]): string {
  return [...new Set(causes.map(reasonText))].slice(0, CAUSES_MAX).join(', and ');
}

/** The command that ends the first cause, or shows more about it. */
export function refusalAdvice({ stopped, demoted, causes }: Harm): string {
  const [resource] = [...stopped, ...demoted];
  if (resource === undefined) return 'holdfast status';
  const [step] = causes.flatMap((cause) => nextStep(cause, resource) ?? []);
  return step?.command ?? `holdfast why ${resource} --all-nodes`;
}
