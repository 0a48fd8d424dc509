import { once } from 'node:events';
import { string } from '@oclif/core/args';
import { integer, string as text } from '@oclif/core/flags';
import type { OptionFlag } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { UserError } from '../../../cli/user-error.ts';
import { spanText } from '../../../model/text/duration.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { ArbiterReport } from '../arbiter/arbiter.ts';
import type { ArbiterAnswer, ArbiterRequest } from '../arbiter/serve-arbiter.ts';
import { SITE_PORT } from '../model.ts';

function directoryFlag(): OptionFlag<string> {
  return text({ description: 'its key and votes', default: '/var/lib/holdfast-arbiter' });
}

const siteArgument = { site: string({ description: 'name of the cluster', required: true }) };

async function ask(directory: string, request: ArbiterRequest): Promise<ArbiterAnswer> {
  const { askArbiter } = await import('../arbiter/serve-arbiter.ts');
  const answer = await askArbiter(directory, request).catch(({ code }: NodeJS.ErrnoException) => {
    const hint = 'systemctl enable --now holdfast-arbiter';
    throw code === 'EACCES'
      ? new UserError('denied', `${directory}: not permitted`, 'run this command as root')
      : new UserError('unavailable', `no arbiter answers in ${directory}`, hint);
  });
  if (answer.refusal === undefined) return answer;
  throw new UserError('bad-request', safeText(answer.refusal), 'holdfast arbiter status');
}

class ArbiterRun extends ClusterCommand {
  static override summary = 'Run the arbiter of this machine in the foreground.';
  static override description =
    'It is the third vote for the tickets of two clusters, and needs no privileges. The service holdfast-arbiter starts it.';
  static override examples = ['arbiter run'];
  static override enableJsonFlag = false;
  static override flags = {
    port: integer({ description: 'TCP port', default: SITE_PORT, min: 1, max: 65_535 }),
    directory: directoryFlag(),
  };

  async run(): Promise<void> {
    const { flags } = await this.parse(ArbiterRun);
    const { serveArbiter } = await import('../arbiter/serve-arbiter.ts');
    const arbiter = await serveArbiter(flags).catch(({ message }: Error) => {
      throw new UserError('unavailable', `the arbiter cannot start: ${message}`);
    });
    await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
    arbiter.close();
  }
}

class ArbiterStatus extends ClusterCommand {
  static override summary = 'Show the sites and votes of the arbiter of this machine.';
  static override examples = ['arbiter status'];
  static override flags = { directory: directoryFlag() };

  async run(): Promise<ArbiterReport> {
    const { flags } = await this.parse(ArbiterStatus);
    const { report } = await ask(flags.directory, { kind: 'status' });
    const sites = report.sites.map(({ site, silentMs }) => [
      site,
      silentMs === undefined ? 'none since the start' : `${spanText(silentMs)} ago`,
    ]);
    this.table(['SITE', 'LAST CONTACT'], sites, 'no site has joined: holdfast arbiter token SITE');
    const tickets = report.tickets.map((it) => [it.ticket, it.holder ?? '-', it.vote ?? '-']);
    if (tickets.length > 0) {
      this.log();
      this.table(['TICKET', 'LAST ON', 'VOTE FOR'], tickets, '');
    }
    for (const warning of report.warnings ?? []) this.log(`\nat its start: ${safeText(warning)}`);
    return report;
  }
}

class ArbiterToken extends ClusterCommand {
  static override summary = 'Create a token with which a cluster joins this arbiter.';
  static override description =
    'It works once, for an hour. On that cluster: `holdfast site join`.';
  static override examples = ['arbiter token paris'];
  static override args = siteArgument;
  static override flags = { directory: directoryFlag() };

  async run(): Promise<{ readonly token: string }> {
    const { args, flags } = await this.parse(ArbiterToken);
    const { token = '' } = await ask(flags.directory, { kind: 'token', site: args.site });
    this.log(token);
    return { token };
  }
}

class ArbiterRemove extends ClusterCommand {
  static override summary = 'Let this arbiter refuse a cluster from now on.';
  static override examples = ['arbiter remove oslo'];
  static override args = siteArgument;
  static override flags = { directory: directoryFlag() };

  async run(): Promise<ArbiterReport> {
    const { args, flags } = await this.parse(ArbiterRemove);
    const { report } = await ask(flags.directory, { kind: 'remove', site: args.site });
    this.log(`this arbiter no longer votes for ${args.site}`);
    return report;
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  run: ArbiterRun,
  status: ArbiterStatus,
  token: ArbiterToken,
  remove: ArbiterRemove,
};
