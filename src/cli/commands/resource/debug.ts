import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ownPause } from '../../../api/view/own-pause.ts';
import type { DebugAnswer } from '../../../client/control-client.ts';
import { utcText } from '../../../model/text/utc-time.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { switchFlag } from '../../flags.ts';

interface DebugReport extends Omit<DebugAnswer, 'kind'> {
  /** The node had paused the resource when the monitor began or ended. */
  readonly isPaused?: true;
}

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

  async run(): Promise<DebugReport> {
    const { args, flags } = await this.parse(ResourceDebug);
    const call = { ...args, trace: flags.trace };
    const noteBefore = await this.#pauseNote(args.resource, args.action);
    const { kind: _, ...answer } = await this.client.ask('debug', call);
    const note = noteBefore ?? (await this.#pauseNote(args.resource, args.action));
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
    if (note === undefined) return answer;
    this.log(safeText(`note: ${note}`));
    return { ...answer, isPaused: true };
  }

  /** A frozen service passes a monitor that looks for its processes, and fails one that sends it a request. */
  async #pauseNote(resource: string, action: string): Promise<string | undefined> {
    if (action !== 'monitor') return undefined;
    const { frozen, removed } = ownPause(await this.client.status());
    const sequel = 'so this result does not show whether it works. See: holdfast status';
    if (frozen.some((id) => id === resource))
      return `${resource} is paused because this node has lost its lease. Its processes are frozen, ${sequel}`;
    if (removed.some((id) => id === resource))
      return `this node has lost its lease and has removed the floating address ${resource}, ${sequel}`;
    return undefined;
  }

  #print(title: string, text: string): void {
    if (text.trim() === '') return;
    this.log(`${title}:`);
    for (const line of text.trimEnd().split('\n')) this.log(`  ${safeText(line)}`);
  }
}
