import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { dotText } from '../../src/cli/commands/graph.ts';
import { clusterGraph } from '../../src/cli/graph/cluster-graph.ts';
import { plainSvg } from '../../src/cli/graph/plain-svg.ts';
import { relationLines } from '../../src/cli/screen/relation-lines.ts';
import { resourceId } from '../../src/model/ids.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { expectGolden } from './support/golden.ts';
import { runCommand } from './support/run-command.ts';
import { calm, configOf, running } from './support/status-fixture.ts';

const config = configOf(`cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.77.0.100/24 } }
  web: { agent: ocf:heartbeat:nginx }
  db: { agent: ocf:heartbeat:pgsql }
  backup: { agent: systemd:backup }
  haproxy: { agent: systemd:haproxy }
groups:
  site: { members: [ip, web] }
clones:
  proxy: { of: haproxy }
rules:
  - order: { first: db, then: site }
  - together: { dependent: backup, with: db }
  - apart: { dependent: backup, with: site }
  - order: { first: proxy, then: site }
`);

describe('relations', () => {
  const screen = { width: 80, paint: plainPaint };

  test('are a tree from what needs nothing, each step with its reason', () => {
    const parts = [undefined, 'web', 'db', 'backup'].map((name) => {
      const resource = name === undefined ? undefined : resourceId(name);
      const lines = relationLines(config, resource, screen);
      return [`# relations ${name ?? ''}`.trim(), ...lines, ''].join('\n');
    });
    expectGolden(import.meta.dirname, 'relations', parts.join('\n'));
  });

  test('that go round in a circle are told once', () => {
    const round = configOf(`cluster: demo
resources: { a: { agent: systemd:a }, b: { agent: systemd:b } }
rules:
  - together: { dependent: a, with: b }
  - together: { dependent: b, with: a }
`);
    const text = relationLines(round, undefined, screen).join('\n');
    expect(text).toContain('a (systemd:a, see above)');
    expect(text.split('\n').length).toBeLessThan(8);
  });
});

describe('graph', () => {
  let agent: FakeAgent;
  beforeEach(async () => {
    agent = await FakeAgent.start();
  });
  afterEach(() => agent.stop());

  test('has what runs where, and an arrow to what each needs on its own node', () => {
    const graph = clusterGraph({ ...calm(), resources: config.resources }, config);
    const where = graph.boxes.map(({ name, items }) => [name, items.map((item) => item.name)]);
    expect(where).toEqual([
      ['alpha', ['haproxy']],
      ['bravo', ['ip', 'web', 'haproxy']],
      ['charlie', ['backup', 'haproxy']],
      ['nowhere', ['db']],
    ]);
    expect(graph.arrows.map(({ from, to, kind }) => `${from} ${kind} ${to}`)).toEqual([
      'web on bravo needs ip on bravo',
      'ip on bravo needs db on nowhere',
      'backup on charlie needs db on nowhere',
      'backup on charlie avoids web on bravo',
      'ip on bravo needs haproxy on bravo',
    ]);
    expect(dotText(graph).match(/->/g)).toHaveLength(5);
    expect(plainSvg(graph).match(/marker-end/g)).toHaveLength(5);
  });

  test('text that is wider than its box is cut and squeezed into it', () => {
    const wide = configOf(
      `cluster: demo\nresources: { ${'w'.repeat(60)}: { agent: "ocf:heartbeat:Dummy" } }\n`,
    );
    const status = { ...calm(), resources: wide.resources };
    const found = running('w'.repeat(60), 'alpha', 1000);
    const facts = { ...status.facts, instances: [found] };
    const svg = plainSvg(clusterGraph({ ...status, facts }, wide));
    const texts = [...svg.matchAll(/<text([^>]*)>(w+…)</g)];
    expect(texts).toHaveLength(1);
    expect(texts[0]?.[1]).toContain('lengthAdjust="spacingAndGlyphs"');
  });

  test('is a picture, and names of strangers are text in it', async () => {
    agent.status = { ...agent.status, cluster: '<script>"x"\\' };
    const { out, exitCode } = await runCommand(agent.socket, 'graph');
    expect(exitCode).toBe(0);
    expect(out).toMatch(/<svg[\s\S]*<\/svg>/);
    const plain = plainSvg(clusterGraph(agent.status, agent.config));
    for (const text of [out, plain]) expect(text).not.toContain('<script>');
  });
});
