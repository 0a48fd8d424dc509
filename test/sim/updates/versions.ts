import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../../../src/model/config.ts';

/**
 * The parameter `version` of a simulated resource. Its first word says what is wrong with it: it `fails` to start, `dies`
 * soon after its start, or is `mute` and never passes its check. No host has an `absent` one, and an `invalid` one is
 * refused only by its start; neither executes anything.
 */
export type Flaw = 'fails' | 'dies' | 'mute' | 'absent' | 'invalid';

export function flawOf(version: string | undefined): Flaw | undefined {
  return (['fails', 'dies', 'mute', 'absent', 'invalid'] as const).find((flaw) =>
    version?.startsWith(flaw),
  );
}

/** A `process` has its version as the argument of its command. */
export function versionOf(parameters: Readonly<Record<string, string>>): string | undefined {
  return parameters.version ?? parameters.command?.split(' ')[1];
}

/** A version that `dies` does so after this time. */
export const DIES_AFTER_MS = 400;

export function withVersion(config: ClusterConfig, id: string, version: string): ClusterConfig {
  const primitive = (item: PrimitiveConfig): PrimitiveConfig =>
    item.id === id ? { ...item, parameters: { ...item.parameters, version } } : item;
  const inner = <T extends ResourceConfig>(item: T): T => {
    if (item.kind === 'group') return { ...item, members: item.members.map(primitive) };
    if (item.kind === 'clone') return { ...item, of: inner(item.of) };
    return item.kind === 'primitive' ? (primitive(item) as T) : item;
  };
  return { ...config, resources: config.resources.map(inner) };
}

/** No host is in the network of an address that begins with this. */
export const FOREIGN_NETWORK = '10.99.';

/** No service starts with a value of a secret whose id begins with this. */
export const WRONG_SECRET = 'wrong';
