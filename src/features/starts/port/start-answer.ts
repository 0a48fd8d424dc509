import { quorumState } from '../../../api/quorum.ts';
import type { StatusReport } from '../../../api/requests.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, isExclusive, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { listText } from '../../../model/reason-text.ts';
import { onFailOf } from '../../../model/resources/on-fail.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { works } from '../../../model/status.ts';

/** What becomes of a start that gets no permit. Only the cluster's own start or an invitation gives one. */
export interface StartAnswer {
  /** skip: the start succeeds without effect. refuse: it fails. */
  readonly verdict: 'skip' | 'refuse';
  readonly text: string;
  /** The cluster is at work, and may give the permit in a moment. */
  readonly mayChange?: boolean;
  /** Its failures on this node keep the resource down. The start says that they are repaired. */
  readonly repaired?: ResourceId | undefined;
}

export function startAnswer(
  status: StatusReport,
  config: ClusterConfig,
  unit: string,
): StartAnswer {
  const { self, facts, lease, actions } = status;
  const start = `${unit} is not started`;
  const id = allPrimitives(status).find(({ agent }) => fullUnitOf(agent) === unit)?.id;
  if (quorumState(status) !== 'quorate' || !lease.standing) {
    const text = `${start}: it may be running on another node, and ${self} has no quorum. See holdfast status, or in an emergency run: holdfast run-here ${id ?? unit}`;
    return { verdict: 'refuse', text, mayChange: true };
  }
  if (id === undefined)
    return {
      verdict: 'refuse',
      text: `${start}: holdfast is just releasing it. Try again`,
      mayChange: true,
    };
  const isOwn = ({ instance }: { readonly instance: InstanceId }): boolean =>
    primitiveOf(instance) === id;
  const isDown = (node: string): boolean =>
    facts.members.some((it) => it.node === node && it.presence === 'down');
  const owners = facts.instances.filter(
    (it) =>
      isOwn(it) &&
      isExclusive(it.instance) &&
      it.role !== 'stopped' &&
      it.node !== self &&
      !isDown(it.node),
  );
  if (owners.length > 0) {
    const place = `${owners.some(works) ? 'runs' : 'belongs'} on ${listText(owners.map(({ node }) => node))}`;
    return {
      verdict: 'skip',
      text: `${start} here, because it ${place}. To move it: holdfast resource move ${id} ${self}`,
    };
  }
  const coming = [...facts.orders, ...actions.filter((it) => it.blockedBy === undefined)].filter(
    isOwn,
  );
  const failures = facts.failures.filter((it) => isOwn(it) && it.node === self);
  const isRetried = failures.every(
    (it) => it.action !== 'stop' && (onFailOf(config, it) ?? 'restart') === 'restart',
  );
  return {
    verdict: 'skip',
    text: `${start}, because holdfast does not run it on ${self} at present. See: holdfast why ${id}`,
    mayChange: coming.some(({ node }) => node === self),
    repaired: coming.length === 0 && failures.length > 0 && isRetried ? id : undefined,
  };
}
