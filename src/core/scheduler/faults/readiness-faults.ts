import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { HOST_NEEDS_LEVEL, READINESS_LEVEL } from '../../../model/levels.ts';
import { fileResources, fileVerdictIn } from '../../../model/readiness/file-readiness.ts';
import { unmetIn } from '../../../model/readiness/host-needs.ts';
import { lacksIn } from '../../../model/readiness/lacks.ts';
import { placedByCheck } from '../../../model/rules/placed-by-check.ts';
import type { FaultKind } from '../../../model/standing/fault-kinds.ts';
import { followersOf } from '../live/warm-addresses.ts';
import type { Situation } from '../situation.ts';
import type { Ties } from '../ties.ts';
import type { Unit } from '../units.ts';
import { aboveAllScores, type Fault } from './fault.ts';

interface Report {
  readonly node: NodeId;
  readonly resource: ResourceId;
  readonly text: string;
}

/** What nodes lack, and their `files`. A report may be wrong, so it excludes no node (docs/dev/adr/0066). */
export function readinessFaults(situation: Situation, ties: Ties): readonly Fault[] {
  const { config, nodes, spans, facts } = situation;
  const knowsLacks = (facts.level ?? 1) >= READINESS_LEVEL;
  const knowsNeeds = (facts.level ?? 1) >= HOST_NEEDS_LEVEL;
  const ofOwnUnit = (kind: FaultKind, report: Report): readonly Fault[] => {
    const span = spans.get(report.resource);
    const isWanted = span !== undefined && span.unit.parts[span.from]?.intended === undefined;
    return isWanted ? [faultOf(kind, span.unit, report)] : [];
  };
  // Copies run on every node anyway, so their files count for the address. Only its data may choose the replica that is promoted.
  const ofFollowers = (kind: FaultKind, report: Report): readonly Fault[] => {
    const own = spans.get(report.resource)?.unit;
    if (own === undefined || own.clone?.promotable !== undefined) return [];
    const units = [
      ...followersOf(situation, ties, own, 1),
      ...placedByCheck(config, report.resource).flatMap(({ id }) => spans.get(id)?.unit ?? []),
    ];
    return [...new Set(units)]
      .filter(({ clone }) => !clone)
      .map((unit) => faultOf(kind, unit, report));
  };
  return nodes.flatMap(({ id: node, attributes }) => [
    ...(knowsLacks ? lacksIn(attributes) : []).flatMap(({ resources, text }) =>
      resources.flatMap((resource) => ofOwnUnit('cannot-start', { node, resource, text })),
    ),
    ...(knowsNeeds ? unmetIn(attributes) : [])
      .filter(({ grade }) => grade === 'outage')
      .flatMap(({ resources, text }) =>
        resources.flatMap((resource) => ofOwnUnit('unmet-need', { node, resource, text })),
      ),
    ...[...fileResources(config).keys()].flatMap((resource) => {
      const verdict = fileVerdictIn(attributes, resource);
      if (verdict === undefined) return [];
      const report = { node, resource, text: verdict.text };
      const fails = verdict.grade === 'fails';
      return [
        ...ofOwnUnit(fails ? 'cannot-start' : 'other-files', report),
        ...ofFollowers(fails ? 'bad-files' : 'other-files', report),
      ];
    }),
  ]);
}

function faultOf(kind: FaultKind, unit: Unit, report: Report): Fault {
  const reason = { rule: 'not-ready', ...report, ...aboveAllScores } as const;
  return { kind, unit, node: report.node, reason, effect: unit.clone ? 'none' : 'avoids' };
}
