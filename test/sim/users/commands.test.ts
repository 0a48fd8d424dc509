import { expect, it } from 'vitest';
import { routed } from '../../../src/api/declared/declared-route.ts';
import { Prng } from '../../../src/base/prng.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { chaosRequests } from '../../chaos/requests.ts';
import { drawResources, hostNames, sampleConfig } from '../sample-cluster.ts';
import { declarations, drawArguments, excusedRequests, userCommands } from './commands.ts';
import { Draft } from './draft.ts';
import { edits } from './edits.ts';
import { drawFeatures, featureNames } from './features.ts';
import { firstConfig } from './things.ts';

const nodes = hostNames.slice(0, 3);

it('each changing request is either drawn or excused with a reason', () => {
  const changing = [...declarations].flatMap(([name, { text }]) => (text ? [name] : []));
  const known = [...Object.keys(userCommands), ...Object.values(excusedRequests).flat()];
  expect(known.toSorted()).toEqual(changing.toSorted());
});

it.each(chaosRequests)('%s is a POST whose drawn arguments can be valid', (name) => {
  const declaration = declarations.get(name) ?? expect.fail(name);
  const names = { node: nodes, resource: ['db'], task: ['dump'], service: ['api'] };
  const kinds = [1, 2, 3, 4, 5].map(
    (seed) => routed(name, declaration, drawArguments(name, new Prng(seed), names), 'test').kind,
  );
  expect(declaration.route).toMatch(/^POST /);
  expect(kinds).toContain('request');
});

it.each(Object.entries(edits))('each edit of %s can give another valid file', (_, list) => {
  const prng = new Prng(1);
  const sample = { ...sampleConfig(drawResources(prng, false)), name: 'paris' };
  let config = firstConfig(sample, nodes, featureNames, 2);
  const history = [new Draft(sampleConfig([])).text(nodes), new Draft(config).text(nodes)];
  const unproven = new Set(list);
  for (let number = 20; number < 200 && unproven.size > 0; number += 2) {
    const draft = new Draft(config);
    const edit = prng.pick(list);
    const what = edit({ draft, prng, nodes, number, history });
    const read = readConfig(draft.text(nodes));
    if (what === undefined || read.kind === 'invalid') continue;
    if (JSON.stringify(read.config) !== JSON.stringify(config)) unproven.delete(edit);
    config = read.config;
  }
  expect([...unproven].map((edit) => list.indexOf(edit))).toEqual([]);
});

it('each two features meet within 300 seeds', () => {
  const drawn = Array.from({ length: 300 }, (_, seed) => drawFeatures(seed, { features: 'drawn' }));
  const pairs = new Set(drawn.flatMap((all) => all.flatMap((a) => all.map((b) => `${a} ${b}`))));
  expect(pairs.size).toBe(featureNames.length ** 2);
});
