import { expect, it } from 'vitest';
import { parameterWarnings } from '../../src/cli/apply/parameter-warnings.ts';
import { ClusterError } from '../../src/client/cluster-error.ts';
import type { ControlClient } from '../../src/client/control-client.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';

/** Without a status no node is asked what it lacks. */
const noStatus = { status: () => Promise.reject(new ClusterError('unavailable', 'no agent')) };

it('new fence devices that cannot prove a node off are a warning', async () => {
  const configOf = (text: string): ClusterConfig => {
    const read = readConfig(text);
    if (read.kind === 'invalid') throw new Error('it is valid');
    return read.config;
  };
  const sbd = configOf(`cluster: x
fencing: { devices: { disk: { agent: /usr/sbin/fence_sbd, nodes: [alpha], with: { devices: /dev/sdb } } } }
`);
  const client = noStatus as unknown as ControlClient;
  const [line, ...others] = await parameterWarnings(client, configOf('cluster: x\n'), sbd);
  expect(others).toEqual([]);
  expect(line).toMatch(
    /^disk: fence_sbd reports a node as off once .*; sbd does not run without corosync/,
  );
  expect(await parameterWarnings(client, sbd, sbd)).toEqual([]);
});

it('agents are asked about a new resource with the settings of its clone', async () => {
  const read = readConfig(`cluster: x
resources: { db: { agent: "ocf:heartbeat:pgsql" }, web: { agent: "ocf:heartbeat:nginx" } }
clones: { database: { of: db, promotable: true } }
`);
  if (read.kind === 'invalid') throw new Error('it is valid');
  const asked: unknown[] = [];
  const client = {
    ...noStatus,
    ask: async (request: string, question: unknown) => {
      if (request === 'local') {
        return { local: { facts: { members: [{ node: 'alpha' }, { node: 'bravo' }] } } };
      }
      asked.push(question);
      return { doubts: ['a doubt'] };
    },
  };
  const lines = await parameterWarnings(client as unknown as ControlClient, undefined, read.config);
  expect(lines).toEqual(['db: a doubt', 'web: a doubt']);
  const meta = expect.objectContaining({ 'promoted-max': '1', 'clone-max': '2' });
  expect(asked).toEqual([
    { agent: 'ocf:heartbeat:pgsql', parameters: {}, meta },
    { agent: 'ocf:heartbeat:nginx', parameters: {}, meta: undefined },
  ]);
});

it('a task that fits on no node is a warning', async () => {
  const read = readConfig(`cluster: x
nodes: { alpha: { capacity: { cpu: 2 } } }
tasks: { render: { run: "true", instances: 9, uses: { cpu: 3 } } }
`);
  if (read.kind === 'invalid') throw new Error('it is valid');
  expect(
    await parameterWarnings(noStatus as unknown as ControlClient, undefined, read.config),
  ).toEqual([
    'render: the task fits on no node: it uses 3 cpu, and the largest node has 2; use less, or set the `capacity` of the nodes',
  ]);
});
