import { gunzipSync } from 'node:zlib';
import type { ControlClient } from '../../client/control-client.ts';
import type { KeptDecision } from '../../model/saved-state.ts';
import { UserError } from '../user-error.ts';
import { readSavedFile } from './saved-input.ts';

/** A decision by its number, from the cluster, or from a file that `decision export` wrote. */
export async function readDecision(
  client: Pick<ControlClient, 'ask'>,
  text: string,
): Promise<KeptDecision> {
  if (/^\d{1,15}$/.test(text)) {
    const { packed } = await client.ask('decision', { decision: Number(text) });
    return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString('utf8')) as KeptDecision;
  }
  const saved = await readSavedFile(text);
  if (saved.kind === 'decision') return saved;
  const hint = `holdfast simulate --state ${text}`;
  throw new UserError('invalid-config', `${text} is a state without a decision`, hint);
}
