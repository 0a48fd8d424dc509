import { apiError } from '../../api/api-error.ts';
import type { ApiResponse } from '../../api/requests.ts';
import { ALERT_TEST_MS } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { sendAlert } from './host/alert-sender.ts';
import { alertProtocol } from './model/protocol.ts';
import type { AlertNotification } from './model.ts';

export const featurePort: FeaturePort = { open: alertPort };

/** Sends the notifications of the leader, and those of `alert test`. */
function alertPort(around: PortAround): Port<AlertNotification> {
  const { commandDirectory, feed } = around;
  return {
    protocol: alertProtocol,
    perform(notification): void {
      void sendAlert(notification, { commandDirectory }).then((result) =>
        feed(alertProtocol.answer({ kind: 'sent', id: notification.id, result })),
      );
    },
    answer: (question) =>
      question.kind === 'alert-test' ? testAlert(question.alert, question.by, around) : undefined,
  };
}

async function testAlert(
  id: string,
  by: string,
  { self: node, commandDirectory, state, feed }: PortAround,
): Promise<ApiResponse> {
  const { config } = state();
  const alert = config?.alerts?.find((item) => item.id === id);
  if (config === undefined || alert === undefined) {
    return apiError('not-found', `there is no alert ${id}`, 'holdfast alert list');
  }
  const what = { kind: 'alert-test', alert: id, node, by } as const;
  const notification = {
    id: 0,
    cluster: config.name,
    alert: { ...alert, timeoutMs: Math.min(alert.timeoutMs, ALERT_TEST_MS) },
    events: [{ number: 0, index: 0, atMs: Date.now(), what }],
  };
  const result = await sendAlert(notification, { commandDirectory });
  feed(alertProtocol.answer({ kind: 'tested', alert: id, reason: result.reason }));
  return { kind: 'alert-test', results: [{ node, ...result }] };
}
