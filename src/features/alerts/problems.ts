import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { spanText } from '../../model/text/duration.ts';
import type { AlertConfig, AlertStatus } from './model.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: there are none. `status` is undefined for an alert that was never sent. */
    readonly alerts?: readonly AlertReport[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly alerts: AlertProblemCode;
  }
}

/** An alert as status shows it: without its secrets. */
export interface AlertReport extends Pick<AlertConfig, 'id' | 'on' | 'nodes' | 'resources'> {
  /** The alert's recipients. */
  readonly where: string;
  readonly status: AlertStatus | undefined;
}

type AlertProblemCode = 'alert-failing';

export const featureStatus: FeatureStatus<AlertProblemCode> = {
  rank: 4,
  problems: alertProblems,
  meanings: {
    'alert-failing': 'an alert could not be delivered.',
  },
  names: { argument: 'alert', inStatus: (status) => (status.alerts ?? []).map(({ id }) => id) },
};

/** An administrator who relies on alerts must see that they fail. */
function alertProblems({ alerts = [], wallMs }: StatusReport): readonly StatusProblem[] {
  return alerts.flatMap(({ id, status }) => {
    if (status?.trouble === undefined) return [];
    const { sinceMs, reason } = status.trouble;
    const text = `alert ${id} has failed for ${spanText(wallMs - sinceMs)}: ${reason}`;
    return [problem('warning', 'alert-failing', id, text, `holdfast alert test ${id}`)];
  });
}
