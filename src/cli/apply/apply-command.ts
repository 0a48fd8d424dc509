import { isAtRisk } from '../../api/present-survival.ts';
import type { StatusReport } from '../../api/requests.ts';
import { updateProblems } from '../../api/update-problems.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ConfigAnswer } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { ConfigChanges } from '../../model/config-file/config-changes.ts';
import { APPLIED } from '../../model/config-revision.ts';
import { resourceId } from '../../model/ids.ts';
import { sharedWitnessesIn } from '../../model/quorum/shared-witness.ts';
import type { Survival } from '../../model/quorum/survival.ts';
import { survivalByRules } from '../../model/quorum/without-failover.ts';
import { heldStops } from '../../model/resources/by-hand.ts';
import { safeText } from '../../screen/safe-text.ts';
import { survivalLines } from '../../screen/survival-lines.ts';
import { finish, writeText } from '../changes/change.ts';
import {
  ChangeCommand,
  type ChangeFlags,
  type ChangeReport,
  changeOptions,
} from '../changes/change-command.ts';
import { isAtTerminal } from '../confirm.ts';
import { hostWarnings } from '../feature-commands.ts';
import type { InputText } from '../input/config-input.ts';
import { keptNote } from '../kept-note.ts';
import { quoted } from '../screen/command-lines.ts';
import { checkWitnessRoles } from '../shared-witness.ts';
import { UserError } from '../user-error.ts';
import { absentNodeWarnings } from './absent-nodes.ts';
import type { AppliedFile } from './applied-file.ts';
import { type ApplyPreview, changesText, noPreview, previewOf } from './apply-preview.ts';
import { dataWarnings } from './data-warnings.ts';
import type { KeptText } from './keep-settings.ts';
import { lacksWith, strandedBy } from './lacks-with.ts';
import { parameterWarnings } from './parameter-warnings.ts';
import { newRisks, survivalWith } from './planned-survival.ts';
import { stuckRulesIn, stuckWarning } from './stuck-warnings.ts';

export interface ApplyFlags {
  file: string | undefined;
  index: number | undefined;
  rename: boolean;
  exact: boolean;
  add: boolean;
  yes: boolean;
}

export interface ApplyReport extends ChangeReport {
  readonly changes: ConfigChanges;
  /** Resources that ran and run nowhere with it. */
  readonly stops: readonly string[];
  /** Settings that stay although they are from commands and the file does not mention them. */
  readonly kept: readonly string[];
  /** The failures that the cluster survives with it; absent if nothing changes. */
  readonly survival?: Survival;
}

type AllFlags = ApplyFlags & ChangeFlags & { readonly file: string };

/** Attempts for a part, if the files of other parts are applied at the same time. */
const TRIES = 10;

/** A command that makes the configuration, or one of its parts, match a file. */
export abstract class ApplyCommand extends ChangeCommand {
  protected async apply(text: InputText, flags: AllFlags): Promise<ApplyReport> {
    const input = await (await import('./applied-file.ts')).appliedFile(text, flags);
    const mayRepeat = input.part !== undefined && flags.index === undefined;
    for (let attempt = 1; ; attempt += 1) {
      try {
        const report = await this.#attempt(input, flags);
        if (isAtTerminal() && !flags.yes && !flags['dry-run'] && !this.jsonEnabled())
          await this.#askAboutData(flags);
        return report;
      } catch (error) {
        const isOvertaken = error instanceof ClusterError && error.code === 'conflict';
        if (!isOvertaken || !mayRepeat || attempt >= TRIES) throw error;
      }
    }
  }

  async #askAboutData(flags: ChangeFlags): Promise<void> {
    const status = await this.client.status();
    if (status.facts.members.length < 2) return;
    const { askAboutData } = await import('./ask-about-data.ts');
    const { parseSettings, setSettings } = await import('../changes/change-settings.ts');
    const { placeOf } = await import('../../model/config-file/edits/edit-config.ts');
    await askAboutData(status, status.facts, async ({ resource, word }) =>
      setSettings(
        this.client,
        `resource set ${resource}`,
        await parseSettings([word], word),
        (text) => ({ text, place: placeOf(text, resourceId(resource)) }),
        changeOptions(flags),
      ),
    );
  }

  async #attempt(input: AppliedFile, flags: AllFlags): Promise<ApplyReport> {
    const { name } = input;
    const present = await this.client.config();
    const status = await this.client.status();
    const whole = await input.wholeIn({ history: this.client, present, status });
    const wanted = whole.config;
    const { droppedMarks } = await import('../../model/config-file/dropped-marks.ts');
    this.doubt(droppedMarks(input.text).map((it) => `line ${it.line}: ${it.message}; ${it.hint}`));
    checkName(name, wanted, present.config, flags.rename);
    const { keptText } = await import('./keep-settings.ts');
    const kept = await whole.kept();
    const isSame = present.source === kept.text;
    if (!isSame) {
      const { refuseLateProblems } = await import('./late-problems.ts');
      const { members } = status.facts;
      const { config } = present;
      await refuseLateProblems(name, { text: input.text, config: wanted }, { members, config });
      checkRevision(flags.index, present.version);
    }
    this.doubt(ignoredRoles(wanted, status));
    this.doubt(stuckRulesIn(kept.config ?? wanted, status).map(stuckWarning));
    this.doubt(dataWarnings(kept.config ?? wanted, status));
    this.doubt(heldStops(wanted, status.facts).map(({ text }) => text));
    if (isSame) this.doubt(await hostWarnings(this.client, wanted));
    for (const line of whole.takenOver) this.log(safeText(`${input.part} takes over ${line}`));
    const after = isSame ? undefined : kept.config;
    const { preview, needsYes } =
      after === undefined
        ? { preview: noPreview, needsYes: false }
        : await this.#preview(present, { ...kept, config: after }, status, flags);
    const { part } = input;
    const names = part === undefined ? undefined : Object.values(wanted.parts?.[part] ?? {}).flat();
    if (isSame && flags.wait === undefined) this.doubt(stoppedUpdates(status, names));
    const report = await this.#write(kept, present, { status, name, flags, preview, names });
    const own = kept.settings.filter(whole.concerns);
    for (const setting of own) this.log(safeText(`unchanged: ${keptText(setting)}`));
    if (report.dryRun && report.changed) this.#next(flags, present.version, report, needsYes);
    const settings = own.map(({ text }) => text);
    const survival = after && this.#survival(after, status);
    return {
      ...report,
      ...preview,
      kept: settings,
      ...(survival === undefined ? {} : { survival }),
    };
  }

  /**
   * Reports which failures the cluster survives if that has changed or is a risk; the remedies only if it has changed.
   */
  #survival(wanted: ClusterConfig, status: StatusReport): Survival {
    const { survival: ofVotes, isNew } = survivalWith(wanted, status);
    const { facts, wallMs } = status;
    const survival = survivalByRules(ofVotes, wanted, facts.members, wallMs, [], facts);
    const said = isNew ? survival : { ...survival, remedies: [] };
    const isSaid = isAtRisk(ofVotes) || (isNew && status.resources.length > 0);
    for (const line of isSaid ? survivalLines(said, this.width) : []) this.log(line);
    return survival;
  }

  /** Finds out what would stop or be lost, prints it, and asks for a confirmation. */
  async #preview(
    present: ConfigAnswer,
    kept: KeptText & { readonly config: ClusterConfig },
    status: StatusReport,
    flags: ApplyFlags & ChangeFlags,
  ): Promise<{ readonly preview: ApplyPreview; readonly needsYes: boolean }> {
    const { config } = present;
    const { config: after } = kept;
    await checkWitnessRoles(this.client, status, after);
    const lacks = await lacksWith(this.client, config, after);
    this.doubt(await parameterWarnings(this.client, config, after, lacks));
    const preview = await previewOf(this.client, config, after);
    const { confirmLosses, lostProtections, needsYes } = await import('./confirm-losses.ts');
    const undone = [
      ...(await lostProtections(present, kept)),
      ...kept.replaced.map(
        ({ text }) => `replaces the setting "${text}", which a command has made`,
      ),
      ...kept.restored.map(({ text }) => `brings back "${text}", which a command has ended`),
      ...newRisks(after, status),
      ...absentNodeWarnings(after, status),
    ];
    const losses = { present: config, preview, undone, doubts: strandedBy(lacks, status) };
    await confirmLosses(losses, flags, (line) => this.log(line));
    return { preview, needsYes: needsYes(config, preview, undone) };
  }

  async #write(
    kept: KeptText,
    { version, source, isCurrent }: ConfigAnswer,
    work: {
      readonly status: StatusReport;
      readonly name: string;
      readonly flags: ApplyFlags & ChangeFlags;
      readonly preview: ApplyPreview;
      readonly names: readonly string[] | undefined;
    },
  ): Promise<ChangeReport> {
    const { status, name, flags, preview } = work;
    const { text } = kept;
    const isSame = source === text;
    const { isNews, ...note } = keptNote(kept, status, flags.exact);
    const dryRun = flags['dry-run'];
    const what = `${APPLIED}${name}`;
    const mustNote = isNews && isCurrent && !dryRun;
    const options = { ...changeOptions(flags), isFile: true, names: work.names };
    const result =
      isSame && !mustNote
        ? await finish(this.client, { changed: false }, options)
        : await writeText(
            this.client,
            { text, ifVersion: version, what, ...note },
            isSame,
            options,
          );
    const summary = changesText(preview.changes);
    const sentence = dryRun ? summary : `applied ${name}: ${summary}`;
    return this.report(result, sentence, `the cluster has the configuration of ${name}`);
  }

  /** The command that applies the file after a dry run. */
  #next(
    { file, exact, rename, add }: ApplyFlags & { file: string },
    version: number,
    { plan }: ChangeReport,
    needsYes: boolean,
  ): void {
    if (file === '-') return;
    const from = `-f ${quoted(safeText(file))}${exact ? ' --exact' : ''}`;
    if (plan.length > 0 && !add) {
      this.log(`for the reasons of these steps: holdfast simulate ${from}`);
    }
    const more = `${rename ? ' --rename' : ''}${add ? ' --add' : ''}`;
    const command = `holdfast apply ${from}${more} --index=${version}${needsYes && !isAtTerminal() ? ' --yes' : ''}`;
    this.log(`to apply it, unless the configuration changes before that: ${command}`);
  }
}

/**
 * A file of another cluster would end everything that runs here. A cluster that has nothing yet takes its name from its first
 * file.
 */
function checkName(
  file: string,
  wanted: ClusterConfig,
  { name, resources, fencing, alerts }: ClusterConfig,
  mayRename: boolean,
): void {
  const isFresh =
    resources.length === 0 &&
    fencing === undefined &&
    (alerts === undefined || alerts.length === 0);
  if (wanted.name === name || isFresh || mayRename) return;
  throw new UserError(
    'conflict',
    `${file} is for cluster '${wanted.name}', and this is '${name}'`,
    `write 'cluster: ${name}' into the file, or add --rename to rename this cluster; a file with 'part: NAME' in place of 'cluster' keeps its other resources`,
  );
}

/** The configuration is that of the file, and still does not run. */
function stoppedUpdates(status: StatusReport, names?: readonly string[]): readonly string[] {
  return updateProblems(status)
    .filter(({ code, about = '' }) => code === 'update-stopped' && (names?.includes(about) ?? true))
    .map(({ text, about }) => `${text}. To try again: holdfast resource cleanup ${about}`);
}

function ignoredRoles({ nodes }: ClusterConfig, { facts }: StatusReport): readonly string[] {
  return sharedWitnessesIn(facts.members).flatMap((node) => {
    const { role = 'auto' } = nodes[node] ?? {};
    if (role === 'auto' || role === 'witness') return [];
    return [`${node} is a shared witness and cannot run resources: 'role: ${role}' is ignored`];
  });
}

/** The change that was shown by --dry-run is made, or none. */
function checkRevision(wanted: number | undefined, version: number): void {
  if (wanted === undefined || wanted === version) return;
  const message = `the configuration has changed: it is revision ${version} now, not ${wanted}`;
  throw new UserError('conflict', message, 'holdfast config history; then --dry-run again');
}
