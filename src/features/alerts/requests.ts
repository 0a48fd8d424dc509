import type { Values } from '../../model/arguments/argument.ts';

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
