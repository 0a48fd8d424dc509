import { cleanText } from '../../base/clean-text.ts';
import { isName } from '../ids.ts';

/** Why a value of a request cannot name a node, resource or the like; undefined: it can. */
export function nameFault(value: unknown, what: string): string | undefined {
  if (typeof value === 'string' && isName(value)) return undefined;
  return `'${cleanText(String(value), 40)}' cannot name a ${what}`;
}
