import { canonicalJson } from '../../../base/canonical-json.ts';
import type { BalancerStatus } from '../model/farm-status.ts';

type Report = Omit<BalancerStatus, 'sinceMs'>;

/** As the node takes it. */
export interface ReportRequest {
  readonly kind: 'change-section';
  readonly section: 'farms';
  readonly request: 'report';
  readonly body: Report;
  readonly what: string;
  readonly by: string;
  readonly isReplaceable: true;
}

/**
 * When a balancer is reported to the log: in each look until the log has its state. It does not wait for an answer, because
 * the request may have been lost with its stream.
 */
export class ReportSchedule {
  /** By farm: the last state that was sent, which may still be on its way. */
  readonly #sent = new Map<string, string>();

  /** The request to send now, if any. `logged`: the last report that the log has. */
  next(report: Report, logged: BalancerStatus | undefined): ReportRequest | undefined {
    const { farm, node } = report;
    const text = stateText(report);
    if (text === stateText(logged ?? {}) && text === (this.#sent.get(farm) ?? text))
      return undefined;
    this.#sent.set(farm, text);
    const what = `the balancer of the farm ${farm} on ${node}`;
    const call = { kind: 'change-section', section: 'farms', request: 'report' } as const;
    return { ...call, body: report, what, by: node, isReplaceable: true };
  }
}

/** Only changes of a state enter the log, and no reasons that only read differently. */
function stateText({ backEnds, trouble, certificate }: Partial<Report>): string {
  const states = backEnds?.map(({ address, state }) => `${address} ${state}`);
  return canonicalJson([states, trouble, certificate]);
}
