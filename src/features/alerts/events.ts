import type { EventTexts } from '../../model/event.ts';
import type { NodeId } from '../../model/ids.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly alerts: AlertHappening;
  }
}

type AlertHappening =
  /** The alert reaches no recipient any more, or does so again. */
  | { readonly kind: 'alert-failed'; readonly alert: string; readonly text: string }
  | { readonly kind: 'alert-mended'; readonly alert: string }
  /** The event that `alert test` sends. Never in the history. */
  | {
      readonly kind: 'alert-test';
      readonly alert: string;
      readonly node: NodeId;
      readonly by: string;
    };

export const eventTexts: EventTexts<AlertHappening> = {
  'alert-failed': ({ alert, text }) => `alert ${alert} could not be sent: ${text}`,
  'alert-mended': ({ alert }) => `alert ${alert} works again`,
  'alert-test': ({ alert, node, by }) =>
    `this is a test of alert ${alert} from ${node}, requested by ${by}; no action is needed`,
};
