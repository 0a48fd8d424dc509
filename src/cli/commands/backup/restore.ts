import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import type { ConfigAnswer, ControlClient } from '../../../client/control-client.ts';
import { attributesOf, storeAttribute } from '../../../client/stored-attribute.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { configChanges } from '../../../model/config-file/config-changes.ts';
import { featureModels } from '../../../model/feature-model.ts';
import { nodeId } from '../../../model/ids.ts';
import type { DataStatus } from '../../../model/local-data/data-status.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { changesText } from '../../apply/apply-preview.ts';
import { risksOf } from '../../apply/planned-survival.ts';
import { dataToRestore, earlyStarts } from '../../backup/backup-data.ts';
import { type BackupContent, readBackup } from '../../backup/backup-file.ts';
import { changedSections, restoreSection } from '../../backup/backup-sections.ts';
import { type ChangeOptions, type Done, finish, makeChange } from '../../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import { previewText } from '../../changes/preview.ts';
import { confirm } from '../../confirm.ts';
import { commandFeatures, type FeatureData, featureData } from '../../feature-commands.ts';
import { switchFlag, yesFlag } from '../../flags.ts';
import { quoted } from '../../screen/command-lines.ts';
import { UserError } from '../../user-error.ts';

/** A permanent attribute that differs from the backup. */
interface Difference {
  readonly node: string;
  readonly name: string;
  readonly value: string;
}

export default class BackupRestore extends ChangeCommand {
  static override summary = 'Restore the configuration and other state from a backup.';
  static override description =
    'Tickets are not restored, because another site may hold them now; differences are listed.';
  static override examples: string[] = [
    'backup restore demo.backup --dry-run',
    'backup restore demo.backup --wait',
  ];
  static override args: ArgInput<{ file: string }> = {
    file: string({ description: 'backup file', required: true }),
  };
  static override flags: FlagInput<{ yes: boolean } & Record<string, unknown>> = {
    ...Object.fromEntries(featureData.map(({ word, flagHelp }) => [word, switchFlag(flagHelp)])),
    yes: yesFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(BackupRestore);
    const options = changeOptions(flags);
    const backup = readBackup(args.file);
    const status = await this.client.status();
    if (backup.cluster !== status.cluster) {
      const message = `${args.file} is a backup of cluster '${backup.cluster}', not '${status.cluster}'`;
      throw new UserError('conflict', message, `holdfast backup show ${args.file}`);
    }
    const data = featureData.find(({ word }) => flags[word] === true);
    if (data !== undefined)
      return await this.#restoreData(data, args.file, status, flags.yes, options);
    const present = await this.client.config();
    const { version, source, config } = present;
    await checkComplete(args.file, backup, config);
    const differences = differencesOf(backup, status);
    const sections = await changedSections(this.client, backup);
    const places = dataToRestore(backup, status);
    this.doubt(earlyStarts(backup, status));
    const isSame =
      source === backup.config &&
      differences.length === 0 &&
      sections.length === 0 &&
      places === undefined;
    if (source !== backup.config) {
      for (const line of await differenceLines(present, backup.config, status.wallMs))
        this.log(safeText(line));
      this.doubt(await risksOf(this.client, backup.config));
    }
    if (!options.dryRun && !isSame) {
      const what = `replace configuration ${version} with the one in ${args.file}`;
      await confirm(what, status.cluster, flags.yes);
    }
    const write = async (): Promise<Done> => {
      const { dryRun } = options;
      const change = {
        text: backup.config,
        ifVersion: version,
        what: `restored from ${args.file}`,
      };
      // Before the configuration, which would start the resources on any node.
      if (places !== undefined) await this.#restorePlaces(places, dryRun);
      const done =
        source === backup.config ? {} : await this.client.configure({ ...change, dryRun });
      for (const difference of differences) await this.#restore(difference, dryRun);
      for (const [name, items] of sections) {
        this.log(`${dryRun ? 'would restore' : 'restores'} section ${name}`);
        if (!dryRun) await restoreSection(this.client, name, items);
      }
      this.#showTickets(backup, status);
      this.doubt(await missingForText(this.client, backup.config));
      const missing = nodesNotThere(backup, status);
      if (missing.length > 0) this.log(missingNodesText(missing, args.file));
      if (!dryRun || isSame) return { ...done, changed: !isSame };
      const known = places && ({ kind: 'restore-data', data: places, by: '' } as const);
      return previewText(this.client, backup.config, [
        ...differences.map(attributeCommand),
        ...(known ? [known] : []),
      ]);
    };
    const result = await makeChange(this.client, write, options);
    const before = `the cluster already matches ${args.file}`;
    return this.report(result, `restored the cluster from ${args.file}`, before);
  }

  async #restoreData(
    { word, owner, effect, restore }: FeatureData,
    file: string,
    status: StatusReport,
    yes: boolean,
    options: ChangeOptions,
  ): Promise<ChangeReport> {
    const name = `${file}.${word}`;
    const what = `the data of ${owner} is replaced by ${name}, and ${effect}`;
    if (!options.dryRun) {
      await confirm(what, status.cluster, yes);
      await restore(name, status, this.client, options.waitMs);
    }
    const result = await finish(this.client, { changed: true }, options);
    return this.report(result, `restored the data of ${owner} from ${name}`);
  }

  async #restorePlaces(data: DataStatus, dryRun: boolean): Promise<void> {
    this.log(`${dryRun ? 'would restore' : 'restores'} which nodes have the data of containers`);
    if (!dryRun) await this.client.ask('restore-data', { data });
  }

  async #restore({ node, name, value }: Difference, dryRun: boolean): Promise<void> {
    const whose = node === '' ? 'the cluster' : node;
    this.log(`${dryRun ? 'would set' : 'sets'} ${name} of ${whose} to ${value}`);
    if (dryRun) return;
    const target = node === '' ? undefined : node;
    const change = { node: target, name, value, scope: 'kept' } as const;
    if (await storeAttribute(change, attributesOf(this.client))) return;
    const message = `the cluster has not confirmed ${name} of ${whose}, so the restore is incomplete`;
    throw new UserError('timeout', message, 'check "holdfast status", and run the restore again');
  }

  #showTickets({ tickets }: BackupContent, { facts }: StatusReport): void {
    for (const { ticket, state } of tickets) {
      const now = facts.tickets?.find((item) => item.ticket === ticket);
      const present = now?.granted ? (now.standby ? 'standby' : 'granted') : 'revoked';
      if (present === state) continue;
      const change = `holdfast ticket ${state === 'revoked' ? 'revoke' : 'grant'} ${ticket}`;
      const careful = state === 'revoked' ? '' : ', if no other site holds it';
      this.log(
        `ticket ${ticket} stays ${present}; in the backup it is ${state}. To change it: ${change}${careful}`,
      );
    }
  }
}

/** A backup that an earlier version made for a user with a read-only role would replace passwords by their mask. */
async function checkComplete(
  file: string,
  { config }: BackupContent,
  present: ClusterConfig,
): Promise<void> {
  const { readConfig } = await import('../../../model/config-file/read-config.ts');
  const { masksForSecrets } = await import('../../../model/config-file/masks-for-secrets.ts');
  const read = readConfig(config);
  const [first] = read.kind === 'valid' ? masksForSecrets(read.config, present) : [];
  if (first === undefined) return;
  const message = `${file} has *** in place of a secret: ${first.path.join('.')}`;
  const hint = `print the rest and fill in the secret by hand: holdfast backup show ${file} --config`;
  throw new UserError('invalid-config', message, hint);
}

/** What the restore changes in the present configuration. The cluster reports the mistakes of an invalid text. */
async function differenceLines(
  present: ConfigAnswer,
  text: string,
  wallMs: number,
): Promise<readonly string[]> {
  const { readConfig } = await import('../../../model/config-file/read-config.ts');
  const read = readConfig(text);
  if (read.kind !== 'valid') return [];
  const { undoneByEarlier } = await import('../../apply/confirm-losses.ts');
  const { config } = read;
  return [
    `changes to the configuration: ${changesText(configChanges(present.config, config))}`,
    ...(await undoneByEarlier(present, { text, config }, wallMs)),
  ];
}

async function missingForText(client: ControlClient, text: string): Promise<readonly string[]> {
  const { readConfig } = await import('../../../model/config-file/read-config.ts');
  const read = readConfig(text);
  if (read.kind !== 'valid') return [];
  const lines = commandFeatures.map((feature) => feature.missingFor?.(client, read.config) ?? []);
  return (await Promise.all(lines)).flat();
}

/** Nodes of which the backup has attributes, and which are not members: not yet, or not any more. */
function nodesNotThere({ kept }: BackupContent, { facts }: StatusReport): readonly string[] {
  return Object.entries(kept)
    .filter(([node, record]) => node !== '' && Object.keys(record).length > 0)
    .map(([node]) => node)
    .filter((node) => !facts.members.some((member) => member.node === node));
}

function missingNodesText(nodes: readonly string[], file: string): string {
  const [are, have] =
    nodes.length === 1 ? ['it is not a member', 'it has'] : ['they are not members', 'they have'];
  return `warning: the attributes of ${nodes.join(', ')} are not restored, because ${are}
fix: after ${have} joined, run again: holdfast backup restore ${quoted(file)}`;
}

/** Only members can have attributes. */
function differencesOf(backup: BackupContent, { facts }: StatusReport): readonly Difference[] {
  const isKnown = (node: string): boolean =>
    node === '' || facts.members.some((member) => member.node === node);
  return Object.entries(backup.kept)
    .filter(([node]) => isKnown(node))
    .flatMap(([node, record]) =>
      Object.entries(record)
        .filter(([name]) => !featureModels.some((it) => it.isPassingAttribute?.(name)))
        .filter(([name, value]) => facts.kept?.[node]?.[name] !== value)
        .map(([name, value]) => ({ node, name, value })),
    );
}

function attributeCommand({ node, name, value }: Difference) {
  const whose = node === '' ? undefined : nodeId(node);
  return { kind: 'keep-attribute', node: whose, name, value, by: '' } as const;
}
