import { string as argument } from '@oclif/core/args';
import { option } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { confirm } from '../../../cli/confirm.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { untilArmed, untilReleased } from '../../../cli/waiting/wait-for-arming.ts';
import type { ManagerName } from '../provision/former-manager.ts';
import type { NodeView } from '../provision/with-handover.ts';
import { finishLines } from './plan-lines.ts';

/** A probe of a slow resource agent fits. */
const waitMs = 120_000;
const goneMs = 3000;

export default class AdoptStep extends ClusterCommand {
  static override summary = 'Do the part of holdfast in a handover, on this node.';
  static override description: string =
    '`adopt finish` and `adopt undo` run this over SSH. It does not touch the other manager. plan: show what a takeover would do. ' +
    'arm: take over; the other manager must have ended on all nodes. disarm: release the services, and only watch.';
  static override examples: string[] = [
    'adopt step plan',
    'adopt step disarm --manager keepalived --yes',
  ];
  static override args: ArgInput<{ step: string }> = {
    step: argument({
      description: 'plan, arm or disarm',
      options: ['plan', 'arm', 'disarm'],
      required: true,
    }),
  };
  static override flags: FlagInput<{ manager: ManagerName | undefined; yes: boolean }> = {
    manager: option({
      description: 'the other manager',
      options: ['keepalived', 'pacemaker'] as const,
    })(),
    yes: yesFlag(),
  };

  async run(): Promise<NodeView> {
    const { args, flags } = await this.parse(AdoptStep);
    if (args.step !== 'plan') await this.#switch(args.step === 'arm', flags.manager, flags.yes);
    const [status, { config }, { adoption }] = await Promise.all([
      this.client.status(),
      this.client.config(),
      this.client.ask('adoption', {}),
    ]);
    const watched = status.facts.disarmed?.manager;
    if (watched === undefined) this.log('holdfast acts');
    else if (args.step === 'plan') this.log(finishLines(adoption, watched).join('\n'));
    else this.log(`holdfast watches ${watched}`);
    return { status, config, adoption };
  }

  async #switch(arms: boolean, manager: ManagerName | undefined, yes: boolean): Promise<void> {
    if (manager === undefined)
      throw new UserError('bad-request', 'the other manager is not named', '--manager keepalived');
    await confirm(
      arms
        ? `take over from ${manager}, which has ended on all nodes`
        : `leave the services to ${manager}`,
      manager,
      yes,
    );
    const { index } = await this.client.ask(arms ? 'arm' : 'disarm', { manager });
    if (!arms) await untilReleased(this.client, waitMs, index);
    else await untilArmed({ status: async () => withAllNodes(await this.client.status()) }, waitMs);
  }
}

/** No manager acts while the cluster waits for a node, so the wait ends when one is gone. */
function withAllNodes(status: StatusReport): StatusReport {
  const isGone = (node: string): boolean =>
    status.peers.some((peer) => peer.node === node && !peer.heard && peer.forMs > goneMs);
  const gone = status.facts.disarmed?.unarmed.filter(isGone) ?? [];
  if (gone.length === 0) return status;
  throw new UserError(
    'unsatisfied',
    `${gone.join(', ')} fell silent before it was armed`,
    'holdfast status',
  );
}
