import { primitiveOf } from '../../model/ids.ts';
import type { Failure } from '../../model/status.ts';
import { shownFailure } from '../../model/stored-texts.ts';

export function failureText(
  { instance, action, node, reason }: Failure,
  subject: string = primitiveOf(instance),
): string {
  const verb = action === 'exit' ? 'died' : action === 'monitor' ? 'failed' : `failed to ${action}`;
  return `${subject} ${verb} on ${node}: ${shownFailure(reason)}`;
}
