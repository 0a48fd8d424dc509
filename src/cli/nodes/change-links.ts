import type { ControlClient } from '../../client/control-client.ts';
import { linkAddressText, sameAddress } from '../../model/network/member-links.ts';
import type { MemberAddress } from '../../model/status.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from '../changes/change.ts';
import { checkKnown, nodeNames } from '../known-names.ts';

/** A change of the addresses of a node, and those that it has after that. */
export interface LinksChange {
  readonly result: ChangeResult;
  readonly links: readonly MemberAddress[];
}

/** Writes all addresses of a node into the configuration, which then applies instead of the node's own settings. */
export async function changeLinks(
  client: ControlClient,
  node: string,
  what: string,
  change: (present: readonly MemberAddress[]) => readonly MemberAddress[],
  options: ChangeOptions,
): Promise<LinksChange> {
  const status = await client.status();
  checkKnown('node', node, nodeNames(status));
  const present = status.facts.members.find((member) => member.node === node)?.addresses ?? [];
  const links = change(present);
  const { setNodeLinks } = await import('../../model/config-file/edits/edit-config.ts');
  const { checkedText } = await import('../changes/checked-text.ts');
  const texts = Object.fromEntries(links.map((link) => [link.link, linkAddressText(link)]));
  const result = await changeConfig(
    client,
    what,
    (text, config) => {
      const written = config.nodes[node]?.links ?? present;
      if (isSameList(links, written) && isSameList(links, present)) return text;
      return checkedText(setNodeLinks(text, node, texts), 'the addresses cannot be set');
    },
    options,
  );
  return { result, links };
}

/** `net0=192.0.2.1, net1=198.51.100.1`. */
export function linksText(links: readonly MemberAddress[]): string {
  return links.map((link) => `${link.link}=${linkAddressText(link)}`).join(', ');
}

function isSameList(a: readonly MemberAddress[], b: readonly MemberAddress[]): boolean {
  return a.length === b.length && a.every((link) => b.some((other) => sameAddress(link, other)));
}
