import { alertProtocol } from '../../../src/features/alerts/model/protocol.ts';
import type { AlertNotification } from '../../../src/features/alerts/model.ts';
import type { Happening } from '../../../src/model/event.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import type { SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';

/** Time until an alert arrives, and again until its result is known, in ms. */
const ALERT_MS = 15;

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world, alertSink }): SimulatedPort<AlertNotification> => ({
    protocol: alertProtocol,
    /** The agent may end before it learns the result. */
    perform(notification): void {
      const { agent } = host;
      world.onHost(host.index, ALERT_MS, () => {
        if (host.agent !== agent) return;
        const succeeded = alertSink.hear(notification, host.id);
        const result = { succeeded, reason: succeeded ? '' : 'no recipient answers' };
        world.onHost(host.index, ALERT_MS, () => {
          if (host.agent !== agent) return;
          agent?.deliver(alertProtocol.answer({ kind: 'sent', id: notification.id, result }));
        });
      });
    },
  }),
};

/** The recipients of alerts. They remember everything that they received. */
export class AlertSink {
  readonly heard: {
    readonly alert: string;
    readonly event: number;
    readonly what: Happening;
    readonly from: NodeId;
  }[] = [];
  /** Recipients are unreachable. */
  isDeaf = false;

  hear({ alert, events }: AlertNotification, from: NodeId): boolean {
    if (this.isDeaf) return false;
    for (const { number, what } of events)
      this.heard.push({ alert: alert.id, event: number, what, from });
    return true;
  }
}
