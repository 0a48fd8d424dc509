import type { StatusReport } from '../../api/requests.ts';
import type { ConfigAnswer } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import {
  type FilePart,
  identityOf,
  type KeptSetting,
  leavesOpen,
  mentions,
  plainFile,
  withoutSettings,
  withSettings,
} from '../../model/config-file/kept-settings.ts';
import { type ReadSource, readSource } from '../../model/config-file/read-for-cluster.ts';
import { passedDown, sharedWitnessRole } from '../../model/config-file/survival-settings.ts';
import { sharedWitnessesIn } from '../../model/quorum/shared-witness.ts';
import { listText } from '../../model/reason-text.ts';
import { generatedText } from '../changes/change.ts';
import { UserError } from '../user-error.ts';
import { clusterOf } from './config-for.ts';
import {
  endedByCommands,
  type History,
  settingsIn,
  settingsOfCommands,
} from './setting-origins.ts';

/** The cluster to which a file is applied. */
export interface Target {
  readonly history: History;
  readonly present: ConfigAnswer;
  readonly status: StatusReport;
}

/** The text of a file together with settings that commands have made and that the file does not mention. */
export interface KeptText {
  readonly text: string;
  readonly settings: readonly KeptSetting[];
  /** Settings that commands have made and that the file has too, with the same value. */
  readonly mentioned: readonly KeptSetting[];
  /** Lasting settings that commands have made, and for which the file has another value. */
  readonly replaced: readonly KeptSetting[];
  /** Lasting settings of the file that commands have ended. */
  readonly restored: readonly KeptSetting[];
  /** Settings of commands that the text had already, because they are outside of the part or the added file. */
  readonly untouched: readonly KeptSetting[];
  /** The configuration as the agent will read it. Undefined: it refuses the file with all that is wrong. */
  readonly config: ClusterConfig | undefined;
}

/**
 * The settings that commands have made outlive a file that does not mention them. `written`: the whole configuration with
 * the file; `ownText`: the file itself, if it is less. What an earlier file had set ends where the new one no longer has it. `ends` selects those that
 * end nevertheless, as with `--exact`; shared witnesses always keep their role. Throws if the file is valid only without these settings.
 */
export async function withKeptSettings(
  target: Target,
  written: string,
  ends: (setting: KeptSetting) => boolean = () => false,
  ownText: string = written,
): Promise<KeptText> {
  const { history, present, status } = target;
  const before = present.source ?? (await generatedText(present.config));
  const old = plainFile(before);
  const file = plainFile(written);
  const roles = sharedWitnessesIn(status.facts.members).map(sharedWitnessRole);
  const made = (await settingsOfCommands(history, old, status.wallMs)).filter(({ id }) =>
    roles.every((role) => role.id !== id),
  );
  const ownFile = ownText === written ? file : plainFile(ownText);
  const inFile = new Set(settingsIn(ownFile, status.wallMs).map(identityOf));
  const mentioned = made.filter((it) => inFile.has(identityOf(it)));
  const replaced = made.filter(
    (it) => mentions(ownFile, it) && !inFile.has(identityOf(it)) && !it.isTemporary && !ends(it),
  );
  const untouched = made.filter((it) => mentions(file, it) && !mentions(ownFile, it));
  const open = made.filter((it) => !ends(it)).flatMap((setting) => passedDown(setting, old, file));
  const own = openIn(file, open);
  const settings = [...roles.filter((role) => !mentions(file, role)), ...own];
  const restored = (await endedByCommands(history, old, ownFile)).filter((it) => !ends(it));
  const lists = { settings, mentioned, replaced, restored, untouched };
  // A shared witness gets its role with its admission, which leaves the text as it is.
  if (present.source === written) {
    return { text: written, ...lists, config: present.config };
  }
  // The file equals the text without these settings, so nothing is written, whatever their order.
  const isSame = settings.length > 0 && withoutSettings(before, settings) === written;
  const read = readFor(target, isSame ? before : withSettings(written, settings));
  if (read.kind === 'valid') return { text: read.source, ...lists, config: read.config };
  const alone = readFor(target, written);
  if (alone.kind === 'invalid') return { text: written, ...lists, config: undefined };
  if (own.length === 0) return { text: alone.source, ...lists, config: alone.config };
  throw conflict(target, written, own, read.problems[0]?.message ?? '');
}

/** Some settings need others, which may be kept themselves: the order of fence devices, or the size of a volume. */
function openIn(file: FilePart, settings: readonly KeptSetting[]): readonly KeptSetting[] {
  const first = settings.filter((it) => it.written.kind === 'keys' && leavesOpen(file, it));
  const withFirst = plainFile(withSettings(JSON.stringify(file), first));
  return settings.filter((it) => first.includes(it) || leavesOpen(withFirst, it));
}

function readFor({ present, status }: Target, text: string): ReadSource {
  return readSource(text, clusterOf(present, status));
}

/** More settings than these are not tried one by one. */
const TRIED_MAX = 20;

/** Neither side can win silently: the file would not be applied as it is written, or a failover would be lost. */
function conflict(
  target: Target,
  written: string,
  settings: readonly KeptSetting[],
  problem: string,
): UserError {
  const isValid = (some: readonly KeptSetting[]): boolean =>
    readFor(target, withSettings(written, some)).kind === 'valid';
  const tried = settings.filter(({ isTemporary }) => !isTemporary).slice(0, TRIED_MAX);
  const found = tried.filter((one) => isValid(settings.filter((other) => other !== one)));
  const named = found.length > 0 ? found : tried.filter((one) => !isValid([one]));
  const which = named.length === 0 ? '' : ` (${listText(named.map(({ text }) => text))})`;
  const end = named[0] === undefined ? '' : `end one of them (${named[0].end}), `;
  return new UserError(
    'invalid-config',
    `the file contradicts settings that commands have made${which}: ${problem}`,
    `change the file, ${end}or end all of them with --exact`,
  );
}

/** What `apply` prints about a setting that stays. */
export function keptText({ text, end }: KeptSetting): string {
  return `${text}; to end it: ${end}`;
}
