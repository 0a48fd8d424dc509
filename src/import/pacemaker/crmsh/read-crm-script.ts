import type { Element, Remark } from '../element.ts';
import { NotCib } from '../not-cib.ts';
import { cibHint } from '../pcs-script/script-mistake.ts';
import { followScript, type PcsCall, refuseUnknown } from '../pcs-script/shell-commands.ts';
import { cibOf, isDefinition } from './read-crm.ts';
import { type Statement, showHint } from './statements.ts';

/** Commands that show something, or act on a running cluster, and leave its configuration as it is. */
const withoutEffect =
  /^(?:(?:status|help|verify)\b|cluster (?:start|stop|restart|status)|resource (?:cleanup|refresh|restart|status)|configure (?:show|verify|commit|save)|$)/;

/** Reads a shell script of `crm configure` commands as the configuration that they make. Throws NotCib. */
export function readCrmScript(text: string): Element {
  const statements: Statement[] = [];
  const remarks: Remark[] = [];
  const call = (found: PcsCall): boolean => {
    const { line, isConditional } = found;
    const all = withoutOptions(found.words);
    const [level, ...words] = all;
    const name = all.slice(0, 2).join(' ');
    if (withoutEffect.test(name)) return false;
    const isRead = level === 'configure' && isDefinition(words[0] ?? '');
    refuseUnknown(found, isRead ? words : [name]);
    if (!isRead) {
      remarks.push({ kind: 'left-out', text: `crm ${name}: this command is not read`, line });
      return false;
    }
    if (isConditional) {
      const doubt = `crm ${name} in line ${line} depends on a condition, and was read as if that held`;
      remarks.push({ kind: 'adapted', text: doubt, line });
    }
    const placed = words.map((word) => ({ text: word, line }));
    statements.push({ words: placed, text: words.join(' '), comments: [], line });
    return true;
  };
  try {
    followScript(text, { program: 'crm', call, remark: (remark) => remarks.push(remark) });
  } catch (cause) {
    if (!(cause instanceof NotCib)) throw cause;
    throw new NotCib(cause.message.replace(cibHint, showHint), cause.isBroken, cause);
  }
  if (statements.length === 0)
    throw new NotCib(`no direct call of crm in the script defines anything; ${showHint}`, true);
  return { ...cibOf(statements), remarks };
}

function withoutOptions(words: readonly string[]): readonly string[] {
  const isOption = (word: string, i: number): boolean =>
    word.startsWith('-') || /^(?:-[cDfH]|--(?:cib|display|file|history))$/.test(words[i - 1] ?? '');
  const at = words.findIndex((word, i) => !isOption(word, i));
  // `crm -f FILE` has nothing else, and changes the configuration.
  return at < 0 ? words : words.slice(at);
}
