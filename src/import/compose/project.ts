import type { Value } from './value.ts';

/** What the services of a Compose file share. */
export interface Project {
  readonly name: string;
  readonly root: Value;
  /** The directory of the file, from which relative paths count. */
  readonly directory: string;
  readonly valueOf: (name: string) => string | undefined;
  /** The content of a file beside the Compose file; undefined: there is none. */
  readonly readFile: (path: string) => string | undefined;
  /** The cluster's secrets that replace passwords, by their values, each with the first variable that has it. */
  readonly secrets: Map<string, { readonly secret: string; readonly variable: string }>;
}

/** The definition of a volume, secret or config, which a service names. */
export function definitionOf({ root }: Project, section: string, name: string, user: Value): Value {
  const found = root
    .take(section)
    ?.entries()
    .find(({ key }) => key === name);
  if (found === undefined)
    throw user.mistake(`has '${name}', which is not defined under ${section}:`);
  return found;
}
