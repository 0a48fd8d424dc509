import type { NodeId } from '../model/ids.ts';
import type { Remedy } from '../model/quorum/survival.ts';
import type { StatusReport } from './requests.ts';

/** The beginning of the advice for a node that is away. A machine that sends no heartbeats may be off, and then takes no command. */
export function switchOn({ peers }: StatusReport, node: string): string {
  const isHeard = peers.some((peer) => peer.node === node && peer.heard);
  return isHeard ? '' : 'switch it on if it is off; otherwise ';
}

export function awayAdvice(status: StatusReport, node: string): string {
  return `${switchOn(status, node)}on ${node}: systemctl status holdfast`;
}

/** What to do about the other one of two nodes if it does not return. */
export function goneForGood(node: NodeId): {
  readonly next: string;
  readonly remedies: readonly Remedy[];
} {
  const command = `holdfast node replace ${node} root@HOST`;
  return {
    next: `if ${node} is gone for good: ${command}`,
    remedies: [
      { text: 'if it is gone for good', command },
      { text: 'or, to keep only this node', command: `holdfast node remove ${node}` },
    ],
  };
}

/** The ways out if the other one of two nodes is silent: first find the cause, and only then give the node up. */
export function partnerRemedies(status: StatusReport, node: NodeId): readonly Remedy[] {
  const text = `${switchOn(status, node)}on ${node}`;
  return [{ text, command: 'systemctl status holdfast' }, ...goneForGood(node).remedies];
}
