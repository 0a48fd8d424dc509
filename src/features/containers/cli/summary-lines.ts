import { problemLines } from '../../../cli/import/import-check.ts';
import { noteLines } from '../../../cli/import/import-notes.ts';
import { counted } from '../../../model/reason-text.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { ImportedCompose } from '../import/compose/import-compose.ts';

/** More would push the first ones off the screen. */
const DECISIONS_SHOWN = 20;

/**
 * What the import of a Compose file reports: first, and in full, what the user must decide or do.
 * @param unstored the number of secrets that the project has and that were not stored
 */
export function summaryLines(
  { notes, decisions, containers, problems }: ImportedCompose,
  unstored: number,
  isPart: boolean,
): readonly string[] {
  const secrets = counted(unstored, 'secret', 'secrets');
  const all = [
    ...decisions,
    ...(unstored === 0 ? [] : [`store ${secrets}: run this on a node with --store-secrets`]),
  ];
  const rest = all.length - DECISIONS_SHOWN;
  const shown =
    rest > 1 ? [...all.slice(0, DECISIONS_SHOWN), `${rest} more; see the comments`] : all;
  return [
    ...(all.length === 0 ? [] : ['decide or do before you apply it:']),
    ...shown.map((text) => `  ${safeText(text)}`),
    `imported: ${counted(containers, 'container', 'containers')}`,
    ...noteLines(notes),
    ...(isPart ? [] : ['as a whole file it replaces all other resources; --part NAME keeps them']),
    ...problemLines(problems),
  ];
}
