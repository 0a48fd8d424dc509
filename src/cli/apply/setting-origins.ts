import type { ControlClient } from '../../client/control-client.ts';
import {
  type FilePart,
  hasPartOf,
  identityOf,
  type KeptSetting,
  mentions,
  plainFile,
} from '../../model/config-file/kept-settings.ts';
import { survivalSettings } from '../../model/config-file/survival-settings.ts';
import { temporarySettings } from '../../model/config-file/temporary-settings.ts';
import { FIRST_REVISION, isFromFile, restoredBy } from '../../model/config-revision.ts';
import { mayAsk } from '../own-role.ts';

/** Earlier revisions of the configuration. */
export type History = Pick<ControlClient, 'revisions' | 'revision'>;

/**
 * The settings of the present configuration that commands have made, and that no file has had since. Goes back through
 * the history to the revision that began each of them, or to one that says which settings its file did not have.
 */
export async function settingsOfCommands(
  history: History,
  present: FilePart,
  wallMs: number,
): Promise<readonly KeptSetting[]> {
  const all = settingsIn(present, wallMs);
  if (all.length === 0) return [];
  // Without the right to see earlier texts only the present revision can say where its settings come from.
  const seesTexts = mayAsk('GET', '/v1/config/revisions/1');
  const revisions = (await history.revisions())
    .toReversed()
    .filter(({ hasText }, age) => (hasText && seesTexts) || age === 0);
  const made = new Set<KeptSetting>();
  let open = all;
  let wasInFile = false;
  for (let age = 0; open.length > 0; ) {
    const [revision, older] = revisions.slice(age);
    const { kept } = revision ?? {};
    if (kept !== undefined || revision?.what === FIRST_REVISION) {
      open = open.filter(({ id }) => kept?.includes(id));
      break;
    }
    wasInFile ||= revision !== undefined && isFromFile(revision);
    if (revision === undefined || older === undefined) {
      // It is no longer known who began them: not a reason to end them. But a file that was applied without a list of
      // kept settings is from a version that kept only temporary ones.
      open = open.filter(({ isTemporary }) => isTemporary || !wasInFile);
      break;
    }
    const restored = revisions.findIndex(({ version }) => version === restoredBy(revision));
    if (restored > age) {
      age = restored;
      continue;
    }
    const file = plainFile((await history.revision(older.version)).text);
    const before = new Set(settingsIn(file, wallMs).map(identityOf));
    for (const setting of open) {
      if (before.has(identityOf(setting)) || isFromFile(revision)) continue;
      if (!isOfNewPart(file, setting)) made.add(setting);
    }
    open = open.filter((setting) => before.has(identityOf(setting)));
    age += 1;
  }
  for (const setting of open) made.add(setting);
  return all.filter((setting) => made.has(setting));
}

/** The lasting settings of a file that the configuration had, until a command ended them after the last file. */
export async function endedByCommands(
  history: History,
  present: FilePart,
  file: FilePart,
): Promise<readonly KeptSetting[]> {
  const added = survivalSettings(file).filter(
    (it) => hasPartOf(present, it) && !mentions(present, it),
  );
  if (added.length === 0 || !mayAsk('GET', '/v1/config/revisions/1')) return [];
  const revisions = (await history.revisions()).toReversed();
  const former = new Set<string>();
  for (const [age, revision] of revisions.entries()) {
    const older = revisions[age + 1];
    if (isFromFile(revision) || !older?.hasText) break;
    const text = (await history.revision(older.version)).text;
    for (const setting of survivalSettings(plainFile(text))) former.add(identityOf(setting));
  }
  return added.filter((it) => former.has(identityOf(it)));
}

export function settingsIn(file: FilePart, wallMs: number): readonly KeptSetting[] {
  return [...temporarySettings(file, wallMs), ...survivalSettings(file)];
}

/** What a resource or device was created with, as by `resource create --stopped`, is part of it. */
function isOfNewPart(before: FilePart, setting: KeptSetting): boolean {
  const isOfDevice = setting.id.startsWith('fencing.devices.');
  return (
    (setting.isTemporary || isOfDevice || setting.isOfDefinition === true) &&
    !hasPartOf(before, setting)
  );
}
