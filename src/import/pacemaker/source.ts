import type { Names } from '../names.ts';
import type { Notes } from '../notes.ts';
import type { Element } from './element.ts';

/** The input of every part of the import. */
export interface Source {
  readonly index: ReadonlyMap<string, Element>;
  /** The present time in seconds since 1970, for settings that depend on the time and can be converted only once. */
  readonly nowS: number;
  readonly notes: Notes;
  /** The names of resources, templates and tags. */
  readonly names: Names;
  readonly nodeNames: Names;
  /** Whether the configuration is to be written into a file; a simulation takes every name and value as it is. */
  readonly isWritten: boolean;
  /** Gets the passwords by their names as secrets, for a caller that stores them. Without it the user must write files. */
  readonly secrets?: Map<string, string> | undefined;
}
