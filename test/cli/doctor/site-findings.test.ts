import { expect, test } from 'vitest';
import type { StatusReport } from '../../../src/api/requests.ts';
import { siteFindings } from '../../../src/cli/doctor/site-findings.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { attributeOf, lacksAttribute } from '../../../src/model/readiness/lacks.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { calm } from '../support/status-fixture.ts';

function on(...sites: readonly string[]): StatusReport {
  const status = calm();
  const nodes = sites.map((site, at) => [
    status.facts.members[at]?.node,
    { ...defaultNode, attributes: { site } },
  ]);
  return { ...status, nodes: Object.fromEntries(nodes) };
}

function texts(status: StatusReport): readonly string[] {
  return siteFindings(status).map(({ text }) => text);
}

test('one site, three sites, and two sites with a third vote elsewhere are fine', () => {
  expect(texts(on('north', 'north', 'north'))).toEqual([]);
  expect(texts(on('north', 'south', 'west'))).toEqual([]);
  expect(texts(on('north', 'south'))).toEqual([]);
});

test('two sites without a third vote depend on one of them', () => {
  expect(texts(on('north', 'south', 'south'))).toEqual([
    expect.stringContaining('site south has 2 of the 3 votes'),
  ]);
});

test('a round trip above 150 ms is too long', () => {
  const status = on('north', 'south', 'west');
  const links = status.links.map((link) => ({ ...link, rttMs: link.peer === 'bravo' ? 150 : 151 }));
  expect(texts({ ...status, links })).toEqual([expect.stringContaining('to site west is 151 ms')]);
});

test('a floating address cannot move to a site with another network', () => {
  const status = on('north', 'south', 'west');
  const id = allPrimitives(status).find(({ agent }) => agent.kind === 'address')?.id;
  const lack = { resources: [id ?? resourceId('none')], text: 'no network', fix: 'add one' };
  const attributes = { [lacksAttribute]: attributeOf([lack]) ?? '' };
  const members = status.facts.members.map((member) =>
    member.node === 'charlie' ? { ...member, attributes } : member,
  );
  expect(texts({ ...status, facts: { ...status.facts, members } })).toEqual([
    expect.stringContaining(`${id} cannot move to west`),
  ]);
});

test('`leader-site` must name a site with a voter', () => {
  const status = on('north', 'south', 'west');
  const asking = (leaderSite: string) => ({
    ...status,
    options: { ...status.options, leaderSite },
  });
  expect(texts(asking('west'))).toEqual([]);
  expect(texts(asking('wset'))).toEqual([expect.stringContaining('no voter is on site wset')]);
});
