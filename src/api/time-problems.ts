import { hasShortTimes, stoppedByPause } from '../model/lease/short-times.ts';
import { weaknessesIn } from '../model/nodes/weaknesses.ts';
import { namesText } from '../model/readiness/lacks.ts';
import { durationText } from '../model/text/duration.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** The times of `profile: fastest` are for a pair with real-time priority whose resources may overlap. */
export function timeProblems(status: StatusReport): readonly StatusProblem[] {
  const risk = hasShortTimes(status.options) ? riskOf(status) : undefined;
  if (risk === undefined) return [];
  const text = `detect.min is only ${durationText(status.options.detectMinMs)}: ${risk}`;
  return [problem('warning', 'times-too-short', undefined, text, 'holdfast set detect.min=150ms')];
}

function riskOf(status: StatusReport): string | undefined {
  const { members } = status.facts;
  if (members.length > 2) {
    return `that is meant for two nodes. With ${members.length} nodes, one that stalls for that long stops its resources`;
  }
  const ordinary = members.filter(({ attributes }) =>
    weaknessesIn(attributes).some(({ kind }) => kind === 'no-real-time'),
  );
  if (ordinary.length > 0) {
    return `without real-time priority ${namesText(ordinary.map(({ node }) => node))} can be declared lost under load`;
  }
  const stopped = members.length === 2 ? stoppedByPause(status) : [];
  if (stopped.length === 0) return undefined;
  return `a node that stalls for that long causes a restart of ${namesText(stopped)}, which must not run twice`;
}
