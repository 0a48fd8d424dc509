import type { StatusReport } from '../../../api/requests.ts';
import { problem, type StatusProblem } from '../../../api/status-problem.ts';
import { listText } from '../../../model/reason-text.ts';
import { hostsOf } from '../../copies/model/hosts.ts';
import { earlierOn, isHeard, isUndisputed, keepersOf, plainUsers } from '../model/earlier.ts';
import type { Volume } from '../model/volume.ts';

/** A person has to choose between an earlier volume and the plain directories. */
export function earlierProblem(volume: Volume, status: StatusReport): StatusProblem | undefined {
  const { owner, surveyed } = volume;
  const around = { config: status, status: status.facts };
  const keepers = keepersOf(volume);
  if (keepers.length === 0 || !isHeard(volume, around) || isUndisputed(volume, around))
    return undefined;
  const [running] = plainUsers(volume, around);
  const own = Object.values(volume.earlier ?? {}).flatMap(({ nodes }) => nodes);
  const others = hostsOf(around).filter((node) => !keepers.includes(node));
  const away = others.find((node) => own.includes(node) && !surveyed.includes(node));
  const bare = others.filter((node) => surveyed.includes(node));
  const plain = running ?? bare.find((node) => own.includes(node)) ?? bare[0];
  const kept = keepers.find((node) => earlierOn(node, volume, around) !== undefined);
  const choice = (node: string): string => `holdfast resource force-promote ${owner} ${node}`;
  const ways = [
    ...(away === undefined ? [] : [`start ${away}`]),
    ...(plain === undefined ? [] : [`to use the directories on ${plain}: ${choice(plain)}`]),
    ...(kept === undefined ? [] : [`to use the earlier volume instead: ${choice(kept)}`]),
  ];
  const found = `${listText(keepers)} ${keepers.length > 1 ? 'have' : 'has'} an earlier volume of it`;
  const text =
    running === undefined
      ? `${owner} does not start, because ${found}, and newer data may be on another node`
      : `${owner} is not replicated, because ${found}, while it runs on ${running} with other data`;
  const severity = running === undefined ? 'critical' : 'warning';
  return problem(severity, 'volume-earlier', owner, text, ways.join('; or, '));
}
