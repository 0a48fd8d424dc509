import type { ClusterConfig } from '../../../model/config.ts';
import { listText } from '../../../model/reason-text.ts';
import { resourceById } from '../../../model/resources/resources.ts';
import { wantedVolumes } from '../model/wanted.ts';

/** What a change of `replicate` will do. The plan does not show it, because the restart comes only after the copy. */
export function changeLines(
  before: ClusterConfig | undefined,
  after: ClusterConfig,
): readonly string[] {
  const former = before ? wantedVolumes(before) : [];
  const present = wantedVolumes(after);
  const entering = present.flatMap(({ owner, paths }) => {
    const added = paths.filter((path) => !former.some((it) => it.paths.includes(path)));
    const restart = `${owner.id} will restart once, after ${listText(added)} ${added.length === 1 ? 'has' : 'have'} been copied into its volume`;
    const link = `${owner.id}: replicated data crosses the network without encryption; use a private network, or a path through WireGuard`;
    return [
      ...(added.length > 0 && before && resourceById(before, owner.id) ? [restart] : []),
      ...(added.length === paths.length ? [link] : []),
    ];
  });
  const leaving = former.flatMap(({ owner, paths }) => {
    const removed = paths.filter((path) => !present.some((it) => it.paths.includes(path)));
    const restart = resourceById(after, owner.id) ? `, and ${owner.id} will restart once` : '';
    return removed.length === 0
      ? []
      : `${listText(removed)} will no longer be replicated: the data will be only on the present node of ${owner.id}${restart}${removed.length === paths.length ? '; the storage of its volume stays on both nodes until you remove it' : ''}`;
  });
  return [...entering, ...leaving];
}
