/** What `service list`, `farm status` and `task list` say, as statements that can be true or false. */

import type { StatusReport } from '../../../src/api/requests.ts';
import {
  backEndRows,
  farmNoteLines,
  farmViews,
} from '../../../src/features/farms/cli/farm-lines.ts';
import { balancerName } from '../../../src/features/farms/model.ts';
import { instanceRows } from '../../../src/features/services/cli/instance-rows.ts';
import { catalogOf } from '../../../src/features/services/state/catalog.ts';
import { services } from '../../../src/features/services/state.ts';
import { taskLines } from '../../../src/features/tasks/cli/task-lines.ts';
import type { TaskStatus } from '../../../src/features/tasks/model.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { backEndOf, promotable } from '../all-features.ts';
import { taskInstance } from '../features/tasks.ts';
import { ANSWER_AGE_MS } from './reality.ts';
import { type Claim, each, primitivesIn, promoted, type Statement, textsOf } from './statements.ts';

/** An instance that is shown as available runs on its node, in the role of its tags. */
export function serviceStatements(
  status: StatusReport,
  config: ClusterConfig,
): readonly Statement[] {
  if (config.services === undefined) return [];
  const { clusterId, facts } = status;
  const { instances } = catalogOf({ clusterId, config, facts, services: services.empty() });
  return instanceRows(instances, status).flatMap((row) => {
    const cells = textsOf(row);
    const [service, state = '', node = '', , tags] = cells;
    const served = config.services?.find(({ name }) => name === service)?.of?.resource ?? '';
    const parts = primitivesIn(status, served);
    const claims: Claim[] = [];
    if (state === 'available' || state === 'degraded') {
      claims.push(...each('runs', tags === 'promoted' ? parts.map(promoted) : parts, node));
    } else {
      claims.push({ kind: 'unsettled', resource: served });
    }
    return claims.map((claim) => ({ said: `service list: "${cells.join(' ')}"`, claim }));
  });
}

/** The addresses are where they are shown, and a balancer that sees back ends runs and is right. */
export function farmStatements(
  status: StatusReport,
  nodes: readonly string[],
): readonly Statement[] {
  return farmViews(status).flatMap((view) => {
    const [line = ''] = farmNoteLines(view);
    const { addresses = [] } = status.farms?.find(({ name }) => name === view.name) ?? {};
    const places = addresses.flatMap(({ address, resource }): Statement[] => {
      const node = nodes.find((name) => line.includes(`: ${name} has ${address}`));
      const said = `farm status: "${line}"`;
      if (node !== undefined) return [{ said, claim: { kind: 'runs', resource, node } }];
      const kind = line.includes('unknown') ? 'unknown' : 'unsettled';
      return [{ said, claim: { kind, resource } }];
    });
    const backEnds = backEndRows(view).flatMap((row) => {
      const [address, ...states] = textsOf(row);
      const node = nodes.find((_, host) => backEndOf(host) === address) ?? '';
      return view.balancers.flatMap(({ node: via }, at): Statement[] => {
        const state = states[at];
        const claims: Claim[] =
          state === 'up' || state === 'down'
            ? [
                { kind: state === 'up' ? 'runs' : 'absent', resource: promotable, node },
                { kind: 'runs', resource: balancerName(view.name), node: via },
              ]
            : [];
        if (state === 'unknown') claims.push({ kind: 'unsettled', resource: view.name });
        const said = `farm status: "${address} ${state}" for the balancer on ${via}`;
        return claims.map((claim) => ({ said, claim, via }));
      });
    });
    return [...places, ...backEnds];
  });
}

/** A run is in the log before its command begins, so a new one is not compared. */
export function taskStatements(
  status: StatusReport,
  { tasks = [] }: ClusterConfig,
  statuses: readonly TaskStatus[],
): readonly Statement[] {
  return tasks.flatMap((task): Statement[] => {
    const own = statuses.find((item) => item.task === task.id);
    if (task.instances !== undefined) return [];
    const screen = { width: 200, paint: (_mood: string, text: string): string => text };
    const [, line = ''] = taskLines([{ task, status: own, nextMs: undefined }], status, screen);
    const [, state = ''] = line.split(/ {2,}/);
    const said = `task list: "${task.id} ${state}"`;
    const resource = taskInstance(task.id);
    if (own?.run === undefined) return [{ said, claim: { kind: 'nowhere', resource } }];
    const [, node] = /^runs on (\S+)/.exec(state) ?? [];
    if (node === undefined || status.wallMs - own.run.sinceMs < ANSWER_AGE_MS) return [];
    // Its node hears of the run from the leader.
    return [{ said, claim: { kind: 'runs', resource, node }, via: status.raft.leader ?? node }];
  });
}
