import { spanText } from '../model/duration.ts';
import { linkAddressText, sameAddress } from '../model/member-links.ts';
import { listText } from '../model/reason-text.ts';
import type { MemberStatus } from '../model/status.ts';
import type { StatusReport } from './requests.ts';
import type { StatusProblem } from './status-problem.ts';

/** What a person should know about the paths between the nodes. */
export function linkProblems(status: StatusReport): readonly StatusProblem[] {
  return [...deadLinks(status), ...otherAddresses(status)];
}

function deadLinks({ links, peers }: StatusReport): readonly StatusProblem[] {
  const heard = new Set<string>(peers.filter((peer) => peer.heard).map((peer) => peer.node));
  return links
    .filter(({ up, peer }) => !up && heard.has(peer))
    .map(({ link, peer, forMs }) => {
      const text = `link ${link} to ${peer} has been down for ${spanText(forMs)}; other links to it work`;
      const about = `${link}/${peer}`;
      return { severity: 'warning', code: 'link-down', about, text, next: 'holdfast link status' };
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
