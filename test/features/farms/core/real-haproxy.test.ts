import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { fileText, settingsText } from '../../../../src/features/farms/core/haproxy-file.ts';
import { sampleFarm } from './sample-farm.ts';

/** `HOLDFAST_HAPROXY=PATH,PATH` names other releases than the installed one. */
const programs = process.env.HOLDFAST_HAPROXY?.split(',') ?? ['/usr/sbin/haproxy'];
const directory = mkdtempSync(join(tmpdir(), 'holdfast-haproxy-'));
afterAll(() => rmSync(directory, { recursive: true }));

const around = { cluster: 'demo', clusterId: '5c0f', filesDigest: '9d2e' };
const servers = [{ name: '192.0.2.11:8080', share: 1, note: undefined }];
const farms = [
  ['sticky: cookie', 'check: { http: /health, host: shop.example }'],
  ['sticky: address', 'fallback: [192.0.2.99:80]', 'check: { https: /, status: "200, 401" }'],
  ['mode: tcp', 'algorithm: hash', 'client-address: proxy-protocol'],
  ['mode: tcp', 'algorithm: leastconn', 'check: { smtp: mail.example }'],
];

describe.each(farms)('the file of a farm with %s and %s', (...settings) => {
  const text = fileText(settingsText(sampleFarm(...settings), around), servers);

  test('has no two sections with one name, which HAProxy refuses from 3.3 on', () => {
    const names = [...text.matchAll(/^(?:frontend|backend) (.*)$/gm)].map(([, name]) => name);
    expect(names).toEqual([...new Set(names)]);
  });

  test.each(programs)('passes %s without a warning', (program) => {
    const file = join(directory, 'haproxy.cfg');
    // The states of the servers do not exist before the first start.
    writeFileSync(file, text.replace(/(?<=server-state-file ).*/, join(directory, 'states')));
    writeFileSync(join(directory, 'states'), '1\n');
    const { status, stderr } = spawnSync(program, ['-dW', '-c', '-f', file], { encoding: 'utf8' });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });
});
