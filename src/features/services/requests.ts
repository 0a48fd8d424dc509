import type { Catalog } from './model/catalog.ts';

declare module '../../api/requests.ts' {
  interface ApiResponses {
    readonly services: {
      readonly kind: 'catalog';
      /** For how long this node has known no leader: then its state may be old. */
      readonly ageMs: number;
      /** Missing if the client has this version already. */
      readonly catalog?: Catalog;
    };
  }
}

/** The catalog is made from the whole state, so it is no request of the section `services`. */
export const requests = {
  catalog: {
    route: 'GET /v1/catalog',
    role: 'view',
    args: {
      after: { type: 'number', optional: true, means: 'version that the client has' },
      wait: { whole: [0, 60_000], default: 0, means: 'how long to wait for another version' },
    },
    request: ({ after }: Omit<CatalogQuestion, 'kind'>): CatalogQuestion => ({
      kind: 'catalog',
      after,
    }),
    watch: 'catalog',
    answer: 'catalog',
    means:
      '`catalog`: the instances of all [services](../applications/services.md) with their state; missing if its version is `after`. `ageMs`: for how long the node has known no leader, so that its state may be old. A node that has just started answers only when it knows the present state',
  },
} as const;

interface CatalogQuestion {
  readonly kind: 'catalog';
  readonly after: number | undefined;
}
