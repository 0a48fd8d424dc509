import { awaitsFencing, needsGoneWord } from '../../api/gone-partner.ts';
import type { StatusReport } from '../../api/requests.ts';
import { listText } from '../../model/reason-text.ts';
import type { Fault } from './fault.ts';
import { type SurveyedHost, stateAside } from './preflight.ts';

/**
 * A name to replace that no member has. An earlier run of the same command may have removed it, and then the host still has to join.
 * That is not so while the other one of two nodes is silent: the name is a mistake for that one.
 */
export function unknownNodeFaults(
  { host, node, facts }: Pick<SurveyedHost, 'host' | 'node' | 'facts'>,
  status: StatusReport,
  replaces: string | undefined,
): readonly Fault[] {
  const names: readonly string[] = status.facts.members.map((it) => it.node);
  if (replaces === undefined || names.includes(replaces) || facts.member !== undefined) return [];
  const text = `${replaces} is not a node of the cluster, which has ${listText(names)}`;
  const silent = status.peers.find(
    (it) => !it.heard && it.node !== node && names.includes(it.node),
  );
  if (silent !== undefined && names.length === 2) {
    const fix = `holdfast node replace ${silent.node} ${host}, or for one more node: holdfast node add ${host}`;
    return [{ host, severity: 'fault', topic: 'name', text, fix }];
  }
  const fix = 'holdfast node list';
  return [
    {
      host,
      severity: 'warning',
      topic: 'name',
      text: `${text}: this host joins as ${node}, and no node is removed`,
      fix,
    },
  ];
}

/** Why the members of a cluster, present or former, keep a host from joining it. `replaces`: the member whose place it takes. */
export function memberFaults(
  host: Pick<SurveyedHost, 'host' | 'node' | 'facts'>,
  status: StatusReport,
  replaces: string | undefined,
): readonly Fault[] {
  const { facts } = host;
  const { cluster, clusterId } = status;
  const former = status.facts.members.find(({ node }) => node === (replaces ?? host.node));
  const isNew = facts.member === undefined;
  const faults: Fault[] = [];
  const say = (topic: Fault['topic'], text: string, fix: string): void => {
    faults.push({ host: host.host, severity: 'fault', topic, text, fix });
  };
  const isStranger = facts.member?.cluster === cluster && facts.member.clusterId !== clusterId;
  if (isStranger) {
    const text = `is node ${facts.member.node} of another cluster with the same name, ${cluster}`;
    say('leftover', text, `if that is not needed any more, ${stateAside(host.host)}`);
  }
  const { member } = facts;
  if (
    member?.clusterId === clusterId &&
    !status.facts.members.some((it) => it.node === member.node)
  ) {
    const text = `was ${member.node} of this cluster, and was removed from it: its certificate is no longer accepted`;
    say('leftover', text, stateAside(host.host));
  }
  const namesake = status.facts.members.find(({ node }) => node === host.node);
  if (
    isNew &&
    namesake !== undefined &&
    namesake.node !== replaces &&
    namesake.presence !== 'absent'
  ) {
    const text = `cannot be called ${namesake.node}: the cluster has a node of that name`;
    say('name', text, `holdfast node replace ${namesake.node} ${host.host}, or NAME=${host.host}`);
  }
  if (replaces !== undefined && needsGoneWord(status, replaces)) return faults;
  if (isNew && (former?.presence === 'joined' || former?.presence === 'lost')) {
    const text = `cannot replace ${former.node}, which is ${former.presence === 'joined' ? 'running' : 'lost and not yet confirmed down'}`;
    say(
      'name',
      text,
      former.presence === 'joined' ? 'run "holdfast leave" on it' : 'wait, or fence it',
    );
  }
  if (isNew && former !== undefined && awaitsFencing(former, status)) {
    const text = `cannot replace ${former.node}, which is not confirmed to be off`;
    say('name', text, `once it is off: holdfast fence confirm ${former.node}`);
  }
  return faults;
}
