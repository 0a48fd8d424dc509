import { existsSync } from 'node:fs';
import type { FlagInput } from '@oclif/core/interfaces';
import { SshCommand } from '../../../cli/set-up/ssh-command.ts';
import { socketPath } from '../../../client/socket-file.ts';
import { blockedNodes } from '../model/block.ts';
import type { AdoptionStatus, StatusOfHosts } from '../provision/adoption-status.ts';
import { adoptedHosts, type HostFlags, hostFlags } from './adopted-hosts.ts';
import { evidenceLines } from './evidence-lines.ts';
import { outlookHere } from './outlook.ts';
import { outlookLines } from './outlook-lines.ts';

export default class AdoptStatus extends SshCommand {
  static override summary = 'Compare the watched manager with what holdfast would have done.';
  static override description: string =
    'Lists each failover of the other manager and each loss of a node that holdfast would have declared wrongly, and compares what both survive. ' +
    'On a node it asks that node; elsewhere, or with --nodes, it asks all servers over SSH, also for the state of the other manager.';
  static override examples: string[] = ['adopt status'];
  static override flags: FlagInput<HostFlags> = hostFlags();

  async run(): Promise<StatusOfHosts> {
    const { flags } = await this.parse(AdoptStatus);
    const isNode = [socketPath(process.env), '/etc/holdfast/node.json'].some(existsSync);
    const isLocal = flags.nodes.length === 0 && isNode;
    const report = isLocal ? await this.#local() : await this.#remote(flags);
    await this.showEnd(
      report,
      report.adoption === undefined
        ? [report.failure ?? '']
        : linesOf(report.adoption, report.hosts ?? []),
    );
    return report;
  }

  async #local(): Promise<StatusOfHosts> {
    const [{ facts }, { evidence }, outlook] = await Promise.all([
      this.client.status(),
      this.client.ask('evidence', {}),
      outlookHere(this.client),
    ]);
    const adoption = {
      watches: facts.disarmed?.manager,
      evidence,
      outlook,
      blocked: blockedNodes(facts),
      nowMs: Date.now(),
    };
    return { outcome: 'done', changed: false, faults: [], adoption };
  }

  async #remote(flags: HostFlags): Promise<StatusOfHosts> {
    const { statusOfHosts } = await import('../provision/adoption-status.ts');
    return statusOfHosts({ ...(await adoptedHosts(flags, this.words)), say: () => {} });
  }
}

function linesOf(
  { watches, evidence, outlook, blocked = [], nowMs }: AdoptionStatus,
  hosts: NonNullable<StatusOfHosts['hosts']>,
): readonly string[] {
  const named = (has: (host: (typeof hosts)[number]) => boolean): string =>
    hosts
      .filter(has)
      .map(({ node }) => node)
      .join(', ');
  if (watches === undefined) {
    const left = named(({ manager, isBlocked }) => manager !== 'off' || !isBlocked);
    return [
      'holdfast acts, and watches no other manager',
      ...(left === ''
        ? []
        : [`warning: the former manager has not ended on ${left}: holdfast adopt finish`]),
    ];
  }
  const idle =
    named(({ manager, isBlocked }) => manager !== 'running' || isBlocked) || blocked.join(', ');
  const warning = `warning: ${watches} does not act on ${idle}: holdfast adopt undo starts it, holdfast adopt finish takes over`;
  return [
    ...evidenceLines(evidence, nowMs),
    '',
    ...(outlook === undefined || idle !== '' ? [] : outlookLines(outlook, watches)),
    ...(idle !== '' ? [warning] : outlook?.isOpen ? [] : ['next: holdfast adopt finish']),
  ];
}
