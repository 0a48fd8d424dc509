import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { NodeLinks } from '../../src/api/requests.ts';
import { linkId, nodeId } from '../../src/model/ids.ts';
import { otherPaths } from '../../src/screen/broken-paths.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';

const names = ['alpha', 'bravo', 'charlie', 'delta', 'echo'];

/** What each node sees on two links. `down`: `bravo<charlie net1`, where bravo hears nothing of charlie. */
function views(down: readonly string[], silent: readonly string[] = []): readonly NodeLinks[] {
  return names.map((name) => {
    const node = nodeId(name);
    if (silent.includes(name)) return { node, links: [], silent: `no connection to ${name}` };
    const links = names
      .filter((peer) => peer !== name)
      .flatMap((peer) =>
        ['net0', 'net1'].map((link) => ({
          peer: nodeId(peer),
          link: linkId(link),
          forMs: 60_000,
          rttMs: 1,
          lossPercent: 0,
          up: !down.includes(`${name}<${peer} ${link}`),
        })),
      );
    return { node, links };
  });
}

/** Nothing comes through between a node and these others, either way. */
function cut(node: string, others: readonly string[], link: string): readonly string[] {
  return others
    .filter((other) => other !== node)
    .flatMap((other) => [`${node}<${other} ${link}`, `${other}<${node} ${link}`]);
}

function seen(down: readonly string[], silent?: readonly string[]): readonly string[] {
  const {
    broken,
    unheard,
    silent: missing,
  } = otherPaths('alpha', views(down, silent), new Set(names));
  return [
    ...broken.map(({ between, link, heard }) => `${between}: ${link} ${heard}`),
    ...unheard.map((name) => `unheard ${name}`),
    ...missing.map((name) => `silent ${name}`),
  ];
}

describe('paths between other nodes', () => {
  test('that are down are told once, with the way that is', () => {
    expect(seen([])).toEqual([]);
    expect(seen(cut('bravo', ['charlie'], 'net1'))).toEqual([
      'bravo and charlie: net1 neither way',
    ]);
    expect(seen(['charlie<bravo net0'])).toEqual(['bravo and charlie: net0 not by charlie']);
  });

  test('are left out where they are those of this node', () => {
    expect(seen(cut('alpha', ['charlie'], 'net1'))).toEqual([]);
    expect(seen(cut('alpha', names, 'net1'))).toEqual([]);
  });

  test('are one line for a cable, and one for a switch', () => {
    const cable = cut('charlie', names, 'net1');
    expect(seen(cable)).toEqual(['charlie and all others: net1 neither way']);
    const off = names.flatMap((name) => cut(name, names, 'net1'));
    expect(seen(off)).toEqual(['all nodes: net1 neither way']);
  });

  test('to a node that is off are not listed: it is named', () => {
    const off = ['net0', 'net1'].flatMap((link) => cut('delta', names, link));
    expect(seen(off, ['delta'])).toEqual(['unheard delta']);
    expect(seen([], ['delta'])).toEqual(['silent delta']);
    // Where nobody else answers it is not known whom the others hear.
    expect(seen(off, names.slice(1))).toEqual(
      ['bravo', 'charlie', 'delta', 'echo'].map((name) => `silent ${name}`),
    );
  });
});

describe('link status', () => {
  let agent: FakeAgent;
  beforeEach(async () => {
    agent = await FakeAgent.start();
  });
  afterEach(() => agent.stop());

  test('has the own paths first, then what is down elsewhere; --all has every path', async () => {
    const three = new Set(names.slice(0, 3));
    const nodes = views(cut('bravo', ['charlie'], 'net1'))
      .filter(({ node }) => three.has(node))
      .map((view) => ({ ...view, links: view.links.filter(({ peer }) => three.has(peer)) }));
    agent.refuse = ({ kind }) => (kind === 'links' ? { kind, nodes } : undefined);
    const { out } = await runCommand(agent.socket, 'link', 'status');
    expect(out.split('\n').slice(-5)).toEqual([
      '',
      'down between other nodes:',
      'BETWEEN            LINK  FOR   HEARD',
      'bravo and charlie  net1  60 s  neither way',
      '',
    ]);
    const all = await runCommand(agent.socket, 'link', 'status', '--all');
    expect(all.out.match(/net[01] +up/g)).toHaveLength(10);
    expect(all.out).toMatch(/^charlie +bravo +net1 +down/m);
    const { out: json } = await runCommand(agent.socket, 'link', 'status', '--json');
    expect(JSON.parse(json)).toMatchObject({ self: 'alpha', nodes });
  });
});
