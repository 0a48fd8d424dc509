import { randomBytes, randomUUID } from 'node:crypto';
import { storedSecret } from '../runtime/stored-secrets.ts';
import type { PortAround } from './port.ts';

/** A secret that holdfast makes for itself. With `creates` this node makes it, unless the cluster has it. Undefined: it has not arrived here yet. */
export async function ownSecret(
  { ask, self: node }: Pick<PortAround, 'ask' | 'self'>,
  name: string,
  creates: boolean,
): Promise<string | undefined> {
  const stored = storedSecret(name);
  if (stored !== undefined || !creates) return stored;
  const section = 'secrets';
  const list = await ask({
    kind: 'read-section',
    section,
    request: 'list',
    body: {},
    after: undefined,
  });
  if (
    list.kind !== 'section' ||
    (list.value as readonly { name: string }[]).some((it) => it.name === name)
  )
    return undefined;
  const id = randomUUID();
  await ask({
    kind: 'ask-host',
    node,
    question: { kind: 'secret-offer', id, value: randomBytes(24).toString('base64url') },
  });
  await ask({
    kind: 'change-section',
    section,
    request: 'set',
    body: { name, id },
    what: `set the secret ${name}`,
    by: `holdfast on ${node}`,
  });
  return storedSecret(name);
}
