import { type Options, UsageError } from './options.ts';

/** The parts of crm_mon's output that exist here. */
export type Section = 'dc' | 'nodes' | 'resources' | 'attributes';

const usual: readonly Section[] = ['dc', 'nodes', 'resources'];
const all: readonly Section[] = [...usual, 'attributes'];

/** Pacemaker has them, and here they are always empty. */
const empty: readonly string[] =
  'bans counts failcounts failures fencing fencing-failed fencing-pending fencing-succeeded maint-mode operations options stack tickets times'.split(
    ' ',
  );

/** The sections after `--include` (I) and `--exclude` (x), applied in their order. XML has all by default. */
export function sectionsOf(options: Options, isXml: boolean): ReadonlySet<Section> {
  const defaults = isXml ? all : usual;
  let shown = new Set(options.has('A') ? all : defaults);
  for (const [letter, list] of options) {
    if (letter !== 'I' && letter !== 'x') continue;
    for (const word of list.split(',')) {
      if (word === 'none') shown = new Set(letter === 'I' ? [] : all);
      else if (letter === 'I') shown = new Set([...shown, ...named(word, defaults)]);
      else for (const section of named(word, defaults)) shown.delete(section);
    }
  }
  return shown;
}

function named(word: string, defaults: readonly Section[]): readonly Section[] {
  if (word === 'all') return all;
  if (word === 'default' || word === 'defaults') return defaults;
  if (word === 'summary') return ['dc'];
  if (empty.includes(word.replace(/:.*/, ''))) return [];
  const found = all.filter((section) => section === word);
  if (found.length === 0) throw new UsageError(`there is no section ${word}`);
  return found;
}
