import { expect, test } from 'vitest';
import { notRunYet } from '../../../src/model/config-file/checks/not-run-yet.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

test('what no cluster runs yet is told at its place, and nothing else', () => {
  const read = readConfig(`cluster: demo
nodes: { far: { kind: remote }, alpha: {} }
resources:
  web: { agent: systemd:nginx }
  far: { agent: ocf:pacemaker:remote }
  machine: { agent: ocf:heartbeat:VirtualDomain, guest: { node: inner } }
bundles:
  box: { image: x }
`);
  const problems = read.kind === 'valid' ? notRunYet(read.config) : [];
  expect(problems.map(({ path }) => path.join('.'))).toEqual([
    'bundles.box',
    'resources.far.agent',
    'resources.machine.guest',
    'nodes.far.kind',
  ]);
});
