import type { Values } from '../../model/arguments/argument.ts';
import type { Adoption, Evidence } from './model.ts';

declare module '../../api/requests.ts' {
  interface ApiResponses {
    readonly adopt:
      | { readonly kind: 'adoption'; readonly adoption: Adoption }
      | { readonly kind: 'evidence'; readonly evidence: Evidence };
  }
}

export const requests = {
  disarm: {
    route: 'POST /v1/disarm',
    role: 'admin',
    args: {
      manager: { nameOf: 'manager', optional: true, means: 'the program that runs the resources' },
      reason: { type: 'change', optional: true },
      forMs: { whole: [1000, 604_800_000], optional: true, means: 'then the cluster arms itself' },
    },
    check: ({ manager, forMs }: Values): string | undefined =>
      manager !== undefined && forMs !== undefined
        ? 'forMs cannot be combined with manager: two managers would act at its end'
        : undefined,
    text: ({ manager }: Values): string =>
      manager === undefined ? 'disarm the cluster' : `leave the resources to ${manager}`,
    means:
      '`done`. The nodes in `facts.disarmed.holding` of the status have yet to release their resources',
  },
  arm: {
    route: 'POST /v1/arm',
    role: 'admin',
    args: {
      manager: { nameOf: 'manager', optional: true, means: 'as in `disarm`; it must have stopped' },
    },
    text: (): string => 'arm the cluster',
    means: '`done`. The status has `facts.disarmed` until all nodes are armed',
  },
  adoption: {
    route: 'GET /v1/adoption',
    role: 'view',
    answer: 'adoption',
    means:
      '`adoption`: `found`, what runs outside the lease, with the `obstacle` of each that needs a restart; `actions` that would follow',
  },
  evidence: {
    route: 'GET /v1/evidence',
    role: 'view',
    answer: 'evidence',
    means:
      '`evidence`: the `failovers` of the watched manager with what the cluster `would` have done, and its own `wrongLosses`',
  },
} as const;
