import { hostname } from 'node:os';
import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { isName } from '../../model/ids.ts';
import { parseLinkAddress } from '../../model/network/member-links.ts';
import { type NodeDirectories, nodeDirectories } from '../../model/nodes/node-directories.ts';
import type { LocalLink } from '../../provision/local-types.ts';
import { UserError } from '../user-error.ts';

/** The values of the flags of `cluster init` and `cluster join`. */
export interface LocalFlags {
  node: string | undefined;
  link: string[];
}

export function localFlags(): FlagInput<LocalFlags> {
  return {
    node: string({ description: 'name of this node; by default its host name' }),
    link: string({
      description: 'own address on a network path, may be repeated: [NAME=]ADDRESS[:PORT]',
      helpValue: '[NAME=]ADDRESS[:PORT]',
      multiple: true,
      required: true,
    }),
  };
}

/** Reads the flags that `cluster init` and `cluster join` share. */
export function readLocalFlags(flags: LocalFlags): {
  readonly directories: NodeDirectories;
  readonly node: string;
  readonly links: readonly LocalLink[];
} {
  const node = flags.node ?? hostname().split('.')[0] ?? '';
  if (!isName(node)) {
    throw new UserError('bad-request', `'${node}' is not a valid node name`, '--node alpha');
  }
  return { directories: nodeDirectories(process.env), node, links: parseLinks(flags.link) };
}

/** Links from `net0=192.0.2.1:7400`, `[2001:db8::1]:7400` or plain addresses, which get names. */
export function parseLinks(texts: readonly string[], flag = '--link: '): readonly LocalLink[] {
  const links = texts.map((text, i) => parseLink(text, `net${i}`, flag));
  const seen = new Set<string>();
  for (const { link, host, port } of links) {
    for (const key of [link, `${host} ${port}`]) {
      if (seen.has(key)) throw new UserError('bad-request', `${flag}'${key}' is given twice`);
      seen.add(key);
    }
  }
  return links;
}

function parseLink(text: string, otherwise: string, flag: string): LocalLink {
  const equals = text.indexOf('=');
  const link = equals < 0 ? otherwise : text.slice(0, equals);
  const address = equals < 0 ? text : text.slice(equals + 1);
  const parsed = parseLinkAddress(address);
  if (parsed !== undefined && isName(link)) return { link, ...parsed };
  throw new UserError(
    'bad-request',
    `${flag}'${text}' is not [NAME=]ADDRESS[:PORT] with a numeric address`,
    `${flag === '' ? '' : '--link '}net0=192.0.2.1:7400`,
  );
}
