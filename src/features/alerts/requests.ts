import type { Values } from '../../model/arguments/argument.ts';
import type { NodeId } from '../../model/ids.ts';
import type { AlertResult } from './model.ts';

declare module '../../api/requests.ts' {
  interface ApiResponses {
    /** The results are by node. If a node does not answer, its result has the reason. */
    readonly alerts: {
      readonly kind: 'alert-test';
      readonly results: readonly (AlertResult & { readonly node: NodeId })[];
    };
  }
}

export const requests = {
  /** Every node that may have to send this alert sends a test. */
  'alert-test': {
    route: 'POST /v1/alerts/{alert}/test',
    role: 'operate',
    args: { alert: { nameOf: 'alert' } },
    text: ({ alert }: Values): string => `test alert ${alert}`,
    takesMs: 60_000,
    answer: 'alert-test',
    means: '`results`: `node`, `succeeded`, `reason`',
  },
} as const;
