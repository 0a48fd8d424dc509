import { expect, test } from 'vitest';
import { renameNode } from '../../../src/model/config-file/edits/rename-node.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

const text = `cluster: demo
nodes:
  alpha: { standby: true }   # the old one
  alpha2: { role: learner }
resources:
  alpha: { agent: "systemd:alpha" }
  web: { agent: "systemd:nginx" }
rules:
  - prefer: { resource: alpha, node: alpha }
  - only: { resource: web, nodes: [bravo, alpha] }
  - never: { resource: web, when: "node = alpha or node != alpha2 and rack = alpha" }
fencing:
  devices:
    ipmi: { agent: fence_ipmilan, nodes: { alpha: 192.0.2.9, bravo: 192.0.2.10 }, run-on: [alpha] }
  levels: { alpha: [ipmi] }
`;

test('a node under another name keeps all that was said of it, and nothing else is touched', () => {
  const renamed = renameNode(text, 'alpha', 'delta');
  expect(renamed).toBe(`cluster: demo
nodes:
  delta: { standby: true } # the old one
  alpha2: { role: learner }
resources:
  alpha: { agent: "systemd:alpha" }
  web: { agent: "systemd:nginx" }
rules:
  - prefer: { resource: alpha, node: delta }
  - only: { resource: web, nodes: [bravo, delta] }
  - never: { resource: web, when: "node = delta or node != alpha2 and rack = alpha" }
fencing:
  devices:
    ipmi: { agent: fence_ipmilan, nodes: { delta: 192.0.2.9, bravo: 192.0.2.10 }, run-on: [delta] }
  levels: { delta: [ipmi] }
`);
  expect(readConfig(renamed).kind).toBe('valid');
  expect(renameNode(renamed, 'alpha', 'charlie')).toBe(renamed);
});
