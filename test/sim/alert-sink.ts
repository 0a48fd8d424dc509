import type { AlertNotification } from '../../src/features/alerts/model.ts';
import type { NodeId } from '../../src/model/ids.ts';

/** The recipients of alerts. They remember everything that they received. */
export class AlertSink {
  readonly heard: { readonly alert: string; readonly event: number; readonly from: NodeId }[] = [];
  /** Recipients are unreachable. */
  isDeaf = false;

  hear({ alert, events }: AlertNotification, from: NodeId): boolean {
    if (this.isDeaf) return false;
    for (const { number } of events) this.heard.push({ alert: alert.id, event: number, from });
    return true;
  }
}
