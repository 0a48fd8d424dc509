import type { Roles } from '../../machines/database/database.ts';
import type { Writer } from '../../machines/database/writer.ts';

/** A product that runs three copies of a database. */
export interface Manager {
  readonly writer: Writer;
  /** Waits for three copies, of which `replica` is synchronous. Throws if a confirmed commit is lost. */
  whole(): Promise<Roles>;
  switchOver(roles: Roles): Promise<unknown>;
}
