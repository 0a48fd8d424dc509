import { durationText } from '../duration.ts';
import { type HealthCheck, targetText } from './health-checks.ts';

/** A check in words, so that people see how their line was understood. */
export function checkSentence(check: HealthCheck): string {
  const { server, floating, ownAddress, isRemote, form, everyMs, runs } = check;
  const every = `every ${durationText(everyMs)}`;
  if (form.kind === 'command') return `the node of ${server} runs it as a command ${every}`;
  const own = targetText(check, ownAddress);
  if (floating === undefined || !isRemote)
    return `the node of ${server} asks it at ${own} ${every}`;
  const others = runs === 'once' ? '' : `; without ${floating.resource} at ${own}`;
  return `nodes ask ${server} at ${targetText(check, floating.address)} ${every}${others}`;
}
