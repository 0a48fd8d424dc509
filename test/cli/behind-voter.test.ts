import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ApiResponse } from '../../src/api/requests.ts';
import { nodeId } from '../../src/model/ids.ts';
import { grayFaults } from '../sim/gray-faults.ts';
import { ServedCluster } from './support/served-cluster.ts';

let served: ServedCluster;
let doctorBefore: string;

function transferTo(node: string): ApiResponse | undefined {
  const request = { kind: 'transfer-leadership', to: nodeId(node), by: 'test' } as const;
  return served.cluster.askAndWait(0, request, 2000);
}

beforeAll(async () => {
  served = await ServedCluster.start({ hasNtp: true });
  transferTo('alpha');
  served.cluster.run(3000);
  doctorBefore = (await served.run('doctor')).out;
  grayFaults['disk hangs'](served.cluster.simulation, served.cluster.host(2));
  served.cluster.run(6000);
}, 60_000);
afterAll(() => served.stop());

describe('while one of three voters is behind', { timeout: 30_000 }, () => {
  test('doctor no longer says that a node may fail', async () => {
    expect(doctorBefore).toContain('any one node may fail');
    const { out } = await served.run('doctor');
    expect(out).toContain('charlie is behind');
    expect(out).not.toContain('may fail');
  });

  test('a transfer of leadership to it is refused', () => {
    const message = expect.stringContaining('charlie is behind');
    expect(transferTo('charlie')).toMatchObject({ code: 'unsafe', message });
  });

  test.each([
    [['node', 'reboot', 'bravo', '--yes'], 'only 1 of 3 voters would be left'],
    [['cluster', 'patch', '--nodes=bravo', '--yes', '--', 'true'], 'charlie is behind'],
    [['leave'], 'only 1 of 2 voters would be left (silent or behind: charlie)'],
  ])('%j is refused', async (argv, text) => {
    const { exitCode, error } = await served.run(...argv);
    expect([exitCode, error]).toEqual([107, expect.stringContaining(text)]);
  });
});
