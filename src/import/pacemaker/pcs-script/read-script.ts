import type { Element } from '../element.ts';
import { NotCib } from '../not-cib.ts';
import { CibDraft, type MetadataOf, type PcsCommand } from './cib-draft.ts';
import { clusterCommands } from './cluster-commands.ts';
import { constraintCommands } from './constraint-commands.ts';
import { Refused, splitOptions } from './pcs-words.ts';
import { resourceCommands } from './resource-commands.ts';
import { commandsOf, type ShellCommand } from './shell-commands.ts';

const commands: ReadonlyMap<string, PcsCommand> = new Map(
  Object.entries({ ...resourceCommands, ...constraintCommands, ...clusterCommands }),
);
const NAME_WORDS_MAX = 5;

/** Commands that show something, or act on a running cluster, and leave its configuration as it is. */
const withoutEffect = [
  /^(?:status|config|host|client|pcsd|help|)(?: |$)/,
  /^cluster (?:cib|cib-push|cib-upgrade|auth|start|stop|enable|disable|status|sync|verify|destroy|report|reload|corosync|pcsd-status)(?: |$)/,
  /^(?:resource|stonith) (?:cleanup|refresh|restart|failcount|debug-\w+|standards|providers|agents|relations|fence|confirm|history)(?: |$)/,
  /^\w+(?: (?:location|colocation|order|ticket|group|level|(?:op )?defaults))?(?: (?:show|list|config|status|describe|help|ref|verify)(?: |$)|$)/,
];

/** Commands without a counterpart in the configuration, and what replaces them. */
const replaced: readonly (readonly [RegExp, string])[] = [
  [/^booth/, 'write `sites:` and `tickets:` (docs/tickets.md)'],
  [/^(?:quorum|qdevice)/, 'a witness replaces a quorum device (docs/two-nodes.md)'],
  [/^stonith sbd/, 'see "Shared disk" and "Watchdog" in docs/fencing.md'],
  [/^acl/, 'access is by group of the local user here'],
  [/^resource move /, 'a move leaves no rule behind, here and since pcs 0.11'],
  [/^cluster node add-/, 'install holdfast there, and let it join'],
];

/**
 * Reads a shell script of pcs commands as the configuration that they make. All of them change the same one, whichever
 * file `-f` names. Other programs in the script are ignored.
 */
export function readScript(text: string, metadataOf: MetadataOf): Element {
  const draft = new CibDraft();
  let count = 0;
  for (const command of commandsOf(text)) {
    draft.line = command.line;
    const [program = ''] = command.words;
    const at = command.words.findIndex((word) => /^(?:\S*\/)?pcs$/.test(word));
    if (at === 0 || (at > 0 && /^(?:sudo|env|exec|command|timeout)$/.test(program))) {
      count += 1;
      carryOut(draft, { ...command, words: command.words.slice(at + 1) }, metadataOf);
    } else if (hidesConfiguration(command.words)) {
      const name = program === '?' ? command.unknown : program;
      draft.remark(
        'left-out',
        `${name} may change the configuration: only direct calls of pcs are read`,
      );
    }
  }
  if (count === 0) throw new NotCib('the script calls pcs nowhere directly', true);
  return draft.cib;
}

/** Whether a command runs pcs indirectly, or is another tool that changes the configuration. */
function hidesConfiguration([program = '', ...words]: readonly string[]): boolean {
  if (/^(?:\S*\/)?(?:crm|cibadmin|crm_attribute|crm_resource)$/.test(program)) return true;
  const line = `${program === '?' ? 'pcs' : ''} ${words.join(' ')}`;
  const isCall = /\bpcs (?:-f \S+ )?(?:resource|stonith|constraint|property) /.test(line);
  return isCall && program !== 'echo' && program !== 'printf';
}

function carryOut(draft: CibDraft, call: ShellCommand, metadataOf: MetadataOf): void {
  const { words, options } = splitOptions(call.words);
  // `remove` and `delete` are the same everywhere.
  const names = words.slice(0, NAME_WORDS_MAX).map((word) => (word === 'remove' ? 'delete' : word));
  const line = names.join(' ');
  if (options.has('--help') || options.has('-h')) return;
  if (withoutEffect.some((pattern) => pattern.test(line))) return;
  const length = names.findLastIndex((_, i) => commands.has(names.slice(0, i + 1).join(' '))) + 1;
  const command = commands.get(names.slice(0, length).join(' '));
  const name = `pcs ${words.slice(0, length || 2).join(' ')}`;
  if (command === undefined) {
    const [, instead = 'this command is not read'] = replaced.find(([it]) => it.test(line)) ?? [];
    return draft.remark('left-out', `${name}: ${instead}`);
  }
  refuseUnreadable(call, words);
  try {
    command(draft, words.slice(length), { options, metadataOf });
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return draft.remark('left-out', `${name}: ${error.message}`);
  }
  if (call.isConditional) {
    draft.remark(
      'adapted',
      `${name} in line ${call.line} depends on a condition, and was read as if that held`,
    );
  }
}

function refuseUnreadable({ line, unknown }: ShellCommand, words: readonly string[]): void {
  if (unknown !== undefined && words.some((word) => word.includes('?'))) {
    const fix = 'write the value into the script, or import the output of `pcs cluster cib`';
    throw new NotCib(`line ${line}: the value of ${unknown} is not known; ${fix}`, true);
  }
  if (words.some((word) => /(?:^|=)[“”‘’]|^[–—]/.test(word))) {
    throw new NotCib(`line ${line}: typographic quotes or dashes; type them again`, true);
  }
}
