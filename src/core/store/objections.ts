/** The checks of entries other than orders against what may run. */

import type { Command } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { unprovenOn } from '../../model/fencing/awaiting-proof.ts';
import { canBeFenced } from '../../model/fencing/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import { RUNS_LEVEL } from '../../model/levels.ts';
import type { Objection } from '../../model/outcome.ts';
import type { MemberStatus } from '../../model/status.ts';
import type { ClusterState } from './cluster-state.ts';
import { objectionOfFeatures } from './feature-store.ts';
import { againstLowering } from './lower-level.ts';

type Checked =
  | { readonly kind: 'remove-node'; readonly node: NodeId }
  | { readonly kind: 'configure'; readonly config: ClusterConfig }
  | { readonly kind: 'lower-level'; readonly level: number }
  | { readonly kind: Exclude<Command['kind'], 'remove-node' | 'configure' | 'lower-level'> };

/** Why a command could give a service a second owner. The leader and dry runs ask this at every feature level. */
export function objectionTo(state: ClusterState, command: Checked): Objection | undefined {
  const { config, disarmed, sections } = state;
  if (config === undefined) return undefined;
  if (command.kind === 'remove-node') return againstRemoval(state, config, command.node);
  if (command.kind === 'lower-level') return againstLowering(state, command.level);
  if (command.kind === 'disarm') return sections.needLease(config);
  if (command.kind !== 'configure') return undefined;
  const objection = objectionOfFeatures(state, command.config);
  if (objection !== undefined || disarmed === undefined) return objection;
  const need = sections.needLease(config) ? undefined : sections.needLease(command.config);
  const end = disarmed.manager === undefined ? 'maintenance off' : 'adopt finish';
  return need && { text: `the cluster is disarmed: ${need.text}`, hint: `first: holdfast ${end}` };
}

/**
 * The same when the entry is applied, because others may have been committed since the leader's check. A shared witness knows
 * no runs, and must reach the same members and configuration. Beside one, these three entries have only the leader's check.
 */
export function objectionAtEntry(state: ClusterState, command: Checked): Objection | undefined {
  const objection = state.level < RUNS_LEVEL ? undefined : objectionTo(state, command);
  if (objection === undefined || command.kind === 'disarm') return objection;
  return state.members().some((member) => member.isSharedWitness) ? undefined : objection;
}

function againstRemoval(
  state: ClusterState,
  config: ClusterConfig,
  node: NodeId,
): Objection | undefined {
  const member = state.member(node);
  if (member === undefined) return undefined;
  const present = whyStillPresent(member);
  if (present !== undefined) return { text: present };
  const left = unprovenOn(member, state.facts(), config, canBeFenced(config.fencing, node));
  if (left === undefined) return undefined;
  const what = left.length === 0 ? '' : `, and may still run ${left.join(', ')}`;
  return {
    text: `node ${node} is not confirmed to be off${what}`,
    hint: `once it is off: holdfast fence confirm ${node}`,
  };
}

export function whyStillPresent({ node, presence }: MemberStatus): string | undefined {
  if (presence === 'lost') return `node ${node} is lost and not yet proven down`;
  if (presence !== 'joined') return undefined;
  return `node ${node} is a working member; run "holdfast leave" on it first`;
}
