import { integer } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { socketPath } from '../../../client/socket-file.ts';
import { nodeDirectories } from '../../../model/nodes/node-directories.ts';
import { TOKEN_USES_MAX, tokenUsesRefusal } from '../../../model/security/token-uses.ts';
import { spanText } from '../../../model/text/duration.ts';
import type { TokenReport } from '../../../provision/local-types.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { durationFlag } from '../../flags.ts';
import { invoker } from '../../invoker.ts';
import { localProvision } from '../../set-up/local-provision.ts';
import { UserError } from '../../user-error.ts';

const LIFETIME_MS = 3_600_000;

export default class ClusterToken extends ClusterCommand {
  static override summary = 'Create a token with which new nodes can join.';
  static override examples: string[] = [
    'cluster token',
    'cluster token --lifetime 10min',
    'cluster token --uses 5',
  ];
  static override flags: FlagInput<{ lifetime: number | undefined; uses: number }> = {
    lifetime: durationFlag('lifetime', 'lifetime of the token (1h)'),
    uses: integer({
      description: 'number of nodes that can join with it',
      default: 1,
      min: 1,
      max: TOKEN_USES_MAX,
    }),
  };

  async run(): Promise<TokenReport> {
    const { flags } = await this.parse(ClusterToken);
    const { uses } = flags;
    if (uses > 1) {
      // An older leader would ignore the number.
      const refusal = tokenUsesRefusal(uses, (await this.client.status()).facts.level ?? 1);
      if (refusal !== undefined) throw new UserError('conflict', refusal.message, refusal.hint);
    }
    const { createJoinToken } = await localProvision();
    const lifetimeMs = flags.lifetime ?? LIFETIME_MS;
    const report = await createJoinToken({
      directories: nodeDirectories(process.env),
      socket: socketPath(process.env),
      lifetimeMs,
      uses,
      by: invoker(),
    });
    this.log(report.token);
    this.logToStderr(
      `works ${uses === 1 ? 'once' : `${uses} times`}, within ${spanText(lifetimeMs)}; on the new node:\n` +
        '  holdfast cluster join TOKEN --link LINK=ADDRESS',
    );
    return report;
  }
}
