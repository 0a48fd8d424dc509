import { writeFileSync } from 'node:fs';
import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import type { CommandClass } from '../../../cli/command-table.ts';
import { dryRunFlag } from '../../../cli/flags.ts';
import { readConfigFile, validFile } from '../../../cli/input/config-input.ts';
import { endLines, planLines } from '../../../cli/screen/create-lines.ts';
import { ProgressLines } from '../../../cli/screen/progress-lines.ts';
import { SshCommand } from '../../../cli/set-up/ssh-command.ts';
import {
  type BuildFlags,
  buildFlags,
  installFlag,
  readNetworks,
} from '../../../cli/set-up/ssh-flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { survivalLines } from '../../../screen/survival-lines.ts';
import type { AdoptionRecord } from '../provision/adoption-record.ts';
import type { BeginReport } from '../provision/begin.ts';
import type { ManagerName, Source } from '../provision/former-manager.ts';
import { adoptedHosts, type HostFlags, hostFlags } from './adopted-hosts.ts';
import { type Imported, importedConfig, secretsOf } from './imported-config.ts';

interface Flags extends HostFlags, BuildFlags {
  name: string | undefined;
  witness: string[];
  file: string | undefined;
  save: string | undefined;
  install: boolean;
  'dry-run': boolean;
}

abstract class AdoptBegin extends SshCommand {
  static override description: string =
    'Installs holdfast on the servers over SSH, imports their configuration, and makes them a cluster that only watches: ' +
    'it starts, stops and fences nothing until `holdfast adopt finish`. The command can be repeated, and then imports a ' +
    'configuration that has changed. Exit code 111: a server does not meet the requirements; 112: some servers failed.';
  static override flags: FlagInput<Flags> = {
    ...hostFlags(),
    ...buildFlags(),
    install: installFlag(),
    name: string({
      description: 'name of the cluster; by default the imported one',
      helpValue: 'NAME',
    }),
    witness: string({
      description: 'further server, which votes and runs nothing',
      helpValue: 'NODE',
      multiple: true,
      default: [],
    }),
    save: string({
      description: 'write the imported configuration to a new file, also in a dry run',
      helpValue: 'FILE',
    }),
    file: string({
      char: 'f',
      description: 'configuration file to use in place of the imported one',
      helpValue: 'FILE',
    }),
    'dry-run': dryRunFlag(),
  };

  protected abstract readonly manager: ManagerName;

  async run(): Promise<BeginReport> {
    const { flags } = await this.parse(this.constructor as typeof AdoptKeepalived);
    const { hosts, ssh } = await adoptedHosts(flags, this.words);
    const written = flags.file === undefined ? undefined : (await readConfigFile(flags.file)).text;
    const { beginAdoption } = await import('../provision/begin.ts');
    const { readSource } = await import('../../../provision/remote/package-source.ts');
    const { hostText } = await import('../../../provision/remote/survey.ts');
    const { faultText } = await import('../../../provision/remote/fault.ts');
    const progress = new ProgressLines(
      this.jsonEnabled() ? process.stderr : process.stdout,
      hosts.map(hostText),
    );
    let cluster = '';
    const report = await beginAdoption({
      manager: this.manager,
      hosts,
      ssh,
      witnesses: flags.witness,
      hasFile: written !== undefined,
      configure: async (source, former) => {
        const { text, secrets } =
          written === undefined
            ? await this.#imported(source)
            : { text: written, secrets: await secretsOf(source) };
        const config = await this.#configuration(text, flags, former);
        cluster = config.parsed.name;
        return { ...config, secrets };
      },
      package: readSource(flags),
      installs: flags.install,
      links: await readNetworks(flags.link),
      port: flags.port,
      dryRun: flags['dry-run'],
      onPlan: (plan) => {
        for (const warning of plan.warnings) this.log(safeText(faultText(warning)));
        for (const line of planLines(cluster, plan)) this.log(line);
      },
      say: (it) => progress.show(it),
    });
    // Warnings are shown with the plan.
    await this.showEnd(
      { ...report, faults: report.outcome === 'unfit' ? report.faults : [] },
      this.#endLines(report),
    );
    return report;
  }

  async #imported(source: Source): Promise<Imported> {
    const imported = await importedConfig(source);
    const { lines } = imported;
    this.log(
      `imported the configuration of ${this.manager}${lines.length === 0 ? '; nothing is left out' : ''}`,
    );
    for (const line of lines) {
      if (this.jsonEnabled()) process.stderr.write(`${safeText(line)}\n`);
      else this.log(`  ${safeText(line)}`);
    }
    return imported;
  }

  /** With the name and the witnesses of the flags, or of the earlier run. */
  async #configuration(start: string, flags: Flags, former: AdoptionRecord | undefined) {
    const { setNode } = await import('../../../model/config-file/edits/edit-config.ts');
    const { changeSettings } = await import('../../../model/config-file/edits/edit-parts.ts');
    const name = flags.name ?? former?.cluster;
    const named =
      name === undefined
        ? start
        : changeSettings(start, [], [{ key: 'cluster', path: ['cluster'], value: name }]);
    const witnesses = flags.witness.length > 0 ? flags.witness : (former?.witnesses ?? []);
    const text = witnesses.reduce(
      (before, node) => setNode(before, node, { role: 'witness' }),
      named,
    );
    if (flags.save !== undefined) save(flags.save, text);
    const source =
      flags.file ??
      flags.save ??
      'the imported configuration (--save FILE writes it, -f FILE takes it corrected)';
    return { text, parsed: (await validFile({ name: source, text })).config };
  }

  #endLines(report: BeginReport): readonly string[] {
    if (report.outcome === 'unfit') return [];
    const { survival, outcome } = report;
    const after =
      survival === undefined
        ? []
        : ['After `holdfast adopt finish`:', ...survivalLines(survival, this.width)];
    if (outcome !== 'done') return [...after, ...endLines(report)];
    return [
      ...after,
      `holdfast only watches ${this.manager}, and changes nothing`,
      'next: holdfast adopt status, then holdfast adopt finish',
    ];
  }
}

/** It may contain passwords of fence devices. */
function save(file: string, text: string): void {
  try {
    writeFileSync(file, text, { flag: 'wx', mode: 0o600 });
  } catch (cause) {
    const isThere = (cause as NodeJS.ErrnoException).code === 'EEXIST';
    const message = isThere
      ? `${file} exists already`
      : `${file} cannot be written: ${(cause as Error).message}`;
    throw new UserError(
      isThere ? 'exists' : 'bad-request',
      message,
      'give --save another file',
      cause,
    );
  }
}

class AdoptKeepalived extends AdoptBegin {
  static override summary = 'Watch running keepalived servers, to take over later.';
  static override examples: string[] = [
    'adopt keepalived --nodes root@alpha,root@bravo --package holdfast_*.deb',
    'adopt keepalived --nodes root@alpha,root@bravo --dry-run --save cluster.yaml',
  ];
  protected readonly manager = 'keepalived';
}

class AdoptPacemaker extends AdoptBegin {
  static override summary = 'Watch a running Pacemaker cluster, to take over later.';
  static override examples: string[] = [
    'adopt pacemaker --nodes root@alpha,root@bravo,root@charlie --package holdfast_*.deb',
  ];
  protected readonly manager = 'pacemaker';
}

export const commands: Readonly<Record<string, CommandClass>> = {
  keepalived: AdoptKeepalived,
  pacemaker: AdoptPacemaker,
};
