import type { StatusReport } from '../../../api/requests.ts';
import { canonicalJson } from '../../../base/canonical-json.ts';
import type { SettledChange } from '../../../cli/feature-commands.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { type Unfinished, waitForCopies } from '../../copies/cli/wait-for-copies.ts';
import { nodesRunning } from '../model/placement.ts';
import type { Volume } from '../model/volume.ts';
import { membersOf, wantedOf } from '../model/wanted.ts';
import { earlierProblem } from '../problems/earlier-problem.ts';
import { oneCopy, unready } from '../problems/volume-problems.ts';
import { copiesOf } from '../problems/volume-views.ts';

/** A change of `replicate` is done when the data is where it belongs, on each node that is there. */
export async function waitForVolumes(
  client: Pick<ControlClient, 'status'>,
  { before, status, isFile, waitMs }: SettledChange,
): Promise<boolean> {
  const settingIn = (report: StatusReport, volume: Volume): string =>
    canonicalJson({ ...wantedOf(report, volume), owner: undefined });
  const awaitedIn = (now: StatusReport): readonly Unfinished[] =>
    (now.facts.volumes ?? [])
      .filter(
        (it) =>
          isFile || it.nodes.length === 0 || it.pin || settingIn(before, it) !== settingIn(now, it),
      )
      .flatMap((it) => awaited(it, now));
  if (awaitedIn(status).length === 0) return false;
  const head = status.configVersion === before.configVersion ? '' : 'the change was made, but ';
  await waitForCopies(client, waitMs, awaitedIn, { head });
  return true;
}

function awaited(volume: Volume, status: StatusReport): readonly Unfinished[] {
  const { owner, name, nodes, sizeMb, isEnded } = volume;
  const earlier = earlierProblem(volume, status);
  if (earlier !== undefined) return [{ text: earlier.text, obstacle: earlier }];
  const isIdle =
    volume.earlier === undefined &&
    nodes.length === 0 &&
    status.settled &&
    volume.surveyed.length > 1 &&
    nodesRunning(membersOf(owner, status), status.facts).length === 0;
  if (isEnded || isIdle) return [];
  const copies = copiesOf(volume, status);
  const isWhole = copies.length === 2 && copies.every(({ isPresent }) => isPresent);
  const problem = unready(volume, status) ?? (isWhole ? oneCopy(volume, copies) : undefined);
  const [trouble] = Object.values(volume.copies).flatMap((it) => it.trouble ?? []);
  if (problem !== undefined)
    return [{ text: problem.text, obstacle: trouble === undefined ? undefined : problem }];
  const isSmall = isWhole && copies.some((it) => (it.sizeMb ?? sizeMb) + 1 < 0.99 * sizeMb);
  return isSmall
    ? [{ text: `${name} grows to ${sizeMb}MB${trouble === undefined ? '' : `: ${trouble}`}` }]
    : [];
}
