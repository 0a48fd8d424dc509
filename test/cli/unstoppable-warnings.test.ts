import { expect, test } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import { unstoppableWarnings } from '../../src/cli/apply/unstoppable-warnings.ts';
import { resourceId } from '../../src/model/ids.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runAtTerminal } from './support/run-command.ts';
import { configOf } from './support/status-fixture.ts';

const warnings = (text: string): readonly string[] =>
  unstoppableWarnings(configOf(`cluster: x\n${text}`), new Set([resourceId('box')]));

test('a resource that the end of the lease cannot stop is a warning with its way out', () => {
  const box = 'resources: { box: { agent: "ocf:heartbeat:docker", with: { image: a } } }';
  expect(warnings(box)).toEqual([
    'box has no automatic failover: the Docker daemon runs the container, and a node that is cut off cannot stop it, so it waits for ' +
      'holdfast fence confirm; use the agent container, add a fence device, or set accept-split-brain: true if it may run twice',
  ]);
  expect(warnings(box.replace('box:', 'other:'))).toEqual([]);
  const device = 'fencing: { devices: { pdu: { agent: fence_apc, nodes: { alpha: 1 } } } }';
  expect(warnings(`${device}\n${box}`)).toEqual([]);
  // Its copies may run everywhere.
  expect(warnings(`${box}\nclones: { boxes: { of: box } }`)).toEqual([]);
});

test.each([
  ['Xinetd', 'service: ftp', 'xinetd goes on serving it'],
  ['smb-share', 'share: a, path: /srv', 'Samba goes on serving it'],
  ['ipsec', 'tunnel: a, vip: 192.0.2.1', 'the IPsec daemon keeps the tunnel'],
])('an agent that only configures a daemon of the host is one: %s', (type, parameters, why) => {
  const box = `resources: { box: { agent: "ocf:heartbeat:${type}", with: { ${parameters} } } }`;
  expect(warnings(box)).toEqual([expect.stringContaining(why)]);
});

test('a container of podman ends with the lease if it stays in the control group of its agent', () => {
  const box = (run: string): string =>
    `resources: { box: { agent: "ocf:heartbeat:podman", with: { image: a, run_opts: "${run}" } } }`;
  expect(warnings(box('--net=host --cgroups=split'))).toEqual([]);
  expect(warnings(box('--net=host'))).toEqual([
    expect.stringContaining('use run_opts: --cgroups=split'),
  ]);
});

test('resource create warns once about the text that it writes, and with --dry-run too', async () => {
  const agent = await FakeAgent.start();
  agent.refuse = ({ kind }) => (kind === 'check-agent' ? apiError('unavailable', 'no') : undefined);
  agent.otherWrites = 1;
  for (const flags of [['--dry-run'], []]) {
    const argv = ['resource', 'create', 'box', 'ocf:heartbeat:docker', 'image=a', ...flags];
    const { asked, error } = await runAtTerminal(agent.socket, '', ...argv);
    expect([error, asked.match(/warning: box has no automatic failover/g)]).toEqual([
      '',
      ['warning: box has no automatic failover'],
    ]);
    // A dry run then simulates the change.
    expect(agent.asked.at(-1)?.kind).toBe(flags.length === 0 ? 'configure' : 'state');
  }
  await agent.stop();
});
