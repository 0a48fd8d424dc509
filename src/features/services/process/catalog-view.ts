import type { Catalog } from '../model/catalog.ts';

/** The copy of the catalog that this process has. It never goes back to nothing once it was there. */
export interface CatalogView {
  /** Undefined until the agent has answered for the first time since the host booted. */
  readonly catalog: Catalog | undefined;
  /** For how long the agent has not confirmed it, in ms; 0: it is current. */
  readonly ageMs: number;
  /** Grows when this service changes, and with no other change. Above 0. */
  indexOf(service: string): number;
  /** Grows with each change of the catalog. */
  readonly index: number;
  /** Calls back after each change of the catalog; the result ends that. */
  onChange(listener: () => void): () => void;
}
