import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { TicketStatus } from '../../../model/status.ts';
import { type BackupContent, writeBackup } from '../../backup/backup-file.ts';
import { savedSections } from '../../backup/backup-sections.ts';
import { generatedText } from '../../changes/change.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { featureData } from '../../feature-commands.ts';
import { UserError } from '../../user-error.ts';

interface BackupReport extends Omit<BackupContent, 'config' | 'version'> {
  readonly file: string;
}

export default class BackupCreate extends ClusterCommand {
  static override summary = 'Save the configuration and other state to a file.';
  static override description =
    'If the cluster has a coordination service, its data is saved beside it, as FILE.tree.';
  static override examples: string[] = ['backup create demo.backup'];
  static override args: ArgInput<{ file: string }> = {
    file: string({ description: 'output file; an existing one is replaced', required: true }),
  };

  async run(): Promise<BackupReport> {
    const { args } = await this.parse(BackupCreate);
    const [status, { version, config, source }] = await Promise.all([
      this.client.status(),
      this.client.config(),
    ]);
    if (source === undefined) await this.#checkRole(version);
    const sections = await savedSections(this.client);
    const content: BackupContent = {
      cluster: status.cluster,
      clusterId: status.clusterId,
      version: status.version,
      configVersion: version,
      wallMs: status.wallMs,
      config: source ?? (await generatedText(config)),
      kept: status.facts.kept ?? {},
      tickets: (status.facts.tickets ?? []).map(ticketOf),
      ...(Object.keys(sections).length === 0 ? {} : { sections }),
      ...(status.facts.data && { data: status.facts.data }),
      nodes: nodesOf(status),
    };
    writeBackup(args.file, content);
    this.log(`${args.file}: configuration ${version} of cluster ${status.cluster}`);
    const { config: _config, version: _version, ...rest } = content;
    return { ...rest, file: args.file, ...(await this.#saveData(args.file, status)) };
  }

  /** Saves the data of features beside the backup. Returns their files by their words; null: one was not saved. */
  async #saveData(backup: string, status: StatusReport): Promise<Record<string, string | null>> {
    const files: Record<string, string | null> = {};
    for (const { word, owner, save } of featureData.filter(({ exists }) => exists(status))) {
      const file = `${backup}.${word}`;
      const hint = await save(file, status);
      if (hint === undefined) this.log(`${file}: data of ${owner}`);
      else this.log(`not saved: the data of ${owner}; for that, ${hint}`);
      files[word] = hint === undefined ? file : null;
    }
    return files;
  }

  /** With the role view the configuration has no text, and masks in place of secrets: half a backup. */
  async #checkRole(version: number): Promise<void> {
    try {
      await this.client.revision(version);
    } catch (error) {
      // An administrator gets the answer that there is no text: the configuration was never written.
      if (!(error instanceof ClusterError) || error.code !== 'denied') return;
      const message =
        'a backup needs the role operate: your role cannot read passwords and comments';
      throw new UserError('denied', message, error.hint, error);
    }
  }
}

function ticketOf({ ticket, granted, standby }: TicketStatus): BackupContent['tickets'][number] {
  return { ticket, state: granted ? (standby ? 'standby' : 'granted') : 'revoked' };
}

function nodesOf({ facts, raft }: StatusReport): BackupContent['nodes'] {
  return facts.members.map(({ node, addresses }) => ({
    node,
    vote: raft.voters.includes(node) ? 'voter' : 'learner',
    addresses: addresses.map(({ link, host, port }) => `${link}=${host}:${port}`),
  }));
}
