import { resolve } from 'node:path';
import type { TextBudget } from '../../../../import/limits.ts';
import type { KnownPasswords } from './passwords.ts';
import type { Value } from './value.ts';

/** Where the value of a secret is. */
export type SecretSource = { readonly value: string } | { readonly file: string };

/** What the services of a Compose file share. */
export interface Project {
  readonly name: string;
  readonly root: Value;
  /** The directory of the file, from which relative paths count. */
  readonly directory: string;
  readonly valueOf: (name: string) => string | undefined;
  /** Reads another Compose file with the variables of the project. */
  readonly parse: (text: string, file: string) => Value;
  /** The content of a file beside the Compose file; undefined: there is none. */
  readonly readFile: (path: string) => string | undefined;
  /** The text of a secret's file; undefined: it cannot be read here. */
  readonly readSecret: (path: string) => string | undefined;
  readonly budget: TextBudget;
  readonly passwords: KnownPasswords;
  /** The secrets that replace the values of variables, each with the first variable that has it. */
  readonly variableSecrets: Map<string, { readonly secret: string; readonly variable: string }>;
  /** The cluster's secrets whose values the project has, by their names. */
  readonly secrets: Map<string, SecretSource>;
  /** The caller stores these, so no note asks for that. */
  readonly storesSecrets: boolean;
}

/** The definition of a volume, secret or config, which a service names. */
export function definitionOf({ root }: Project, section: string, name: string, user: Value): Value {
  const definitions = root.take(section);
  definitions?.take(name);
  const found = definitions?.entries().find(({ key }) => key === name);
  if (found === undefined)
    throw user.mistake(`has '${name}', which is not defined under ${section}:`);
  return found;
}

/** The source of a definition under `secrets:`; undefined: it is external. */
export function sourceOf(definition: Value, project: Project): SecretSource | undefined {
  const file = definition.take('file')?.text();
  if (file !== undefined) return { file: resolve(project.directory, file) };
  const variable = definition.take('environment')?.text();
  const value = variable === undefined ? undefined : project.valueOf(variable);
  return value ? { value } : undefined;
}
