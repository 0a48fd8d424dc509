/** Each distribution keeps the CAs of the host in another file. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Lab } from '../lab/lab.ts';
import { nodePath, projectRoot } from '../lab/project.ts';

const module = (name: string): string =>
  JSON.stringify(join(projectRoot, 'src/runtime/checks', name));
const check = `import { ask } from ${module('ask.ts')};
import { urlQuestion } from ${module('url-question.ts')};
const { kind, text } = await ask(urlQuestion('https://127.0.0.1/', 'system', 30000));
console.log(kind, text);`;

let lab: Lab;
const run = (...argv: string[]): Promise<string> =>
  lab.host('alpha').execOrThrow(argv, { timeoutMs: 120_000 });
const checked = (): Promise<string> => run(nodePath, '--input-type=module', '-e', check);

beforeAll(async () => {
  lab = await Lab.up({ name: `cas-${process.pid % 100_000}`, hosts: 1, owned: true });
  const script = `rm -f /etc/ssl/certs/ca-certificates.crt
    openssl req -x509 -newkey ed25519 -nodes -keyout /etc/own.key -out /etc/own.pem -subj /CN=own -addext subjectAltName=IP:127.0.0.1
    echo 'server { listen 443 ssl; ssl_certificate /etc/own.pem; ssl_certificate_key /etc/own.key; return 200; }' >/etc/nginx/conf.d/own.conf`;
  await run('sh', '-ec', script);
  await lab.host('alpha').startUnit({ name: 'web', argv: ['nginx', '-g', 'daemon off;'] });
  await run('sh', '-c', 'until ss -ltn | grep -q :443; do sleep 0.1; done');
});
afterAll(() => lab?.down());

test('a check refuses a CA that the host does not have', async () => {
  expect(await checked()).toContain('not signed by a trusted CA');
});

test.each([
  ['Debian', '/etc/ssl/certs/ca-certificates.crt'],
  ['RHEL', '/etc/pki/tls/certs/ca-bundle.crt'],
  ['Fedora 44', '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem'],
  ['SUSE', '/etc/ssl/ca-bundle.pem'],
])('a check trusts the file of %s', async (_, file) => {
  await run('install', '-D', '/etc/own.pem', file);
  expect(await checked().finally(() => run('rm', file))).toMatch(/^passed/);
});
