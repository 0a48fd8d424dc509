import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { listText } from '../../../model/reason-text.ts';
import { type Secret, secretUses, usersOf } from '../model.ts';

export async function readSecrets(client: ControlClient): Promise<readonly Secret[]> {
  return (await client.readSection('secrets', 'list')).value as readonly Secret[];
}

/** A line for each secret that a configuration needs and the cluster does not have. */
export async function missingLines(
  client: ControlClient,
  config: ClusterConfig,
): Promise<readonly string[]> {
  const uses = secretUses(config);
  if (uses.length === 0) return [];
  const present = new Set((await readSecrets(client)).map(({ name }) => name));
  const missing = new Set(uses.map(({ name }) => name).filter((name) => !present.has(name)));
  return [...missing].map(
    (name) =>
      `the secret ${name} is not set, and is needed by ${listText(usersOf(uses, name))}: holdfast secret set ${name}`,
  );
}
