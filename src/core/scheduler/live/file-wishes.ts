import type { ResourceId } from '../../../model/ids.ts';
import {
  type FileVerdict,
  fileResources,
  fileVerdictIn,
} from '../../../model/readiness/file-readiness.ts';
import type { Situation } from '../situation.ts';
import { readTies } from '../ties.ts';
import type { Unit } from '../units.ts';
import { warmUnits } from './warm-addresses.ts';

/** A node that could take a unit, and is not ready for it because of the `files` of a resource. */
export interface UnreadyNode extends FileVerdict {
  readonly unit: Unit;
  /** The index of the node. */
  readonly node: number;
  readonly resource: ResourceId;
}

/** Copies run on every node anyway, so their files count for what follows them: the address that brings the clients. */
export function unreadyNodes(situation: Situation): readonly UnreadyNode[] {
  const { config, nodes, spans } = situation;
  return [...fileResources(config).keys()].flatMap((resource) => {
    const own = spans.get(resource)?.unit;
    const units = own?.clone === undefined ? [own] : followersOf(own, situation);
    return nodes.flatMap(({ index: node, attributes, refusal }) => {
      const verdict = refusal === undefined ? fileVerdictIn(attributes, resource) : undefined;
      return units.flatMap((unit) => (unit && verdict ? { ...verdict, unit, node, resource } : []));
    });
  });
}

function followersOf(clone: Unit, situation: Situation): readonly Unit[] {
  // The wishes of an address would choose the replica that is promoted, and only its data may do that.
  if (clone.clone?.promotable !== undefined) return [];
  const warm = warmUnits(situation).filter(({ servers }) => servers === clone);
  const ties = readTies(situation).ofPrimary.get(clone.index) ?? [];
  return [
    ...warm.map(({ addresses }) => addresses),
    ...ties.filter(({ score }) => score > 0).map(({ dependent }) => dependent.unit),
  ].filter((unit) => unit.clone === undefined);
}
