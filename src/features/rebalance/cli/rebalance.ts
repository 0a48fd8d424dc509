import type { FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { guarded } from '../../../cli/changes/guarded.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { dryRunFlag, waitFlag } from '../../../cli/flags.ts';
import { checkDataOf } from '../../../cli/nodes/check-data.ts';
import { askResource } from '../../../cli/resources/ask-resource.ts';
import { missingResources } from '../../../cli/resources/missing-resources.ts';
import { goneSince } from '../../../cli/upgrade/upgrade-plan.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { RebalanceMove } from '../../../forecast/rebalance.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { dataTies } from '../../../model/local-data/data-ties.ts';
import { listText } from '../../../model/reason-text.ts';
import { lastNodeText } from '../../../model/standing/harm.ts';
import { safeText } from '../../../screen/safe-text.ts';

const MOVE_MS = 600_000;

interface Rebalanced {
  readonly changed: boolean;
  readonly dryRun: boolean;
  readonly moves: readonly RebalanceMove[];
}

export default class Rebalance extends ClusterCommand {
  static override summary = 'Spread the resources over the nodes, one move after the other.';
  static override description =
    'Each move is a short outage, as with `resource move`. Resources with a `stickiness` of their own stay. It stops if a node or a running resource fails meanwhile.';
  static override examples: string[] = ['rebalance --dry-run', 'rebalance'];
  static override flags: FlagInput<{ wait: number | undefined; 'dry-run': boolean }> = {
    wait: { ...waitFlag(), description: 'timeout for each move; without this flag 10min' },
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<Rebalanced> {
    const { wait: waitMs = MOVE_MS, 'dry-run': dryRun } = (await this.parse(Rebalance)).flags;
    const { REBALANCE_MOVES_MAX, rebalanceMoves, withMoves } = await import(
      '../../../forecast/rebalance.ts'
    );
    const begun = await this.client.status();
    const saved = await this.client.state();
    if (!saved.quorate) {
      throw new UserError('no-quorum', 'the cluster has no quorum', 'holdfast quorum status');
    }
    const moves = rebalanceMoves(saved);
    if (moves.length === 0) this.log('unchanged: no move would spread the resources better');
    for (const last of begun.lastNodes ?? []) this.log(safeText(lastNodeText(last)));
    const tied = new Set(dataTies(begun, begun.facts).map(({ user }) => user.unit));
    if (tied.size > 0)
      this.log(`not moved, because other nodes lack the data: ${listText([...tied])}`);
    this.doubt(moves.flatMap(({ resource, to }) => checkDataOf(begun, resource, to)));
    for (const { resource, from, to } of moves) {
      if (!dryRun) {
        refuseChanged(begun, await this.client.status(), resource);
        const stop = { kind: 'shift', change: withMoves([{ resource, from, to }]) } as const;
        const move = () =>
          guarded(this.client, { what: 'rebalance', stop }, () =>
            this.client.ask('move', { resource, to }),
          );
        await askResource(this.client, resource, move, { waitMs, dryRun }, { node: to });
      }
      this.log(`${dryRun ? 'would move' : 'moved'} ${resource} from ${from} to ${to}`);
    }
    if (moves.length === REBALANCE_MOVES_MAX) {
      this.log(`one run makes at most ${REBALANCE_MOVES_MAX} moves: run it again for more`);
    }
    return { changed: moves.length > 0, dryRun, moves };
  }
}

/** The moves were computed for the cluster as it was, and a failure may have made them harmful. */
function refuseChanged(begun: StatusReport, now: StatusReport, resource: string): void {
  const known = new Set(begun.facts.failures.map(({ atMs }) => atMs));
  const broken = missingResources(begun);
  const failure = now.facts.failures.find(
    ({ atMs, instance }) => !known.has(atMs) && !broken.has(primitiveOf(instance)),
  );
  const change =
    goneSince(begun, now) ??
    (failure && `${primitiveOf(failure.instance)} failed on ${failure.node}`);
  if (change === undefined) return;
  throw new UserError('unsafe', `${resource} is not moved now: ${change}`, 'holdfast status');
}
