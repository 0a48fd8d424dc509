import type { Element, Remark } from '../element.ts';
import { NotCib } from '../not-cib.ts';
import { cibHint } from '../pcs-script/script-mistake.ts';
import { followScript, type PcsCall, refuseUnknown } from '../pcs-script/shell-commands.ts';
import { cibOf, isDefinition } from './read-crm.ts';
import { type Statement, showHint, statementsOf } from './statements.ts';

/** Commands that show something, or act on a running cluster, and leave its configuration as it is. */
const withoutEffect =
  /^(?:(?:status|help|verify)\b|cluster (?:start|stop|restart|status)|resource (?:cleanup|refresh|restart|status)|configure (?:show|verify|commit|save)|$)/;

/** The arguments with which crm takes commands from its input. */
const readsInput =
  /^(?:(?:-[cD] [^-\s]\S*|-\S*)(?: |$))*$|^configure(?: load (?:update|replace|push) -)?$/;

/** Reads a shell script of `crm configure` commands as the configuration that they make. Throws NotCib. */
export function readCrmScript(text: string): Element {
  const statements: Statement[] = [];
  const remarks: Remark[] = [];
  /** Returns whether the command defines something. `written`: its statement, if it is a line of a here document. */
  const read = (found: PcsCall, all: readonly string[], written?: Statement): boolean => {
    const { line, isConditional } = found;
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
    const isWhole = written?.words.length === words.length;
    statements.push(
      isWhole ? written : { words: placed, text: words.join(' '), comments: [], line },
    );
    return true;
  };
  const call = (found: PcsCall): boolean => {
    const all = withoutOptions(found.words);
    const { input } = found;
    if (input === undefined || !readsInput.test(all.join(' '))) return read(found, all);
    refuseUnknown(input, input.words);
    const isConditional = found.isConditional || input.isConditional;
    const commands = commandsIn(input, all[0] === 'configure' ? ['configure'] : []);
    return commands
      .map(({ words, statement }) =>
        read({ ...input, isConditional, line: statement.line }, words, statement),
      )
      .includes(true);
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

/** The commands of a here document, each with the level of crmsh at which it is typed. */
function commandsIn(
  { words: [text = ''], line }: PcsCall,
  first: readonly string[],
): readonly { readonly words: readonly string[]; readonly statement: Statement }[] {
  let level = first;
  return statementsOf('\n'.repeat(line - 1) + text).flatMap((statement) => {
    const typed = statement.words.map((word) => word.text);
    const words = typed[0] === 'cd' && typed[1] === 'configure' ? typed.slice(1) : typed;
    const [name = ''] = words;
    if (
      words.length > 1 ||
      !/^(?:configure|resource|node|up|end|back|cd|quit|exit|bye)$/.test(name)
    )
      return { words: [...level, ...words], statement };
    level = /^(?:configure|resource|node)$/.test(name) ? words : [];
    return [];
  });
}

function withoutOptions(words: readonly string[]): readonly string[] {
  const isOption = (word: string, i: number): boolean =>
    word.startsWith('-') || /^(?:-[cDfH]|--(?:cib|display|file|history))$/.test(words[i - 1] ?? '');
  const at = words.findIndex((word, i) => !isOption(word, i));
  // `crm -f FILE` has nothing else, and changes the configuration.
  return at < 0 ? words : words.slice(at);
}
