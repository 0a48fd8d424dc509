import type { Running } from '../../../core/store/feature-store.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { Objection } from '../../../model/outcome.ts';
import { partId } from '../model/database.ts';

/** `cluster` chooses the unit, and the lease must keep covering the one that runs. */
export function againstOtherServer(state: Running, next: ClusterConfig): Objection | undefined {
  const { name } =
    state.config?.databases?.find(
      (old) =>
        next.databases?.some((it) => it.name === old.name && it.cluster !== old.cluster) &&
        state.runs.some(({ instance }) => primitiveOf(instance) === partId(old, 'server')),
    ) ?? {};
  return (
    name && {
      text: `\`cluster\` of ${name} cannot change while it runs`,
      hint: `first: holdfast resource stop ${name} --wait`,
    }
  );
}
