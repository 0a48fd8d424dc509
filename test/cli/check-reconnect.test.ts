import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import type { HostWay } from '../../src/api/host-check-up.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { healthyHost } from './support/host-fixture.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';

let agent: FakeAgent;
let isOpen: (from: string, way: HostWay) => boolean;
let unanswering: string | undefined;
const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

/** The error of the first request that would change something. */
const BEGUN = 'the change has begun';
const remedy = 'nft insert rule inet filter input tcp dport 7400 accept';

beforeEach(async () => {
  agent = await FakeAgent.start();
  isOpen = () => false;
  unanswering = undefined;
  agent.refuse = (request) => {
    if (['status', 'config', 'state', 'events'].includes(request.kind)) return undefined;
    if (request.kind === 'read-section') return { kind: 'section', version: 1, value: {} };
    if (request.kind !== 'ask-host' || request.question.kind !== 'check-up') {
      return apiError('denied', BEGUN);
    }
    const { node } = request;
    if (node === unanswering) return apiError('bad-request', 'unknown question');
    const ways = healthyHost(node).ways.map(
      (way): HostWay => ({ ...way, stream: isOpen(node, way) ? 'open' : 'silent' }),
    );
    const answer = { kind: 'check-up', checkUp: healthyHost(node, { ways }) } as const;
    return { kind: 'host', node, answer, clock: undefined };
  };
});
afterEach(() => agent.stop());

describe('behind a firewall that passes only established connections', () => {
  const reboot = ['node', 'reboot', 'bravo', '--yes'];

  test('node reboot is refused, with the remedy of doctor', async () => {
    const { exitCode, error } = await run(...reboot);
    expect([exitCode, error]).toEqual([107, expect.stringContaining('bravo could not join again')]);
    expect(error).toContain(remedy);
    expect((await run('doctor')).out.replace(/\s+/g, ' ')).toContain(remedy);
  });

  test.each<[string, typeof isOpen]>([
    ['the node can call', (from) => from === 'bravo'],
    ['the node can be called', (_from, { peer }) => peer === 'bravo'],
    ['one path is open', (_from, { link }) => link === 'net1'],
  ])('node reboot begins if %s', async (_name, open) => {
    isOpen = open;
    expect((await run(...reboot)).error).toContain(BEGUN);
  });

  test.each(['bravo', 'charlie'])('node reboot begins if %s cannot answer', async (node) => {
    unanswering = node;
    expect((await run(...reboot)).error).toContain(BEGUN);
  });

  test('cluster patch is refused, unless it never reboots', async () => {
    const patch = (flag: string) => run('cluster', 'patch', '--yes', flag, '--', 'true');
    const { exitCode, error } = await patch('--reboot=if-needed');
    expect([exitCode, error]).toEqual([107, expect.stringContaining(remedy)]);
    expect((await patch('--dry-run')).out).toMatch(/cannot begin yet: \w+ could not join again/);
    expect((await patch('--reboot=never')).error).toContain(BEGUN);
  });

  test('cluster upgrade is refused before the first node, also because of a later one', async () => {
    isOpen = (from, { peer }) => from !== 'alpha' && peer !== 'alpha';
    const file = join(agent.directory, 'new.tar.gz');
    mkdirSync(join(agent.directory, 'holdfast-9.0.0'));
    execFileSync('tar', ['-czf', file, '-C', agent.directory, 'holdfast-9.0.0']);
    const upgrade = (flag: string) => run('cluster', 'upgrade', '--package', file, flag);
    const { exitCode, error } = await upgrade('--yes');
    expect([exitCode, error]).toEqual([107, expect.stringContaining(remedy)]);
    expect((await upgrade('--dry-run')).out).toContain('cannot begin yet: alpha could not join');
    isOpen = () => true;
    expect((await upgrade('--yes')).error).toContain(BEGUN);
  });

  test('node poweroff begins', async () => {
    expect((await run('node', 'poweroff', 'bravo', '--yes')).error).toContain(BEGUN);
  });
});
