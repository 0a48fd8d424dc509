/** Clients that a cluster refuses from `SAFE_DEFAULTS_LEVEL` on. */
export interface AccessChange {
  /** The part of the cluster, such as `port 2181`. */
  readonly subject: string;
  readonly text: string;
  /** How these clients keep working. It can be done before the level rises, once all nodes have the new version. */
  readonly fix: string;
}
