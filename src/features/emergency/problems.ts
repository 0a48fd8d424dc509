import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import type { ResourceId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** What `run-here` has started on the asked node, until the cluster has taken it over. */
    readonly emergencyRuns?: readonly {
      readonly service: string;
      readonly resource: ResourceId;
      readonly isRunning: boolean;
    }[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly emergency: EmergencyProblemCode;
  }
}

type EmergencyProblemCode = 'emergency-run';

export const featureStatus: FeatureStatus<EmergencyProblemCode> = {
  problems,
  meanings: {
    'emergency-run':
      'run-here has started a service on this node, and the cluster has not taken it over yet.',
  },
};

function problems({ emergencyRuns = [], self }: StatusReport): readonly StatusProblem[] {
  return [...Map.groupBy(emergencyRuns, ({ service }) => service)].map(([service, runs]) => {
    const down = runs.filter(({ isRunning }) => !isRunning).map(({ resource }) => resource);
    const start = `run-here has started ${service} on ${self}`;
    if (down.length > 0) {
      const text = `${start}, but ${listText(down)} ${down.length === 1 ? 'is' : 'are'} not running`;
      return problem('critical', 'emergency-run', service, text, `holdfast run-here ${service}`);
    }
    const text = `${start}: nothing monitors or protects it until the cluster takes it over. Start the other nodes one at a time`;
    return problem(
      'critical',
      'emergency-run',
      service,
      text,
      `if it must stop: holdfast run-here ${service} --stop`,
    );
  });
}
