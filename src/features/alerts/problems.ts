import type { FeatureStatus, StatusSource } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { spanText } from '../../model/duration.ts';
import type { NodeId } from '../../model/ids.ts';
import { type AlertConfig, type AlertResult, type AlertStatus, channelText } from './model.ts';
import { alerts } from './state.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: there are none. `status` is undefined for an alert that was never sent. */
    readonly alerts?: readonly AlertReport[];
  }

  interface ApiResponses {
    /** The results are by node. If a node does not answer, its result has the reason. */
    readonly alerts: {
      readonly kind: 'alert-test';
      readonly results: readonly (AlertResult & { readonly node: NodeId })[];
    };
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly alerts: AlertProblemCode;
  }
}

/** An alert as status shows it: without its secrets. */
export interface AlertReport extends Pick<AlertConfig, 'id' | 'on' | 'nodes' | 'resources'> {
  /** Its recipients. */
  readonly where: string;
  readonly status: AlertStatus | undefined;
}

type AlertProblemCode = 'alert-failing';

export const featureStatus: FeatureStatus<AlertProblemCode> = {
  rank: 4,
  report: (source) =>
    source.state.config?.alerts === undefined ? {} : { alerts: alertReports(source) },
  problems: alertProblems,
  meanings: {
    'alert-failing': 'an alert could not be delivered.',
  },
  names: { argument: 'alert', inStatus: (status) => (status.alerts ?? []).map(({ id }) => id) },
};

/** An administrator who relies on alerts must see that they fail. */
function alertProblems({ alerts: reports = [], wallMs }: StatusReport): readonly StatusProblem[] {
  return reports.flatMap(({ id, status }) => {
    if (status?.trouble === undefined) return [];
    const { sinceMs, reason } = status.trouble;
    const text = `alert ${id} has failed for ${spanText(wallMs - sinceMs)}: ${reason}`;
    return [problem('warning', 'alert-failing', id, text, `holdfast alert test ${id}`)];
  });
}

function alertReports({ state }: StatusSource): readonly AlertReport[] {
  const { statuses } = state.sections.of(alerts);
  return (state.config?.alerts ?? []).map(({ id, on, nodes, resources, channel }) => ({
    id,
    on,
    ...(nodes === undefined ? {} : { nodes }),
    ...(resources === undefined ? {} : { resources }),
    where: channelText(channel),
    status: statuses.find(({ alert }) => alert === id),
  }));
}
