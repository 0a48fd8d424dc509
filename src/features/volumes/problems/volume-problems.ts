import type { StatusReport } from '../../../api/requests.ts';
import { problem, type StatusProblem } from '../../../api/status-problem.ts';
import { instanceId, primitiveOf } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { ownerFault } from '../model/owners.ts';
import { isInUse } from '../model/parts.ts';
import { nodesRunning } from '../model/placement.ts';
import { areSamePaths, portOf, type Volume } from '../model/volume.ts';
import { membersOf, wantedOf } from '../model/wanted.ts';
import { earlierProblem } from './earlier-problem.ts';
import { type Copy, copiesOf, copyText } from './volume-views.ts';

const FULL_PERCENT = 85;
const CRITICAL_PERCENT = 97;

export function volumeProblems(volume: Volume, status: StatusReport): readonly StatusProblem[] {
  if (volume.isEnded) return [];
  const copies = copiesOf(volume, status);
  const first =
    earlierProblem(volume, status) ??
    oldData(volume, copies) ??
    unready(volume, status) ??
    oneCopy(volume, copies) ??
    misplaced(volume, status);
  return [first ?? [], copies.flatMap(frozen), copies.flatMap(full), strangeOwner(copies)].flat();
}

/** The general problems about a service that does not run say less. */
export function isReplaced({ code, about = '' }: StatusProblem, status: StatusReport): boolean {
  const resource = primitiveOf(instanceId(about));
  return (status.facts.volumes ?? []).some(
    (volume) =>
      code === 'resource-not-running' &&
      [volume.name, volume.owner, ...membersOf(volume.owner, status)].includes(resource) &&
      (earlierProblem(volume, status) ?? oldData(volume, copiesOf(volume, status))) !== undefined,
  );
}

/** The copies that a person can choose while no other one can be started; undefined: one can. */
export function choicesIn(volume: Volume, copies: readonly Copy[]): readonly Copy[] | undefined {
  const isUsable = ({ isCurrent, isPresent, state, isPartial }: Copy): boolean =>
    isCurrent && isPresent && state !== 'missing' && (!isPartial || volume.isForced === true);
  // While directories move, only their node has all of the data.
  const isPinAway = copies.some((it) => it.node === volume.pin && !it.isPresent);
  if (!isInUse(volume) || copies.some((it) => it.isMounted || (isUsable(it) && !isPinAway)))
    return undefined;
  return copies.filter(
    ({ state }) => state !== undefined && state !== 'missing' && state !== 'down',
  );
}

function oldData(volume: Volume, copies: readonly Copy[]): StatusProblem | undefined {
  const { owner, current } = volume;
  const choices = choicesIn(volume, copies);
  if (choices === undefined) return undefined;
  const away = copies.filter(
    (it) => !it.isPresent && (it.isCurrent || it.node === volume.pin || current.length === 0),
  );
  const nodes = listText(away.map(({ node }) => node));
  const states = copies.map(
    (it) => `on ${it.node} it is ${it.isPartial ? 'incomplete' : copyText(it)}${troubleText(it)}`,
  );
  const cause =
    away.length === 0
      ? `no copy of its data is known to be current: ${states.join(', and ')}`
      : `its current data ${current.length === 0 ? 'may be' : 'is'} only on ${nodes}`;
  const best = choices.find(({ isPartial }) => !isPartial);
  const ways = [
    ...(away.length === 0 ? [] : [`start ${nodes}`]),
    ...(best
      ? [`to lose the newest writes: holdfast resource force-promote ${owner} ${best.node}`]
      : []),
  ];
  const next = ways.join('; or, ') || `holdfast logs --resource=${volume.name}`;
  return problem(
    'critical',
    'volume-old-data',
    owner,
    `${owner} does not start, because ${cause}`,
    next,
  );
}

export function unready(volume: Volume, status: StatusReport): StatusProblem | undefined {
  const { owner, nodes, pin, paths } = volume;
  const wanted = wantedOf(status, volume)?.paths ?? [];
  const warn = (text: string, hint?: string): StatusProblem =>
    problem('warning', 'volume-unready', owner, text, hint);
  const [trouble = ''] = Object.entries(volume.copies).flatMap(([node, it]) =>
    it.trouble ? `; on ${node}, ${it.trouble}` : [],
  );
  if (nodes.length === 0) {
    const isRunning = nodesRunning(membersOf(owner, status), status.facts).length > 0;
    return isRunning
      ? warn(`the directories of ${owner} are not replicated yet${trouble}`)
      : warn(
          `the directories of ${owner} are replicated once it runs, because its node has the data that counts`,
          `holdfast why ${owner}`,
        );
  }
  if (pin === undefined) return undefined;
  const entering = wanted.filter((path) => !paths.includes(path));
  const moving = areSamePaths(wanted, paths)
    ? paths
    : entering.length > 0
      ? entering
      : paths.filter((path) => !wanted.includes(path));
  const way = entering.length > 0 ? 'into' : 'out of';
  return warn(
    `${owner} stays on ${pin} until ${listText(moving) || 'its data'} ${moving.length > 1 ? 'have' : 'has'} been copied ${way} its volume${trouble}`,
    trouble ? `holdfast logs --resource=${volume.name}` : undefined,
  );
}

export function oneCopy(volume: Volume, copies: readonly Copy[]): StatusProblem | undefined {
  const { owner, name, outdated } = volume;
  const good = copies.filter(({ isCurrent, isPresent }) => isCurrent && isPresent);
  const [only] = good;
  if (only === undefined || good.length > 1) return undefined;
  const other = copies.find((it) => it !== only);
  const warn = (cause: string, hint?: string): StatusProblem =>
    problem(
      'warning',
      'volume-one-copy',
      owner,
      `${owner} cannot fail over from ${only.node}, because ${cause}`,
      hint,
    );
  if (other === undefined) return warn('no other node can have a copy of its data');
  if (!other.isPresent)
    return warn(`the other copy of its data is on ${other.node}, which is away`);
  const head = 'only that node has its current data';
  if (other.state === 'syncing')
    return warn(`${head} until ${other.node} has caught up: ${other.percent ?? 0}%`);
  const troubled = [other, only].find(({ trouble }) => trouble !== undefined);
  if (troubled !== undefined)
    return warn(
      `${head}; on ${troubled.node}, ${troubled.trouble}`,
      `holdfast logs --resource=${name}`,
    );
  const isSeeking = volume.link === 'open' && other.state === 'apart' && outdated === other.node;
  return isSeeking
    ? warn(
        `${head}, and ${other.node} has not connected yet`,
        `if this lasts, open TCP port ${portOf(volume)} between them`,
      )
    : warn(`${head}, and the copy on ${other.node} is ${copyText(other)}`);
}

function misplaced(volume: Volume, status: StatusReport): StatusProblem | undefined {
  const { owner, nodes } = volume;
  const named = wantedOf(status, volume)?.nodes ?? nodes;
  const unnamed = nodes.filter((node) => !named.includes(node));
  const text = `${owner} still has its data on ${listText(unnamed)}, although \`nodes\` names ${listText(named)}`;
  const hint = `if this lasts, data outside the volume keeps it there: holdfast resource data ${owner}`;
  return unnamed.length === 0 ? undefined : problem('warning', 'volume-unready', owner, text, hint);
}

function troubleText(copy: Copy | undefined): string {
  return copy?.trouble === undefined ? '' : ` (${copy.trouble})`;
}

function frozen({
  volume: { owner },
  node,
  state,
  isMounted,
  trouble,
}: Copy): readonly StatusProblem[] {
  const text = `the writes of ${owner} wait on ${node}${trouble === undefined ? '' : `: ${trouble}`}`;
  return (state === 'frozen' || trouble?.startsWith('DRBD has lost')) && isMounted
    ? [problem('critical', 'volume-frozen', owner, text)]
    : [];
}

function full({ volume: { owner, sizeMb }, usedPercent = 0 }: Copy): readonly StatusProblem[] {
  if (usedPercent < FULL_PERCENT) return [];
  const severity = usedPercent < CRITICAL_PERCENT ? 'warning' : 'critical';
  const next = `holdfast resource set ${owner} replicate.size=${2 * sizeMb}MB`;
  return [
    problem(severity, 'volume-full', owner, `the volume of ${owner} is ${usedPercent}% full`, next),
  ];
}

function strangeOwner([one, other]: readonly Copy[]): readonly StatusProblem[] {
  const fault = one && other && ownerFault(one, other);
  if (one === undefined || fault === undefined) return [];
  const { owner } = one.volume;
  const text = `${owner} may be unable to use its data on one node: ${fault.text}`;
  return [problem('warning', 'volume-owner', owner, text, fault.hint)];
}
