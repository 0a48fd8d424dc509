import type { StatusReport } from '../../../api/requests.ts';
import { confirm } from '../../../cli/confirm.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { NodeId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import type { ForcedCopy, ForceWish } from '../../copies/cli.ts';
import { earlierOn, keepersOf, plainUsers } from '../model/earlier.ts';
import type { Volume } from '../model/volume.ts';
import { membersOf } from '../model/wanted.ts';
import { earlierProblem } from '../problems/earlier-problem.ts';
import { choicesIn } from '../problems/volume-problems.ts';
import { copiesOf } from '../problems/volume-views.ts';

export async function forcePromote(
  client: ControlClient,
  status: StatusReport,
  wish: ForceWish,
): Promise<ForcedCopy | undefined> {
  const volume = volumeNamed(status, wish.resource);
  if (volume === undefined) return undefined;
  const node = await forceVolume(client, status, volume, wish);
  wish.log(`${volume.owner} continues with the data of ${node}`);
  return { resource: volume.owner, node };
}

/** By its own name, that of its owner, or that of a member. */
function volumeNamed(status: StatusReport, name: string): Volume | undefined {
  return status.facts.volumes?.find(
    (it) =>
      !it.isEnded && [it.name, it.owner, ...membersOf(it.owner, status)].some((id) => id === name),
  );
}

/** Gives up the newest data of a volume. Returns the node whose copy counts from now on. */
async function forceVolume(
  client: ControlClient,
  status: StatusReport,
  volume: Volume,
  { node: named, yes }: { readonly node: string | undefined; readonly yes: boolean },
): Promise<NodeId> {
  const { node, risk } =
    volume.earlier === undefined
      ? chosenCopy(status, volume, named)
      : chosenOrigin(status, volume, named);
  await confirm(risk, volume.owner, yes);
  await client.ask('choose-copy', { resource: volume.owner, node });
  return node;
}

interface Choice {
  readonly node: NodeId;
  readonly risk: string;
}

/** Between an earlier volume and the plain directories. */
function chosenOrigin(status: StatusReport, volume: Volume, named: string | undefined): Choice {
  const { owner } = volume;
  const around = { config: status, status: status.facts };
  const running = plainUsers(volume, around);
  const plain = running.length > 0 ? running : volume.surveyed;
  const choices = [...new Set([...keepersOf(volume), ...plain])];
  const node = choices.find((it) => it === named);
  if (node === undefined) {
    const text = `the data of ${owner} can come from ${listText(choices)}`;
    throw new UserError('unsafe', text, earlierProblem(volume, status)?.next ?? 'holdfast status');
  }
  const risk =
    earlierOn(node, volume, around) === undefined
      ? `${owner} will use the plain directories on ${node}, without the data of the earlier volume`
      : `${owner} will use the earlier volume on ${node}, without anything that was written elsewhere`;
  return { node, risk };
}

function chosenCopy(status: StatusReport, volume: Volume, named: string | undefined): Choice {
  const { owner } = volume;
  const choices = choicesIn(volume, copiesOf(volume, status));
  if (choices === undefined)
    throw new UserError(
      'unsafe',
      `${owner} needs no force: a working node has its current data`,
      `holdfast why ${owner}`,
    );
  const whole = choices.filter(({ isPartial }) => !isPartial);
  const copy =
    named === undefined && whole.length === 1
      ? whole[0]
      : choices.find(({ node }) => node === named);
  if (copy === undefined) {
    const nodes = listText(choices.map(({ node }) => node));
    const hint =
      nodes === ''
        ? 'holdfast status'
        : `name one: holdfast resource force-promote ${owner} ${choices[0]?.node}`;
    throw new UserError(
      'unsafe',
      nodes === ''
        ? `no working node has a copy of ${owner}`
        : `the copies of ${owner} that can be used are on ${nodes}`,
      hint,
    );
  }
  const { node, isPartial } = copy;
  const risk = isPartial
    ? `the copy of ${owner} on ${node} is incomplete, so its files may be damaged; the other copy will be overwritten`
    : `all that ${owner} has written without ${node} will be lost`;
  return { node, risk };
}
