import { describe, expect, it } from 'vitest';
import { linkId } from '../../src/model/ids.ts';
import {
  linkAddressText,
  linkNumber,
  numberLinks,
  parseLinkAddress,
  withAddresses,
} from '../../src/model/network/member-links.ts';
import type { MemberAddress } from '../../src/model/status.ts';

function at(link: string, host: string, number?: number): MemberAddress {
  const address = { link: linkId(link), host, port: 7400 };
  return number === undefined ? address : { ...address, number };
}

describe('an address of a node', () => {
  it.each([
    ['192.0.2.1', '192.0.2.1', 7400],
    ['192.0.2.1:7401', '192.0.2.1', 7401],
    ['2001:db8::1', '2001:db8::1', 7400],
    ['[2001:db8::1]:7401', '2001:db8::1', 7401],
  ])('%s is read, and written the same way', (text, host, port) => {
    expect(parseLinkAddress(text)).toEqual({ host, port });
    expect(linkAddressText({ host, port })).toBe(text);
  });

  it.each(['alpha', '192.0.2.1:0', '192.0.2.1:99999', '192.0.2', ''])('%j is none', (text) => {
    expect(parseLinkAddress(text)).toBeUndefined();
  });
});

describe('the number of a path', () => {
  it('is its place where nobody says otherwise', () => {
    const links = numberLinks([at('net0', '10.0.0.1'), at('net1', '10.0.1.1')], []);
    expect(links).toEqual([at('net0', '10.0.0.1'), at('net1', '10.0.1.1')]);
  });

  it('is the one that the others have for it, in whatever order a node names its paths', () => {
    const others = [[at('net0', '10.0.0.1'), at('net1', '10.0.1.1')]];
    const links = numberLinks([at('net1', '10.0.1.2'), at('net0', '10.0.0.2')], others);
    expect(links.map((_, place) => linkNumber(links, place))).toEqual([1, 0]);
  });

  it('stays when paths before it are taken away, and is not given to a new one', () => {
    const others = [
      [at('net1', '10.0.1.1', 1), at('net2', '10.0.2.1', 2)],
      [at('net0', '10.0.0.2'), at('net1', '10.0.1.2')],
    ];
    const links = numberLinks([at('net2', '10.0.2.3'), at('new', '10.0.3.3')], others);
    expect(links.map((_, place) => linkNumber(links, place))).toEqual([2, 3]);
  });
});

it('addresses take the place of those on the same path', () => {
  const present = [at('net0', '10.0.0.1'), at('net1', '10.0.1.1')];
  const changed = [at('net2', '10.0.2.1'), at('net0', '10.9.0.1')];
  expect(withAddresses(present, changed).map(({ host }) => host)).toEqual([
    '10.9.0.1',
    '10.0.1.1',
    '10.0.2.1',
  ]);
});
