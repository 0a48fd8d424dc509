import { setTimeout as sleep } from 'node:timers/promises';
import type { FlagInput } from '@oclif/core/interfaces';
import { replacementObstacle } from '../../../api/authority-problems.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { nodesInReach } from '../../../api/view/seen-status.ts';
import type { NodeId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { clientsOfAuthority, keyKeepers } from '../../../model/security/authority.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { confirm } from '../../confirm.ts';
import { switchFlag, yesFlag } from '../../flags.ts';
import { UserError } from '../../user-error.ts';

/** The key reaches the other nodes within about two seconds. */
const COPY_MS = 20_000;
const POLL_MS = 200;

interface ReplaceReport {
  readonly changed: true;
  readonly dryRun: boolean;
  /** SHA-256 of the certificate of the new CA; undefined in a dry run. */
  readonly fingerprint: string | undefined;
  /** The nodes that have the new key, or would get it. */
  readonly holders: readonly NodeId[];
  /** The nodes that follow when they return. */
  readonly away: readonly NodeId[];
  readonly warnings: readonly string[];
}

export default class ClusterReplaceCa extends ClusterCommand {
  static override summary = 'Give the cluster a new CA, if its key is lost or exposed.';
  static override description =
    'The CA (certificate authority) admits new nodes. Resources keep running, and the old key is not needed. Join tokens that exist stop working. Nodes that are off follow when they return.';
  static override examples: string[] = ['cluster replace-ca --dry-run', 'cluster replace-ca'];
  static override flags: FlagInput<{ 'dry-run': boolean; yes: boolean }> = {
    'dry-run': switchFlag('show what would happen, and change nothing'),
    yes: yesFlag(),
  };

  async run(): Promise<ReplaceReport> {
    const { flags } = await this.parse(ClusterReplaceCa);
    const dryRun = flags['dry-run'];
    let status = await this.client.status();
    const obstacle = replacementObstacle(status);
    if (obstacle !== undefined) throw new UserError(obstacle.code, obstacle.message, obstacle.hint);
    const clients = clientsOfAuthority((await this.client.config()).config);
    if (!dryRun) {
      if (clients !== undefined) await confirm(clients, status.cluster, flags.yes);
      await this.client.ask('replace-ca', {});
      status = await this.#untilCopied();
    }
    const made = dryRun ? undefined : status.authority;
    const holders = made?.holders ?? presentKeepers(status);
    const away = awayNodes(status);
    const has = dryRun ? 'would get' : 'has';
    this.log(`cluster ${status.cluster} ${has} a new CA, with its key on ${listText(holders)}`);
    this.log(`earlier join tokens ${dryRun ? 'would ' : ''}no longer work`);
    for (const node of away) this.log(`${node} is away, and gets the new CA when it returns`);
    const warnings = clients === undefined ? [] : [clients];
    this.doubt(warnings);
    return { changed: true, dryRun, fingerprint: made?.fingerprint, holders, away, warnings };
  }

  async #untilCopied(): Promise<StatusReport> {
    const endsAt = performance.now() + COPY_MS;
    for (;;) {
      const status = await this.client.status();
      const holders = status.authority?.holders ?? [];
      const lacking = presentKeepers(status).filter((node) => !holders.includes(node));
      if (lacking.length === 0) return status;
      if (performance.now() > endsAt) {
        const text = `the cluster has a new CA, but its key has not reached ${listText(lacking)} yet; the nodes keep trying`;
        throw new UserError('timeout', text, 'holdfast doctor');
      }
      await sleep(POLL_MS);
    }
  }
}

/** A shared witness needs no CA. */
function awayNodes(status: StatusReport): readonly NodeId[] {
  const reached = nodesInReach(status).map(({ node }) => node);
  return status.facts.members
    .filter(({ node, isSharedWitness }) => isSharedWitness !== true && !reached.includes(node))
    .map(({ node }) => node);
}

function presentKeepers(status: StatusReport): readonly NodeId[] {
  const away = awayNodes(status);
  return keyKeepers(status.facts.members, status.raft.voters).filter((it) => !away.includes(it));
}
