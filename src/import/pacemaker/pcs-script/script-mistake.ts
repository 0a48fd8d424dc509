import { NotCib } from '../not-cib.ts';

/** The remedy for a script that cannot be read. */
export const cibHint = 'import the output of `pcs cluster cib`';

/** Ends the import of a script. */
export function mistakeAt(line: number, text: string): NotCib {
  return new NotCib(`line ${line}: ${text}`, true);
}
