import { describe, expect, test } from 'vitest';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

function problemsOf(text: string): readonly string[] {
  const read = readConfig(text, 'a.yaml');
  return read.kind === 'valid' ? [] : read.problems.map(problemText);
}

function remarksOf(text: string): readonly string[] {
  const read = readConfig(text);
  if (read.kind === 'invalid') throw new Error(read.problems.map(problemText).join('\n'));
  return configRemarks(text, read.config).map(problemText);
}

const whole = (resource: string): string => `cluster: demo\nresources:\n  web: ${resource}\n`;

describe('of a text that was copied from a web page', () => {
  test.each([
    [whole('{ agent: "systemd:nginx\u200b" }'), 'line 3:31: an invisible character (U+200B)'],
    [whole('{ agent: "systemd:my\u00a0unit" }'), 'line 3:28: a non-breaking space (U+00A0)'],
    [
      whole('{ agent: process, with: { command: \u201c/bin/app\u201d } }'),
      'line 3:43: a typographic quote (\u201c)',
    ],
    [
      whole('{ agent: process, with: { command: /bin/app \u2013x } }'),
      'a long dash (\u2013) before',
    ],
  ])('a sign that is valid and hardly meant is named (%#)', (text, words) => {
    expect(remarksOf(text)).toHaveLength(1);
    expect(remarksOf(text)[0]).toContain(words);
  });

  test('what a language has between its letters is none', () => {
    const subject = 'it\u2019s down \u2013 again, says \u00abAnna\u00bb';
    expect(
      remarksOf(whole(`{ agent: ocf:heartbeat:MailTo, with: { subject: "Hi: it\u2019s down" } }`)),
    ).toEqual([]);
    expect(
      remarksOf(whole(`{ agent: ocf:heartbeat:MailTo, with: { subject: "${subject}" } }`)),
    ).toHaveLength(1);
  });

  test.each([
    ['cluster:\u00a0demo\n', 'a.yaml:1:9: a non-breaking space (U+00A0)'],
    [
      'cluster: demo\nresources:\n\u00a0\u00a0web: { agent: "systemd:nginx" }\n',
      'a.yaml:3:1: a non-breaking space',
    ],
    ['```yaml\ncluster: demo\n', 'a.yaml:1:1: a fence of Markdown is no part of the file'],
    ['# a comment\n', 'a.yaml:1:1: the file is empty'],
  ])('what breaks the whole is the one cause that is told (%#)', (text, words) => {
    expect(problemsOf(text)).toHaveLength(1);
    expect(problemsOf(text)[0]).toContain(words);
  });
});

describe('a pasted character does not hide what else is wrong', () => {
  const wrong = 'options: { takeover: maybe }\n';

  test.each([
    [
      `cluster:\u00a0demo\n${wrong}`,
      ['a.yaml:1:9: a non-breaking space', 'a.yaml:2:22: options.takeover: must be'],
    ],
    [
      `\`\`\`yaml\ncluster:\u00a0demo\n${wrong}\`\`\`\n`,
      [
        'a.yaml:1:1: a fence of Markdown',
        'a.yaml:2:9: a non-breaking space',
        'a.yaml:3:22: options.takeover: must be',
        'a.yaml:4:1: a fence of Markdown',
      ],
    ],
  ])('%j', (text, words) => {
    expect(problemsOf(text)).toEqual(words.map((part) => expect.stringContaining(part)));
  });

  test('and many of them in one line are one problem', () => {
    const text = `cluster: demo\nresources:\n${'\u00a0 '.repeat(20_000)}web: { agent: "systemd:nginx" }\n`;
    expect(problemsOf(text)).toEqual([expect.stringContaining('a.yaml:3:1: a non-breaking space')]);
  });

  test('and is not named itself where it breaks nothing', () => {
    const text = `# Note:\u00a0see the wiki\ncluster: demo\n${wrong}`;
    expect(problemsOf(text)).toEqual([
      expect.stringContaining('a.yaml:3:22: options.takeover: must be'),
    ]);
  });
});

test('true and false have their other words as well, in both places', () => {
  const text = whole(
    '{ agent: process, managed: yes, critical: Off, with: { command: a, shell: true } }',
  );
  const read = readConfig(text);
  expect(read).toMatchObject({
    config: {
      resources: [{ meta: { managed: true, critical: false }, parameters: { shell: 'yes' } }],
    },
  });
  expect(
    problemsOf(whole('{ agent: address, with: { ip: 192.0.2.1 }, managed: maybe }'))[0],
  ).toContain("must be true or false, not 'maybe'");
});

test.each([
  ['<?xml version="1.0"?>\n<cib/>', 'XML'],
  ['node 1: alpha\nprimitive ip IPaddr2 params ip=192.0.2.1\n', '`crm configure show`'],
  ['Cluster Name: shop\nPacemaker Nodes:\n alpha\n', '`pcs config`'],
])('a Pacemaker configuration is known, with the way to import it (%#)', (text, words) => {
  const [problem, ...more] = problemsOf(text);
  expect(more).toEqual([]);
  expect(problem).toContain(words);
  expect(problem).toContain('holdfast import pacemaker a.yaml > cluster.yaml');
});

test('a fence device for a node that is not among the others is named, and what no cluster runs yet', () => {
  const text = `cluster: demo
nodes: { alpha: {}, bravo: {} }
bundles: { queue: { image: mq } }
fencing:
  devices:
    pdu: { agent: fence_apc, nodes: { alpha: "1", bravo: "2", "3": "3" } }
`;
  expect(remarksOf(text).map((line) => line.replace(/ \(.*/, ''))).toEqual([
    'line 3:19: bundles.queue: bundles are not supported, except in simulations',
    'line 6:37: fencing.devices.pdu.nodes: 3 is not under `nodes:`',
  ]);
});
