import { PortProtocol } from '../../../model/port-protocol.ts';
import type { AlertNotification, AlertResult } from '../model.ts';

export type AlertAnswer =
  | { readonly kind: 'sent'; readonly id: number; readonly result: AlertResult }
  /** A user has tested an alert from this node; without a reason it has reached all recipients. */
  | { readonly kind: 'tested'; readonly alert: string; readonly reason: string };

/** The leader asks for a notification to be sent; the port answers each once with `sent`. */
export const alertProtocol: PortProtocol<AlertNotification, AlertAnswer> = new PortProtocol(
  'alerts',
);
