import { splitWords } from '../../model/text/words.ts';
import type { Check } from './node-settings.ts';
import type { Remarks } from './remarks.ts';
import type { ScriptFiles } from './scripts/script-files.ts';
import { scriptMeaning } from './scripts/script-meaning.ts';

/** The checks without those that keepalived ignores, and those that would fail on every node once it has ended. */
export function usableChecks(
  checks: ReadonlyMap<string, Check>,
  files: ScriptFiles,
  remarks: Remarks,
): Map<string, Check> {
  const usable = new Map<string, Check>();
  for (const [key, check] of checks) {
    const { origin, command, at } = check;
    const { needsKeepalived } = scriptMeaning(command, files);
    const [program = ''] = splitWords(command) ?? [];
    if (command === '' || files.lacks(program)) {
      const why =
        command === '' ? 'it names nothing to test' : `${program} is missing or not executable`;
      remarks.leftOut([], at, `${origin}: keepalived ignores it, because ${why}`);
    } else if (needsKeepalived) {
      const text = `${origin}: it needs keepalived itself, so it would fail on every node. If it also tests something else, remove keepalived from it and import again`;
      remarks.decide([], at, text, 'left-out');
    } else usable.set(key, check);
  }
  return usable;
}
