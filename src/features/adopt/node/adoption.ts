import { schedule } from '../../../core/scheduler/schedule.ts';
import { armedCopy } from '../../../core/store/armed-copy.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { Adoption } from '../model.ts';

/** What the end of the disarmed time and of the cluster's maintenance would do, by the last probes. */
export function adoptionOf(state: ClusterState, wallMs: number): Adoption {
  const isJoined = (node: Adoption['away'][number]): boolean =>
    state.member(node)?.presence === 'joined';
  const running = state.facts().instances.filter(({ node }) => isJoined(node));
  const armed = armedCopy(state, wallMs);
  const found = running.flatMap(({ instance, node, role, outside }) => {
    if (role === 'stopped' || outside === undefined || armed.isReleased(instance)) return [];
    if (armed.instance(instance, node)?.role === 'stopped') return [];
    const obstacle = armed.instance(instance, node)?.outside?.obstacle;
    return [{ instance, node, role, ...(obstacle !== undefined && { obstacle }) }];
  });
  const bound = running
    .filter(({ role, outside }) => state.disarmed && role !== 'stopped' && outside === undefined)
    .map(({ instance, node }) => ({ instance, node }));
  const input = armed.schedulerInput(wallMs);
  const planned = input === undefined ? [] : schedule(input).actions;
  const away = state.disarmed?.unarmed.filter((node) => !isJoined(node)) ?? [];
  const actions = planned.filter(({ action }) => action !== 'probe');
  const updated = (input?.revisions ?? []).flatMap(({ instance, node, due, isReload }) => {
    const runs = isJoined(node) && armed.instance(instance, node)?.role !== 'stopped';
    const isPlanned = actions.some((it) => it.instance === instance && it.node === node);
    const action = isReload ? 'reload' : 'restart';
    return due !== undefined && runs && !isPlanned ? [{ instance, node, action } as const] : [];
  });
  return { found, bound, away, actions, updated };
}
