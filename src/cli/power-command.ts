import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { nodeId } from '../model/ids.ts';
import { allowStopFlag, checkDataOn } from './check-data.ts';
import { checkReconnect } from './check-reconnect.ts';
import { ClusterCommand } from './cluster-command.ts';
import { confirm } from './confirm.ts';
import { durationFlag, yesFlag } from './flags.ts';
import { checkPower, powerNode } from './power-node.ts';

/** A reboot with a slow firmware check takes its time. */
const TIMEOUT_MS = 900_000;

interface PowerReport {
  readonly node: string;
  readonly changed: true;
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
  }> = {
    timeout: durationFlag('timeout', 'maximum time (15min)'),
    'allow-stop': allowStopFlag(),
    yes: yesFlag(),
  };

  protected abstract readonly action: 'reboot' | 'poweroff';

  async run(): Promise<PowerReport> {
    const { args, flags } = await this.parse(PowerCommand);
    const { node } = args;
    const { action } = this;
    const status = await this.client.status();
    checkPower(status, node, action);
    this.doubt(checkDataOn(status, [node], flags['allow-stop']));
    if (action === 'reboot') await checkReconnect(this.client, status, [nodeId(node)]);
    await confirm(`${action} the host of ${node}`, node, flags.yes);
    // Another node may have failed during the check, or while the question was open.
    checkPower(await this.client.status(), node, action);
    const report = (line: string): void => this.logToStderr(line);
    await powerNode(this.client, { node, action, waitMs: flags.timeout ?? TIMEOUT_MS, report });
    // No agent is left there to say when the host is off.
    const end = action === 'reboot' ? 'is back' : 'has left the cluster and is shutting down';
    this.log(`${node} ${end}`);
    return { node, changed: true };
  }
}
