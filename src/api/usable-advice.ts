import type { StatusReport } from './requests.ts';
import type { StatusProblem } from './status-problem.ts';

const change = /holdfast resource (?:set|delete) (\S+)/g;

/** A problem without the commands that would be refused, because they change an internal part of another entry. */
export function withUsableAdvice(
  item: StatusProblem,
  { internalParts }: Pick<StatusReport, 'internalParts'>,
): StatusProblem {
  if (internalParts === undefined) return item;
  const isRefused = (command: string): boolean =>
    [...command.matchAll(change)].some(([, id]) => internalParts.some((it) => it === id));
  const remedies = item.remedies?.filter(({ command }) => !isRefused(command));
  const next = isRefused(item.next ?? '') ? 'holdfast config edit' : item.next;
  return { ...item, next, ...(remedies && { remedies }) };
}
