import { sortedBy, sortedTexts } from '../../../base/order.ts';
import { textHash } from '../../../base/text-hash.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { addressText } from '../../../model/network/address-port.ts';
import type { MemberStatus } from '../../../model/status.ts';
import { addressForm } from '../model/address-form.ts';
import type { AddressProbe } from '../model/catalog.ts';
import type { AddressState, Finding } from './services-state.ts';

/** The addresses that are to be checked, each with the nodes that do it. */
export function addressProbes(
  { services = [], nodes }: Pick<ClusterConfig, 'services' | 'nodes'>,
  members: readonly MemberStatus[],
): readonly AddressProbe[] {
  const able = members
    .filter(({ node, presence }) => presence === 'joined' && nodes[node]?.role !== 'witness')
    .filter(({ behind }) => behind === undefined)
    .map(({ node }) => node);
  return services.flatMap(({ name: service, at = [], check }) => {
    if (check === undefined || addressForm(check, 0) === undefined) return [];
    return at.map((address) => {
      const chosen = chosenFor(`${service} ${addressText(address)}`, able, check.from);
      return { service, ...address, nodes: chosen, check };
    });
  });
}

/** Spreads the work, and changes as little as possible when a node comes or goes (rendezvous hashing). */
function chosenFor(what: string, nodes: readonly NodeId[], count: number): readonly NodeId[] {
  const ranked = sortedBy(nodes, (node) =>
    textHash(`${node} ${what}`).toString(16).padStart(8, '0'),
  );
  return sortedTexts(ranked.slice(0, count));
}

/** The finding of all nodes that have to check an address; undefined: they do not agree, or not all have reported. */
export function commonFinding(
  { nodes }: Pick<AddressProbe, 'nodes'>,
  { verdicts }: Pick<AddressState, 'verdicts'>,
): Finding | undefined {
  const found = nodes.map((node) => verdicts.find((verdict) => verdict.node === node));
  const [first] = found;
  if (first === undefined || found.some((item) => item?.status !== first.status)) return undefined;
  const { status, output } = first;
  return { status, output };
}
