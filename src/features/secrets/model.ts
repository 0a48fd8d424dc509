import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { isName } from '../../model/ids.ts';
import { secretOfEntry, secretOfParameter } from '../../model/security/secret-names.ts';

export const SECRETS_MAX = 1000;
/** Enough for a key with its chain of certificates. */
export const VALUE_MAX_BYTES: number = 32 << 10;

/** All that the log has of a secret. Its value goes from node to node. */
export interface Secret {
  readonly name: string;
  /** Random, and new with each value. A hash would let readers of the log try passwords. */
  readonly id: string;
  readonly setAtMs: number;
  /** The nodes that have reported this value. */
  readonly nodes: readonly NodeId[];
}

export interface SecretUser {
  /** Of the secret. */
  readonly name: string;
  /** The resource, device, alert or task. */
  readonly user: string;
}

/** A place in the configuration, or in its file, that needs a secret. */
export interface SecretUse extends SecretUser {
  readonly path: readonly (string | number)[];
  /** It names the file of the secret, which may also be one that an administrator has put there. */
  readonly isByPath: boolean;
}

const known = new WeakMap<ClusterConfig, readonly SecretUse[]>();

export function secretUses(config: ClusterConfig | undefined): readonly SecretUse[] {
  if (config === undefined) return [];
  const uses = known.get(config) ?? usesIn(config);
  known.set(config, uses);
  return uses;
}

/** Searches plain data, so that it also finds the uses of other features. */
export function usesIn(data: unknown): readonly SecretUse[] {
  const uses: SecretUse[] = [];
  const path: (string | number)[] = [];
  const visit = (value: unknown, user: string): void => {
    if (typeof value === 'string') {
      const name = path.at(-2) === 'secrets' ? secretOfEntry(value) : secretOfParameter(value);
      if (name !== undefined) uses.push({ name, user, path: [...path], isByPath: false });
      for (const [, file = ''] of value.matchAll(/\/etc\/holdfast\/secrets\/([\w.-]+)/g)) {
        if (isName(file)) uses.push({ name: file, user, path: [...path], isByPath: true });
      }
    } else if (typeof value === 'object' && value !== null) {
      const isNamed = typeof path.at(-1) === 'number';
      const { id, name } = Object(value);
      for (const [key, item] of Object.entries(value)) {
        path.push(Array.isArray(value) ? Number(key) : key);
        visit(item, (isNamed || path.at(-2) === 'of' ? (id ?? name) : undefined) ?? user);
        path.pop();
      }
    }
  };
  visit(data, 'the configuration');
  return uses;
}

/** The primitives that get a secret, or its file, in their parameters. */
export function primitivesUsing(
  definitions: readonly Pick<PrimitiveConfig, 'id' | 'parameters' | 'variants'>[],
  name: string,
): readonly ResourceId[] {
  return definitions
    .filter(({ parameters, variants }) =>
      usesIn([parameters, variants]).some((it) => it.name === name),
    )
    .map(({ id }) => id);
}

/** The uses in the definitions that copies keep during an update. The configuration may no longer have them. */
export function keptUses(
  definitions: readonly Pick<PrimitiveConfig, 'id' | 'parameters' | 'variants'>[],
): readonly SecretUser[] {
  return definitions.flatMap(({ id, parameters, variants }) =>
    usesIn([parameters, variants]).map(({ name }) => ({ name, user: id })),
  );
}

/** Those who use a secret, each once. */
export function usersOf(uses: readonly SecretUser[], name: string): readonly string[] {
  return [...new Set(uses.filter((use) => use.name === name).map(({ user }) => user))];
}
