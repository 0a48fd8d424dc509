import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { AREA_BYTES } from '../../src/runtime/fence/disk-blocks.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { fenced, fenceRequest, fencingOf } from './support/fencing-fixture.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';
import { calm } from './support/status-fixture.ts';

let agent: FakeAgent;
const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

const texts = (status: StatusReport, code: string): readonly string[] =>
  problemsOf(status).flatMap((item) => (item.code === code ? [item.text] : []));

beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.status = calm({ fencing: fencingOf() });
});

afterEach(() => agent.stop());

describe('fence', () => {
  test('status shows devices, the age of the last proof, who cannot be fenced and who is', async () => {
    agent.status = fenced();
    const { out } = await run('fence', 'status');
    expect(out).toContain('after a confirmed fencing');
    expect(out).toMatch(/pdu +fence_pdu +alpha, bravo +alpha +ok +5 s ago/);
    expect(out).toMatch(/bravo +fails +120 min ago|bravo +fails +2 h ago/);
    expect(out).toContain('pdu from bravo: wrong password');
    expect(out).toContain('no device can fence: charlie');
    expect(out).toContain('bravo: waiting for the next attempt (pdu: no answer), for 9 s');
  });

  test('history tells each try with what the device said', async () => {
    agent.status = fenced({ phase: 'failed' });
    const { out } = await run('fence', 'history');
    expect(out).toContain('bravo (reboot): failed, because it is lost');
    expect(out).toContain('off by pdu, run by alpha, failed: no answer');
    agent.status = calm();
    expect((await run('fence', 'history')).out).toContain('no node has been fenced');
  });

  test('a node is switched off only by who types its name, or says --yes', async () => {
    agent.status = calm({ fencing: fencingOf() });
    expect((await run('fence', 'bravo')).exitCode).toBe(107);
    expect(agent.asked.some(({ kind }) => kind === 'fence')).toBe(false);
    expect((await run('fence', 'bravo', '--off', '--yes')).exitCode).toBe(0);
    expect(agent.asked.at(-1)).toMatchObject({ kind: 'fence', node: 'bravo', action: 'off' });
    expect((await run('fence', 'bravo', '--off', '--reboot', '--yes')).exitCode).toBe(64);
    expect((await run('fence', 'brava', '--yes')).exitCode).toBe(105);
  });

  test('--wait tells each try and ends with an error where it failed', async () => {
    agent.status = fenced({ phase: 'failed' });
    const end = await run('fence', 'bravo', '--yes', '--wait=5s');
    expect(end.out).toContain('pdu (off): no answer');
    expect(end.exitCode).toBe(69);
    agent.status = fenced({ phase: 'over' });
    expect((await run('fence', 'bravo', '--yes', '--wait=5s')).exitCode).toBe(0);
  });

  test('who vouches for a lost node has to type its name: --yes is not known here', async () => {
    agent.status = fenced();
    expect((await run('fence', 'confirm', 'bravo')).exitCode).toBe(107);
    expect((await run('fence', 'confirm', 'bravo', '--yes')).exitCode).toBe(64);
    expect((await run('fence', 'confirm', 'bravo', '--typed', 'alpha')).exitCode).toBe(107);
    expect(agent.asked.some(({ kind }) => kind === 'fence-confirm')).toBe(false);
    const done = await run('fence', 'confirm', 'bravo', '--typed', 'bravo');
    expect(done.out).toContain('bravo is now treated as down');
    expect(agent.asked).toContainEqual(expect.objectContaining({ kind: 'fence-confirm' }));
  });

  test('who vouches for a node that is down by time alone has to type its name, too', async () => {
    const base = fenced();
    const members = base.facts.members.map((item) =>
      item.node === 'bravo' ? ({ ...item, presence: 'down', proof: 'lease' } as const) : item,
    );
    agent.status = { ...base, facts: { ...base.facts, members } };
    expect((await run('fence', 'confirm', 'bravo')).exitCode).toBe(107);
    expect(agent.asked.some(({ kind }) => kind === 'fence-confirm')).toBe(false);
  });

  test('a node that no device can fence is refused before anybody is asked for its name', async () => {
    agent.status = calm({ fencing: fencingOf() });
    for (const flag of ['--dry-run', '--yes']) {
      const { error, exitCode } = await run('fence', 'charlie', flag);
      expect(exitCode).toBe(107);
      expect(error).toContain('no fence device can fence charlie');
    }
    expect(agent.asked.some(({ kind }) => kind === 'fence')).toBe(false);
  });

  test('a test asks all devices, waits for the answers, and fails where one does', async () => {
    const answered = fencingOf();
    const checks = answered.status.checks.map((item) => ({ ...item, asked: 41 }));
    agent.status = calm({ fencing: { ...answered, status: { ...answered.status, checks } } });
    const end = await run('fence', 'test');
    expect(end.exitCode).toBe(69);
    expect(end.error).toContain('pdu fails: bravo: wrong password');
    const good = checks.map((item) => ({ ...item, succeeded: true }));
    agent.status = calm({ fencing: { ...answered, status: { ...answered.status, checks: good } } });
    expect((await run('fence', 'test')).exitCode).toBe(0);
    agent.status = calm({ fencing: fencingOf() });
    expect((await run('fence', 'test', '--wait=300ms')).exitCode).toBe(124);
  });
});

describe('problems of fencing', () => {
  test('what is under way names the device and what waits for it', () => {
    const [text = ''] = texts(fenced(), 'fencing');
    expect(text).toContain('bravo is being fenced');
    expect(text).toContain('pdu reported: no answer');
    expect(text).toContain('not started elsewhere until then: ip, web');
  });

  test('what waits for it follows the defaults of resources, too', () => {
    const status = fenced();
    const options = { ...status.options, takeover: 'lease' } as const;
    const defaults = { resources: [{ meta: { needs: 'fencing' } }], operations: [] } as const;
    expect(texts({ ...status, options }, 'fencing')[0]).not.toContain('not started elsewhere');
    expect(texts({ ...status, options, defaults }, 'fencing')[0]).toContain(
      'not started elsewhere until then: ip, web',
    );
  });

  test('what was given up is critical and names the next command', () => {
    const [found] = problemsOf(fenced({ phase: 'failed' })).filter(
      ({ code }) => code === 'fence-failed',
    );
    expect(found?.severity).toBe('critical');
    expect(found?.text).toContain('not started elsewhere until then: ip, web');
    expect(found?.next).toBe('switch bravo off by hand, then: holdfast fence confirm bravo');
  });

  test('what the storm brake holds back says so', () => {
    const status = fenced();
    const { fencing } = status;
    if (fencing === undefined) throw new Error('no fencing');
    const held = { ...status, fencing: { ...fencing, held: [fenceRequest.id] } };
    expect(texts(held, 'fence-held')[0]).toContain(
      'too many nodes were to be fenced at the same time',
    );
  });

  test('a device that does not answer is a warning with the age of its last proof', () => {
    const [text] = texts(calm({ fencing: fencingOf() }), 'fence-device');
    expect(text).toBe(
      'fence device pdu fails on bravo: wrong password; last successful test 5 s ago',
    );
  });

  test('a node that nothing can fence is named where take-overs need that', () => {
    expect(texts(fenced(), 'unfenceable')[0]).toContain('no fence device can fence charlie');
    expect(texts(calm({ fencing: fencingOf() }), 'unfenceable')).toEqual([]);
  });
});

test('fence init destroys data only with --overwrite', async () => {
  const path = join(agent.directory, 'disk');
  const data = Buffer.alloc(AREA_BYTES);
  data.write('SBD_SBD_');
  writeFileSync(path, data);
  const fencing = fencingOf();
  const devices = fencing.devices.map((device) => ({ ...device, disks: [path] }));
  agent.status = calm({ fencing: { ...fencing, devices } });
  const refused = await run('fence', 'init', 'pdu');
  expect(refused.error).toContain('holdfast fence init pdu --overwrite');
  expect(refused.exitCode).not.toBe(0);
  expect(readFileSync(path).equals(data)).toBe(true);
  expect((await run('fence', 'init', 'pdu', '--overwrite')).out).toContain(`initialized ${path}`);
  expect((await run('fence', 'init', 'pdu')).out).toContain('is initialized already');
});
