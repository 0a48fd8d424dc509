import { primitiveOf } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { isActive, type Local, localAt } from '../facts.ts';
import type { NodeView } from '../nodes.ts';
import { currentPlaces } from '../places.ts';
import { nodeAt, type Situation } from '../situation.ts';
import type { Instance } from '../units.ts';
import type { Verdict } from './verdict.ts';

export function stopReason(
  situation: Situation,
  verdict: Verdict,
  instance: Instance,
  node: NodeView,
  local: Local,
): Reason {
  if (verdict.node === undefined) return verdict.reason;
  if (verdict.node === node.index) return verdict.restart ?? verdict.reason;
  const active = instance.notable
    .filter((other) => isActive(localAt(instance.locals, other)))
    // The target of a migration that did not finish was not found running.
    .filter((other) => localAt(instance.locals, other).arrivingFrom === undefined)
    .map((other) => nodeAt(situation, other));
  const isTwice = active.length > 1 && isActive(local);
  if (isTwice && isActive(localAt(instance.locals, verdict.node))) {
    return { rule: 'active-twice', instance: instance.id, nodes: active.map((other) => other.id) };
  }
  return verdict.reason;
}

export function startReason(
  situation: Situation,
  instance: Instance,
  verdict: Verdict,
  takenFrom: NodeView | undefined,
): Reason {
  if (takenFrom !== undefined) return { rule: 'node-lost', node: takenFrom.id };
  if (verdict.restart !== undefined) return verdict.restart;
  if (instance.home !== undefined && verdict.reason.rule === 'copy-replaced') return verdict.reason;
  const from = currentPlaces(instance)[0];
  if (from !== undefined && from !== verdict.node) return verdict.reason;
  const last = from === undefined ? undefined : localAt(instance.locals, from).lastStop;
  if (last !== undefined && last.atMs + RESTART_MS > situation.wallMs && isRestart(last.reason)) {
    return last.reason;
  }
  return { rule: 'should-run', resource: primitiveOf(instance.id) };
}

/** A start within this time after the stop of a restart counts as its second half, and has the same reason. */
const RESTART_MS = 300_000;

function isRestart(reason: Reason): boolean {
  return (
    reason.rule === 'failed' || reason.rule === 'restart-asked' || reason.rule === 'config-changed'
  );
}
