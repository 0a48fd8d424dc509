import type { Element } from '../element.ts';
import { NotCib } from '../not-cib.ts';
import { CibDraft, type MetadataOf, type PcsCommand } from './cib-draft.ts';
import { clusterCommands } from './cluster-commands.ts';
import { constraintCommands } from './constraint-commands.ts';
import {
  meaningfulWords,
  refuseUnreadOptions,
  type SplitWords,
  splitOptions,
} from './pcs-options.ts';
import { Refused } from './pcs-words.ts';
import { resourceCommands } from './resource-commands.ts';
import { cibHint, mistakeAt } from './script-mistake.ts';
import { followScript, type PcsCall, refuseUnknown } from './shell-commands.ts';
import { UNKNOWN } from './shell-variables.ts';
import { takesAway } from './takes-away.ts';

const commands: ReadonlyMap<string, PcsCommand> = new Map(
  Object.entries({ ...resourceCommands, ...constraintCommands, ...clusterCommands }),
);
const NAME_WORDS_MAX = 5;

/** Commands that show something, or act on a running cluster, and leave its configuration as it is. */
const withoutEffect = [
  /^(?:status|host|client|pcsd|help|)(?: |$)/,
  /^config (?:backup|export|checkpoint$|checkpoint (?:view|diff))/,
  /^cluster (?:cib|cib-push|cib-upgrade|auth|config$|config show|start|stop|enable|disable|status|sync|verify|destroy|report|reload|corosync|pcsd-status)(?: |$)/,
  /^(?:resource|stonith) (?:cleanup|refresh|restart|failcount|debug-\w+|standards|providers|agents|relations|fence|confirm|history)(?: |$)/,
  /^\w+(?: (?:location|colocation|order|ticket|group|level|(?:op )?defaults))?$/,
  // After `constraint order`, such a word may be the name of a resource.
  /^(?!cluster config |constraint \w+ \w+ (?:then|prefers|avoids|rule) )\w+(?: (?:location|colocation|order|ticket|group|level|(?:op )?defaults))? (?:show|list|config|status|describe|help|ref|verify)(?: |$)/,
];

/** Commands without a counterpart in the configuration, and what replaces them. */
const replaced: readonly (readonly [RegExp, string])[] = [
  [/^booth/, 'write `sites:` and `tickets:` (docs/guides/tickets.md)'],
  [/^(?:quorum|qdevice)/, 'a witness replaces a quorum device (docs/guides/two-nodes.md)'],
  [/^stonith sbd/, 'see docs/guides/fence-disk.md'],
  [/^acl/, 'access is by group of the local user here'],
  [/^resource move /, 'a move leaves no rule behind, here and since pcs 0.11'],
  [/^cluster node add-/, 'install holdfast there, and let it join'],
];

/**
 * Reads a shell script of pcs commands as the configuration that they make. All of them change the same one, whichever
 * file `-f` names.
 */
export function readScript(text: string, metadataOf: MetadataOf): Element {
  const draft = new CibDraft();
  const files = new Set<string | undefined>();
  /** For each file of `-f` with a change that no `cib-push` has followed, the line of the first one. */
  const unpushed = new Map<string, number>();
  /** The files that commands have changed; undefined stands for the cluster. */
  const aims = new Set<string | undefined>();
  let count = 0;
  followScript(text, {
    program: 'pcs',
    remark({ kind, text: words, line }): void {
      draft.line = line;
      draft.remark(kind, words);
    },
    call(call): boolean {
      count += 1;
      draft.line = call.line;
      const split = splitOptions(call.words);
      files.add(split.options.get('-f'));
      noteReplacement(draft, split.words, files);
      const file = split.options.get('-f');
      const isChange = carryOut(draft, call, split, metadataOf);
      if (isChange) aims.add(file);
      if (split.words[1] === 'cib-push') unpushed.delete(split.words[2] ?? '');
      if (isChange && file?.includes(UNKNOWN) === false && !unpushed.has(file))
        unpushed.set(file, call.line);
      return isChange;
    },
  });
  if (count === 0) throw new NotCib(`the script calls pcs nowhere directly; ${cibHint}`, true);
  // A script that only writes one file may leave the push to its reader.
  for (const line of aims.size > 1 ? unpushed.values() : []) {
    draft.line = line;
    draft.remark('adapted', 'the script never pushes this file, and its changes were imported too');
  }
  return draft.cib;
}

/** Two commands replace all that the script has made. `files`: those that `-f` has named. */
function noteReplacement(
  draft: CibDraft,
  [noun, verb, file]: readonly string[],
  files: ReadonlySet<string | undefined>,
): void {
  if (noun !== 'cluster') return;
  if (verb === 'cib-push' && !files.has(file)) {
    draft.remark(
      'left-out',
      'pcs cluster cib-push: no `pcs -f` has made its file; import that file',
    );
  }
  if (verb === 'destroy' && !draft.isEmpty) {
    draft.remark('left-out', 'pcs cluster destroy: the configuration before it is kept');
  }
}

/** Returns whether the command has changed the configuration. */
function carryOut(
  draft: CibDraft,
  call: PcsCall,
  { words, options }: SplitWords,
  metadataOf: MetadataOf,
): boolean {
  // `remove` and `delete` are the same everywhere.
  const names = words.slice(0, NAME_WORDS_MAX).map((word) => (word === 'remove' ? 'delete' : word));
  const line = names.join(' ');
  if (options.has('--help') || options.has('-h')) return false;
  if (withoutEffect.some((pattern) => pattern.test(line))) return false;
  const length = names.findLastIndex((_, i) => commands.has(names.slice(0, i + 1).join(' '))) + 1;
  const key = names.slice(0, length).join(' ');
  const command = commands.get(key);
  const name = `pcs ${words.slice(0, length || 2).join(' ')}`;
  refuseUnknown(call, command === undefined ? [name] : [...words, ...meaningfulWords(options)]);
  if (command === undefined) {
    const [, instead = 'this command is not read'] = replaced.find(([it]) => it.test(line)) ?? [];
    draft.remark('left-out', `${name}: ${instead}`);
    return false;
  }
  if (words.some((word) => /(?:^|=)[“”‘’]|^[–—]/.test(word))) {
    throw mistakeAt(call.line, 'typographic quotes or dashes; type them again');
  }
  const doubt = `${name} in line ${call.line} depends on a condition`;
  if (call.isConditional && takesAway(key, words.slice(length))) {
    const text = `${doubt}, and would delete, stop or ban something. If it should apply, write it without the condition, or ${cibHint}`;
    draft.remark('left-out', text, { needsDecision: true });
    return false;
  }
  try {
    refuseUnreadOptions(key, options);
    command(draft, words.slice(length), { options, metadataOf });
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    draft.remark('left-out', `${name}: ${error.message}`);
    return false;
  }
  if (call.isConditional) draft.remark('adapted', `${doubt}, and was read as if that held`);
  return true;
}
