import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../api/requests.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { durationFlag } from '../flags.ts';
import { answerQuestion, parseQuestion, questionText } from '../resources/resource-question.ts';
import { waitUntil, waitUntilSettled } from '../waiting/wait-until-settled.ts';
import { type Synced, syncedWish, waitUntilSynced } from '../waiting/wait-until-synced.ts';

const DEFAULT_MS = 60_000;

export default class Wait extends ClusterCommand {
  static override summary =
    'Wait until the cluster is idle, a resource is in a state, or nodes are up to date.';
  static override description =
    'Exit code 124 on timeout, with the pending actions. The states are those of query.';
  static override examples: string[] = [
    'wait',
    'wait web running on alpha --timeout=2min',
    'wait --synced=2',
    'wait --synced bravo charlie',
  ];
  static override usage = 'wait [RESOURCE STATE [on NODE]]';
  static override strict = false;
  static override flags: FlagInput<{
    timeout: number | undefined;
    synced: string | undefined;
  }> = {
    timeout: durationFlag('timeout', 'maximum time (60s)'),
    synced: string({
      description: 'until this number of nodes, or these, have applied all that is committed here',
      helpValue: 'NUMBER|NODE…',
    }),
  };

  async run(): Promise<{ readonly status: StatusReport } | { readonly synced: Synced }> {
    const { flags, argv } = await this.parse(Wait);
    const timeoutMs = flags.timeout ?? DEFAULT_MS;
    if (flags.synced !== undefined) {
      const status = await this.client.status();
      const wish = syncedWish([flags.synced, ...argv.map(String)], status);
      const synced = await waitUntilSynced(this.client, status, wish, timeoutMs);
      this.log(`up to date: ${synced.nodes.join(', ')}`);
      return { synced };
    }
    if (argv.length === 0) {
      const status = await waitUntilSettled(this.client, 0, timeoutMs);
      this.log('the cluster has settled: no action is pending');
      return { status };
    }
    const question = parseQuestion(argv.map(String), 'wait');
    const status = await waitUntil(this.client, timeoutMs, (now) => answerQuestion(now, question));
    this.log(questionText(question, true));
    return { status };
  }
}
