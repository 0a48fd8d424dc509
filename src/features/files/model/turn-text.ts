import { counted } from '../../../model/reason-text.ts';
import type { TurnEnd } from '../model.ts';

const serviceTexts = {
  reloaded: 'reloaded',
  'not-running': 'it does not run there',
  'not-reloaded': 'not reloaded',
} as const;

/** How the turn of a node has ended, as a clause. */
export function turnText(end: TurnEnd): string {
  if (end.kind !== 'done') return end.text;
  const { changed, service, savedIn } = end;
  const changes = changed === 0 ? 'no change' : counted(changed, 'change', 'changes');
  const saved = savedIn === undefined ? '' : `; its own changes are saved in ${savedIn}`;
  return `${changes}, ${serviceTexts[service]}${saved}`;
}
