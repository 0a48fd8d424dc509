import { quorumState } from '../../../api/quorum.ts';
import type { StatusReport } from '../../../api/requests.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, isExclusive, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { isLeftAlone } from '../../../model/lease/outside.ts';
import { listText } from '../../../model/reason-text.ts';
import { isHeld } from '../../../model/resources/by-hand.ts';
import { onFailOf } from '../../../model/resources/on-fail.ts';
import { partnerElsewhere } from '../../../model/resources/partners.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { unreportedRuns } from '../../../model/runs/run-record.ts';
import { works } from '../../../model/status.ts';

/** What becomes of a start that gets no permit. Only the cluster's own start or an invitation gives one. */
export interface StartAnswer {
  /** skip: the start succeeds without effect. refuse: it fails. allow: the unit needs no permit any more. */
  readonly verdict: 'skip' | 'refuse' | 'allow';
  readonly text: string;
  /** The cluster is at work, and may give the permit in a moment. */
  readonly mayChange?: boolean;
  /** Its failures on this node keep the resource down. The start says that they are repaired. */
  readonly repaired?: ResourceId | undefined;
  /** It is in maintenance, and this node can ask the cluster for it. */
  readonly claimed?: InstanceId | undefined;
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
  if (facts.released?.includes(id)) return inMaintenance(status, config, id, unit);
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
    const canMove = !owners.some((it) => isLeftAlone(config, it.instance, it.node));
    const place = `${owners.some(works) ? 'runs' : 'belongs'} on ${listText(owners.map(({ node }) => node))}`;
    return {
      verdict: 'skip',
      text: `${start} here, because it ${place}${canMove ? `. To move it: holdfast resource move ${id} ${self}` : ''}`,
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

/** A skip waits for a while, because a stop on another node shows only after its next probe. */
function inMaintenance(
  { self, facts }: StatusReport,
  config: ClusterConfig,
  id: ResourceId,
  unit: string,
): StartAnswer {
  const { instances, runs = [] } = facts;
  const own = instances.find((it) => it.node === self && primitiveOf(it.instance) === id);
  if (own?.outside?.run !== undefined && !own.outside.isPending)
    return { verdict: 'allow', text: `${unit} is in maintenance, and may run on ${self}` };
  const skip = (why: string): StartAnswer => ({
    verdict: 'skip',
    text: `${unit} is not started here, because ${why}`,
    mayChange: true,
  });
  const away = unreportedRuns(facts).find(({ instance }) => instance === own?.instance)?.node;
  const recorded = instances.filter((it) =>
    runs.some((run) => run.instance === it.instance && run.node === it.node),
  );
  const other = own && partnerElsewhere(config, recorded, own);
  const claimed = other === undefined && own?.role === 'stopped' ? own.instance : undefined;
  if (away !== undefined)
    return {
      ...skip(
        `${away} is away and may still run it. Once it is off: holdfast fence confirm ${away}`,
      ),
      claimed,
    };
  if (other !== undefined)
    return skip(
      isHeld(other)
        ? `${other.instance} was stopped by hand on ${other.node} before the maintenance, and belongs there`
        : `${other.instance} runs on ${other.node}. Stop it there first`,
    );
  const isUnderWay = instances.some(
    (it) => it.instance === own?.instance && (it.outside?.isWanted ?? it.outside?.isPending),
  );
  if (isUnderWay)
    return {
      ...skip('holdfast is still passing it to this node. Try again'),
      verdict: 'refuse',
      claimed,
    };
  return { ...skip(`it may be running elsewhere. See: holdfast why ${id}`), claimed };
}
