import { linkAddressText, sameAddress } from '../model/network/member-links.ts';
import { MESH_NODES_MAX } from '../model/quorum/cluster-size.ts';
import { listText } from '../model/reason-text.ts';
import type { MemberStatus } from '../model/status.ts';
import { spanText } from '../model/text/duration.ts';
import type { StatusReport } from './requests.ts';
import type { StatusProblem } from './status-problem.ts';

/** What a person should know about the paths between the nodes. */
export function linkProblems(status: StatusReport): readonly StatusProblem[] {
  return [...deadLinks(status), ...otherAddresses(status)];
}

/** In a large cluster a switch that is off is one problem. */
function deadLinks({ links, peers }: StatusReport): readonly StatusProblem[] {
  const heard = new Set<string>(peers.filter((peer) => peer.heard).map((peer) => peer.node));
  const dead = links.filter(({ up, peer }) => !up && heard.has(peer));
  const problem = (link: string, to: string, about: string, forMs: number): StatusProblem => {
    const them = about === link ? 'them' : 'it';
    const hasOther = links.some(({ up, peer }) => up && (about === link || peer === to));
    const others = hasOther ? `other links to ${them} work` : `no other link to ${them} works`;
    const text = `link ${link} to ${to} has been down for ${spanText(forMs)}; ${others}`;
    return { severity: 'warning', code: 'link-down', about, text, next: 'holdfast link status' };
  };
  const byLink = Map.groupBy(dead, ({ link }) => link);
  return dead.flatMap((item) => {
    const { link, peer, forMs } = item;
    const same = byLink.get(link) ?? [];
    if (same.length <= MESH_NODES_MAX) return [problem(link, peer, `${link}/${peer}`, forMs)];
    if (item !== same[0]) return [];
    const leastMs = Math.min(...same.map((other) => other.forMs));
    return [problem(link, `${same.length} nodes`, link, leastMs)];
  });
}

/** A node that came back with other addresses than the configuration has: who reads that would look in the wrong place. */
function otherAddresses({ facts, nodes }: StatusReport): readonly StatusProblem[] {
  return facts.members.flatMap(({ node, addresses }): readonly StatusProblem[] => {
    const written = nodes[node]?.links;
    const isSame = written?.every((link) => addresses.some((other) => sameAddress(link, other)));
    if (written === undefined || (isSame && written.length === addresses.length)) return [];
    const words = addresses.map((link) => `${link.link}=${linkAddressText(link)}`).join(' ');
    const text = `${node} uses the addresses ${words}; the configuration has different ones`;
    const next = `holdfast link set ${node} ${words}`;
    return [{ severity: 'note', code: 'links-differ', about: node, text, next }];
  });
}

/** Members with only one address. */
export function singlePathProblems(members: readonly MemberStatus[]): readonly StatusProblem[] {
  const single = members.filter(({ addresses }) => addresses.length < 2);
  const [first] = single;
  if (first === undefined) return [];
  const [has, it] = single.length === 1 ? ['has', 'it'] : ['have', 'a node'];
  const names = listText(single.map(({ node }) => node));
  const text = `${names} ${has} a single network path: one faulty cable or switch can cut ${it} off`;
  // Paths connect the addresses of the same name.
  const used = members.flatMap(({ addresses }) => addresses.map(({ link }): string => link));
  const link = [...used, 'net1', 'net0'].find((name) => name !== first.addresses[0]?.link);
  const next = `holdfast link set ${first.node} ${link}=ADDRESS`;
  return [{ severity: 'note', code: 'single-path', about: undefined, text, next }];
}
