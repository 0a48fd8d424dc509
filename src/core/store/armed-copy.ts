import type { Command } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { ClusterState } from './cluster-state.ts';

/** A copy of the state without maintenance, in which all is adopted that can be. Nodes that are away count as off. */
export function armedCopy(state: ClusterState, atMs: number): ClusterState {
  const copy = ClusterState.fromImage(state.image());
  const apply = (command: Command): unknown => copy.apply(command, copy.index + 1);
  const by = '';
  const { config, configVersion: ifVersion } = copy;
  if (config?.options.maintenance === true) {
    const acting: ClusterConfig = { ...config, options: { ...config.options, maintenance: false } };
    apply({ kind: 'configure', config: acting, ifVersion, source: undefined, by, what: '', atMs });
  }
  apply({ kind: 'arm', by, atMs });
  for (const { node, incarnation, presence } of copy.members()) {
    const index = copy.disarmed?.index;
    if (index === undefined) break;
    if (presence === 'joined')
      apply({ kind: 'armed', node, incarnation, index, sightings: [], atMs });
    else apply({ kind: 'down', node, incarnation, proof: 'confirmed', atMs });
  }
  for (const { instance, node, assignment, outside } of copy.facts().instances) {
    const incarnation = copy.member(node)?.incarnation ?? 0;
    if (assignment === undefined || outside === undefined) continue;
    apply({ kind: 'adopted', node, incarnation, instance, assignment, atMs });
  }
  return copy;
}
