import { randomUUID } from 'node:crypto';
import { setTimeout as after } from 'node:timers/promises';
import type { StatusReport } from '../../../api/requests.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { NodeId } from '../../../model/ids.ts';
import { SECRET_BYTES_LEVEL, SECRETS_LEVEL, UPDATE_LEVEL } from '../../../model/levels.ts';
import { listText } from '../../../model/reason-text.ts';
import { passwordOf } from '../../../model/security/password-of.ts';
import { type Secret, VALUE_MAX_BYTES } from '../model.ts';
import { readSecrets } from './secret-views.ts';

const SPREAD_MS = 30_000;
const POLL_MS = 100;
const upgradeHint = 'upgrade all nodes, then: holdfast cluster upgrade --finish';

/** A value as the request `secret-offer` takes it. */
export interface OfferedValue {
  readonly value: string;
  readonly base64?: true;
}

/** The feature level of a cluster that can store secrets. */
export function secretsLevel({ facts: { level = 1 } }: StatusReport): number {
  if (level >= SECRETS_LEVEL) return level;
  const message = `secrets need feature level ${SECRETS_LEVEL}, and the cluster has level ${level}`;
  throw new UserError('conflict', message, upgradeHint);
}

/** Older nodes would pass a line break at the end on as part of a password, so they get the text without it. */
export function offeredValue(name: string, bytes: Buffer, level: number): OfferedValue {
  const password = passwordOf(bytes);
  if (bytes.length > VALUE_MAX_BYTES) {
    const message = `a secret has at most ${VALUE_MAX_BYTES >> 10} KiB, and ${name} has more`;
    throw new UserError('bad-request', message);
  }
  if (password === '') {
    const hint = `holdfast secret set ${name} < FILE`;
    throw new UserError('bad-request', `the value of ${name} is empty`, hint);
  }
  if (level >= SECRET_BYTES_LEVEL) return { value: bytes.toString('base64'), base64: true };
  if (password !== undefined) return { value: password };
  const message = `the value of ${name} is not text in UTF-8, which needs feature level ${SECRET_BYTES_LEVEL}`;
  throw new UserError('bad-request', message, upgradeHint);
}

/** Whether the secret has this value already. To set it again would restart the copies that use it. */
export async function hasValue(
  client: ControlClient,
  { self: node, facts: { level = 1 } }: StatusReport,
  name: string,
  value: OfferedValue,
): Promise<boolean> {
  if (level < UPDATE_LEVEL) return false;
  const { answer } = await client.ask('secret-offer', { node, id: randomUUID(), name, ...value });
  return answer.kind === 'secret-offer' && answer.isSame === true;
}

/** Waits until the working nodes have the value. Returns the nodes that are away. */
export async function storeSecret(
  client: ControlClient,
  node: NodeId,
  name: string,
  value: OfferedValue,
): Promise<readonly NodeId[]> {
  const id = randomUUID();
  await client.ask('secret-offer', { node, id, ...value });
  await client.changeSection('secrets', 'set', { name, id });
  const endsAt = performance.now() + SPREAD_MS;
  for (;;) {
    const secret = (await readSecrets(client)).find((item) => item.name === name);
    const missing = lacking(await client.status(), secret);
    const late = missing.filter(({ presence }) => presence === 'joined').map(({ node }) => node);
    if (late.length === 0) return missing.map(({ node }) => node);
    if (performance.now() >= endsAt) {
      const message = `the secret ${name} is set, and has not arrived on ${listText(late)} yet`;
      throw new UserError('timeout', message, 'holdfast secret list');
    }
    await after(POLL_MS);
  }
}

export function storedText(name: string, missingOn: readonly NodeId[]): string {
  const later =
    missingOn.length === 0 ? '' : ` that work; ${listText(missingOn)} will get it later`;
  return `the secret ${name} is on all nodes${later}`;
}

/** Warns if an older cluster changes a value that is probably a file, such as a key. */
export function cutLines(name: string, bytes: Buffer, { value, base64 }: OfferedValue): string[] {
  if (base64 === true || !value.includes('\n') || bytes.toString() === value) return [];
  const cause = `below feature level ${SECRET_BYTES_LEVEL} ${name} loses its last line break`;
  return [`${cause}: set it again after holdfast cluster upgrade --finish`];
}

/** Stores the values of an import. A secret that is set stays: its value may be newer than the file. */
export async function storeNew(
  client: ControlClient,
  values: ReadonlyMap<string, Buffer>,
  report: (line: string) => void,
): Promise<void> {
  const status = await client.status();
  const level = secretsLevel(status);
  const present = new Set((await readSecrets(client)).map(({ name }) => name));
  const offers = [...values]
    .filter(([name]) => !present.has(name))
    .map(([name, bytes]) => ({ name, bytes, value: offeredValue(name, bytes, level) }));
  for (const name of [...values.keys()].filter((it) => present.has(it))) {
    report(
      `unchanged: the secret ${name} is already set; to replace it: holdfast secret set ${name}`,
    );
  }
  for (const { name, bytes, value } of offers) {
    report(storedText(name, await storeSecret(client, status.self, name, value)));
    for (const line of cutLines(name, bytes, value)) report(line);
  }
}

/** A shared witness gets no secrets. */
export function lacking(
  { facts }: StatusReport,
  secret: Secret | undefined,
): StatusReport['facts']['members'] {
  const holders = new Set(secret?.nodes);
  return facts.members.filter(
    ({ node, isSharedWitness }) => !isSharedWitness && !holders.has(node),
  );
}
