import { armedCopy } from '../core/store/armed-copy.ts';
import { ClusterState } from '../core/store/cluster-state.ts';
import type { NodeId, ResourceId } from '../model/ids.ts';
import { endedServices, servicesIn } from '../model/resources/services-in.ts';
import type { SavedState } from '../model/saved-state.ts';
import { type Forecast, forecast } from './forecast.ts';
import { noQuestion } from './question.ts';
import { followingPromotions } from './stranded.ts';

/** The services that would run nowhere after the failure of a node. */
export interface NodeLoss {
  readonly node: NodeId;
  readonly stops: readonly ResourceId[];
  /** Those that would stop also with a quorum and a proof that the node is off: no other node can run them. */
  readonly stranded: readonly ResourceId[];
}

/** The failure of each working member, after a disarmed cluster has taken over what runs. */
export function nodeLosses(disarmed: SavedState): readonly NodeLoss[] {
  const state = armedCopy(ClusterState.fromImage(disarmed.image), disarmed.wallMs);
  const { config } = state;
  if (config === undefined) return [];
  const saved = { ...disarmed, image: state.image() };
  const running = ({ after }: Forecast) =>
    Object.entries(after).flatMap(([instance, places]) =>
      places.map((it) => ({ instance, ...it })),
    );
  const before = servicesIn(config, running(forecast(saved, noQuestion)));
  const unknown = followingPromotions(config);
  const endedIn = (future: Forecast, failed: NodeId): readonly ResourceId[] => {
    const left = running(future).filter(({ node }) => node !== failed);
    const isProvenOff = left.length === running(future).length;
    const mayPromote = isProvenOff && future.end.kind !== 'no-quorum';
    return endedServices(before, servicesIn(config, left)).filter(
      (id) => !(mayPromote && unknown.has(id)),
    );
  };
  const members = state.members().filter(({ presence }) => presence === 'joined');
  return members.map(({ node, incarnation }) => {
    const commands = [
      { kind: 'lost', node, incarnation },
      { kind: 'down', node, incarnation, proof: 'confirmed' },
    ] as const;
    return {
      node,
      stops: endedIn(forecast(saved, { ...noQuestion, fail: [node] }), node),
      stranded: endedIn(forecast(saved, { ...noQuestion, commands }), node),
    };
  });
}
