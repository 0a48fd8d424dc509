import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { DebugAnswer } from '../../../client/control-client.ts';
import { utcText } from '../../../model/text/utc-time.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { switchFlag } from '../../flags.ts';

export default class ResourceDebug extends ClusterCommand {
  static override summary = 'Run an agent by hand on this node, and show its input and output.';
  static override description =
    'monitor (with the highest configured OCF_CHECK_LEVEL), validate-all and meta-data are run now. For start, stop, promote and all others, the last run by the cluster is shown instead: running them by hand could start a second instance.';
  static override examples: string[] = [
    'resource debug web monitor',
    'resource debug web monitor --trace',
    'resource debug web start',
  ];
  static override args: ArgInput<{ resource: string; action: string }> = {
    resource: string({ description: 'a primitive', required: true }),
    action: string({ description: 'action of the agent', required: true }),
  };
  static override flags: FlagInput<{ trace: boolean }> = {
    trace: switchFlag(
      'trace each step of a shell agent (monitor, validate-all, meta-data); with secrets only for admin',
    ),
  };

  async run(): Promise<Omit<DebugAnswer, 'kind'>> {
    const { args, flags } = await this.parse(ResourceDebug);
    const call = { ...args, trace: flags.trace };
    const { kind: _, ...answer } = await this.client.ask('debug', call);
    const { instance, action, isLast, atMs, result } = answer;
    const when = isLast ? `as run by the cluster at ${utcText(atMs)}` : 'run now';
    this.log(safeText(`${action} of ${instance} on this node, ${when}`));
    for (const [name, value] of Object.entries(answer.environment)) {
      this.log(safeText(`  ${name}=${value}`));
    }
    this.#print('standard output', result.stdout);
    this.#print('standard error', result.stderr);
    this.#print('steps', answer.steps ?? '');
    this.log(
      safeText(
        `${result.status} after ${result.durationMs} ms, exit code ${result.exitCode}: ${result.reason}`,
      ),
    );
    return answer;
  }

  #print(title: string, text: string): void {
    if (text.trim() === '') return;
    this.log(`${title}:`);
    for (const line of text.trimEnd().split('\n')) this.log(`  ${safeText(line)}`);
  }
}
