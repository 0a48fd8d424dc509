import type { StatusReport } from '../../api/requests.ts';
import { mustRunOnce } from '../../model/lease/outlasting.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { confirm, confirmOff } from '../confirm.ts';

export interface GoneFlags {
  readonly yes: boolean;
  readonly typed?: string | undefined;
}

/** Asks whether the partner is gone for good. `--yes` is not enough where a wrong answer can run something twice that must not. */
export function confirmGone(
  status: StatusReport,
  node: string,
  { yes, typed }: GoneFlags,
): Promise<void> {
  const question = `confirm that ${node} is off and gone for good: changes that were made there without ${status.self} are lost`;
  const isHarmless = allPrimitives(status).every(
    ({ id }) => !mustRunOnce(status, id) || settingsOf(status, id).overlap === 'allowed',
  );
  if (isHarmless && typed === undefined) return confirm(question, node, yes);
  return confirmOff(
    node,
    typed,
    `${question}; if it is still running, resources run twice (split brain)`,
  );
}
