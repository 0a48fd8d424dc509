import { instanceId, primitiveOf } from '../model/ids.ts';
import { chainTo } from '../model/resources/resource-settings.ts';
import { quorumState } from './quorum.ts';
import type { StatusReport } from './requests.ts';
import type { StatusProblem } from './status-problem.ts';

const endOfStandby = /^holdfast node online /;
const change = /holdfast resource (?:set|delete) (\S+)/g;

/** A problem without the commands that would be refused. */
export function withUsableAdvice(item: StatusProblem, status: StatusReport): StatusProblem {
  const remedies = item.remedies?.filter(({ command }) => !changesPart(command, status));
  const down = item.code === 'resource-not-running' ? item.about : undefined;
  const next = item.next && usableCommand(item.next, status, down);
  return next === item.next && remedies?.length === item.remedies?.length
    ? item
    : { ...item, next, ...(remedies && { remedies }) };
}

/** The command, or another one in its place if it would be refused. `down`: the resource or instance that it is to bring back. */
export function usableCommand(command: string, status: StatusReport, down?: string): string {
  if (changesPart(command, status)) return 'holdfast config edit';
  if (!endOfStandby.test(command) || quorumState(status) !== 'lost') return command;
  const whole = down && chainTo(status.resources, primitiveOf(instanceId(down))).at(-1);
  return whole ? `holdfast run-here ${whole.id}` : `with a quorum: ${command}`;
}

/** An internal part can be changed only through the entry that has made it. */
function changesPart(command: string, { internalParts = [] }: StatusReport): boolean {
  return [...command.matchAll(change)].some(([, id]) => internalParts.some((it) => it === id));
}
