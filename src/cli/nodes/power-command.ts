import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { nodeId } from '../../model/ids.ts';
import { askGuard } from '../changes/guarded.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { confirm } from '../confirm.ts';
import { dryRunFlag, durationFlag, yesFlag } from '../flags.ts';
import { allowStopFlag, checkDataOn } from './check-data.ts';
import { checkReconnect } from './check-reconnect.ts';
import { checkPower, powerAsked, powerNode, powerObstacle } from './power-node.ts';

/** A reboot with a slow firmware check takes its time. */
const TIMEOUT_MS = 900_000;

interface PowerReport {
  readonly node: string;
  readonly changed: true;
  readonly dryRun?: true;
}

/** `node reboot` and `node poweroff`. */
export abstract class PowerCommand extends ClusterCommand {
  static override args: ArgInput<{ node: string }> = {
    node: string({ description: 'the node; not this one', required: true }),
  };
  static override flags: FlagInput<{
    timeout: number | undefined;
    'allow-stop': boolean;
    yes: boolean;
    'dry-run': boolean;
  }> = {
    timeout: durationFlag('timeout', 'maximum time (15min)'),
    'allow-stop': allowStopFlag(),
    yes: yesFlag(),
    'dry-run': dryRunFlag(),
  };

  protected abstract readonly action: 'reboot' | 'poweroff';

  async run(): Promise<PowerReport> {
    const { args, flags } = await this.parse(PowerCommand);
    const { node } = args;
    const { action } = this;
    const status = await this.client.status();
    const isRefusedAnyway = powerObstacle(status, node, action) !== undefined;
    this.doubt(checkDataOn(status, [node], flags['allow-stop']));
    const work = { node, action, isStopAllowed: flags['allow-stop'] };
    await askGuard(this.client, {
      ...powerAsked(work),
      ...(isRefusedAnyway && { anyway: undefined }),
    });
    checkPower(status, node, action);
    if (action === 'reboot') await checkReconnect(this.client, status, [nodeId(node)]);
    if (flags['dry-run']) {
      this.log(`would ${action} the host of ${node}, after its resources have moved away`);
      return { node, changed: true, dryRun: true };
    }
    await confirm(`${action} the host of ${node}`, node, flags.yes);
    const report = (line: string): void => this.logToStderr(line);
    await powerNode(this.client, { ...work, waitMs: flags.timeout ?? TIMEOUT_MS, report });
    // No agent is left there to say when the host is off.
    const end = action === 'reboot' ? 'is back' : 'has left the cluster and is shutting down';
    this.log(`${node} ${end}`);
    return { node, changed: true };
  }
}
