import { INFINITY_SCORE } from '../../../model/config.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { fitResources, unfitText } from '../../../model/resources/fitness.ts';
import { switchesOver } from '../../../model/resources/switchover.ts';
import type { Situation } from '../situation.ts';
import type { Ties } from '../ties.ts';
import { addressUnits, movesInstantly, unitOf } from '../updates/switchovers.ts';
import { aboveAllScores, type Fault } from './fault.ts';

/** Copies that are not fit. A primary on a disk that is nearly full is better than none, but one with old data would lose commits. */
export function fitFaults({ config, facts, spans }: Situation): readonly Fault[] {
  return facts.instances.flatMap(({ instance, node, role, unfit }): readonly Fault[] => {
    if (unfit === undefined || role === 'stopped') return [];
    const unit = spans.get(primitiveOf(instance))?.unit;
    if (unit?.clone === undefined) return [];
    const reason = { rule: 'unfit', instance, node, text: unfitText(unfit) } as const;
    const fault = { kind: 'unfit', unit, node, reason } as const;
    if (role !== 'promoted') return [{ ...fault, effect: unfit.isBehind ? 'excludes' : 'avoids' }];
    const stays = fitResources(config).get(primitiveOf(instance))?.fit.demote === false;
    return [{ ...fault, effect: stays ? 'none' : 'avoids' }];
  });
}

/** A copy that was stopped by hand stays where it is, and the addresses that follow its clone go to another copy. */
export function manualStopFaults(situation: Situation, ties: Ties): readonly Fault[] {
  return situation.facts.instances.flatMap(({ instance, node, degraded }): readonly Fault[] => {
    const copies = degraded?.isStoppedByHand && situation.spans.get(primitiveOf(instance))?.unit;
    if (copies?.clone === undefined) return [];
    const reason = { rule: 'stopped-by-hand', instance, node } as const;
    return [copies, ...addressUnits(situation, ties, copies).filter(movesInstantly)].map(
      (unit): Fault => ({ kind: 'stopped-by-hand', unit, node, reason, effect: 'avoids' }),
    );
  });
}

/** Copies in their turn of an update. If it is a switchover, the addresses and the promoted role go to another copy. */
export function updateFaults(situation: Situation, ties: Ties): readonly Fault[] {
  return (situation.facts.updates ?? []).flatMap((update) => {
    const copies = unitOf(situation, update);
    if (copies?.clone === undefined) return [];
    const units = [copies, ...addressUnits(situation, ties, copies).filter(movesInstantly)];
    return update.turns.flatMap(({ node, isSwitched }) => {
      const reason = {
        rule: 'update',
        resource: update.resource,
        node,
        ...aboveAllScores,
      } as const;
      const effect = isSwitched ? 'avoids' : 'none';
      return units.map((unit): Fault => ({ kind: 'update', unit, node, reason, effect }));
    });
  });
}

/** The policy only lowers the score of such a node, and the stickiness of a second dependent would keep the role there. */
export function followerFaults({ limits, spans, facts }: Situation, ties: Ties): readonly Fault[] {
  return limits.flatMap(({ kind, primitive, node, reason }) => {
    const span = kind === 'ban' ? spans.get(primitive) : undefined;
    const part = span?.unit.parts[span.from];
    if (part === undefined || span?.unit.clone || part.intended || !part.settings.critical)
      return [];
    return (ties.ofDependent.get(part.unit) ?? [])
      .filter((tie) => tie.isWithPromoted && tie.score >= INFINITY_SCORE && tie.hasInfluence)
      .filter(({ primary }) => switchesOver(primary.unit.clone, facts.level))
      .map(
        ({ primary: { unit } }): Fault => ({
          kind: 'failed-dependent',
          unit,
          node,
          reason,
          effect: 'avoids',
        }),
      );
  });
}
