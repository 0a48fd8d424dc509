import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { StartGuard } from '../../../src/features/files/port/start-guard.ts';
import { resourceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { fileResources } from '../../../src/model/readiness/file-readiness.ts';
import { configOf } from '../../forecast/sample.ts';

const all = fileResources(
  configOf(`cluster: demo
resources:
  web: { agent: "systemd:nginx", files: { paths: [/etc/nginx, /etc/tls] } }
  mail: { agent: "systemd:postfix", files: { paths: [/etc/tls/mail] } }
  dns: { agent: "systemd:named", files: { paths: [/etc/bind] } }
`),
);
const web = all.get(resourceId('web')) ?? expect.fail('no files');
const start = (instance: string, timeoutMs = 20_000): Operation =>
  ({ id: 1, instance, action: 'start', timeoutMs }) as Operation;
const guardWith = (recover: () => Promise<undefined>, wasInterrupted: boolean): StartGuard =>
  new StartGuard({ recover, resourceOf: (id) => all.get(id) }, wasInterrupted);

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('a start', () => {
  it('ends a slow exchange of its files, and begins when the former ones are back', async () => {
    const steps: string[] = [];
    const guard = guardWith(async () => void steps.push('undone'), false);
    void guard.exchange(web, (signal) => once(signal, 'abort'));
    expect(guard.prepare(start('dns'))).toBeUndefined();
    void guard.prepare(start('mail'))?.then((refusal) => steps.push(refusal ?? 'started'));
    await vi.advanceTimersByTimeAsync(900);
    expect(steps).toEqual([]);
    await vi.advanceTimersByTimeAsync(200);
    expect(steps).toEqual(['undone', 'started']);
  });

  it('keeps an exchange from beginning', async () => {
    const guard = guardWith(async () => undefined, false);
    void guard.prepare(start('web'));
    await expect(guard.exchange(web, async () => 'done')).rejects.toThrow('is starting');
    guard.finished(start('web'));
    expect(await guard.exchange(web, async () => 'done')).toBe('done');
  });

  it('fails while an interrupted exchange cannot be undone, unless the resource has no files', async () => {
    const guard = guardWith(() => Promise.reject(new Error('read-only file system')), true);
    const refusals = await Promise.all([
      guard.prepare(start('web', 20)),
      guard.prepare(start('other', 20)),
    ]);
    expect(refusals).toEqual([expect.stringContaining('not undone yet: read-only'), undefined]);
  });
});
