/** examples/certbot with the real certbot, and pebble in the place of Let's Encrypt. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { certificatePackages, prepareAsRoot } from '../../../build/prepare.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { floatingIp, holdfast, TestCluster } from '../cluster.ts';
import { untilReady } from '../files-cluster.ts';
import { launcher, makeUsrPrivate } from '../private-usr.ts';
import { exampleFile } from './example.ts';

/** Hosts made of namespaces have no systemd. */
const config = `${exampleFile('certbot', 'cluster.yaml').replace(
  '"systemd:nginx"',
  `process\n    with: { command: "nginx -g 'daemon off;'" }`,
)}options: { loss-limit: 0, detect: { min: 4s, max: 8s } }\n`;
const readme = exampleFile('certbot', 'README.md');
const slow = { timeoutMs: 240_000 };
const pebble = {
  listenAddress: '0.0.0.0:14000',
  certificate: '/etc/ca.pem',
  privateKey: '/etc/ca.key',
  httpPort: 80,
  tlsPort: 443,
  // In seconds: each run of certbot finds it due.
  certificateValidityPeriod: 20 * 86_400,
};

let lab: Lab;
let cluster: TestCluster;
const sh = (host: Host, line: string): Promise<string> =>
  host.execOrThrow(['sh', '-ec', line], slow);

beforeAll(async () => {
  await prepareAsRoot({ packages: certificatePackages });
  const nodes = ['alpha', 'bravo'];
  lab = await Lab.up({
    name: `acme-${process.pid % 100_000}`,
    hosts: [...nodes, 'ca'],
    owned: true,
  });
  const ca = lab.host('ca');
  await ca.writeFile('/etc/pebble.json', JSON.stringify({ pebble }));
  await sh(
    ca,
    `echo ${floatingIp} shop.example >>/etc/hosts
    openssl req -x509 -newkey ed25519 -nodes -keyout /etc/ca.key -out /etc/ca.pem -subj /CN=ca -addext subjectAltName=DNS:ca`,
  );
  // Each order needs a new challenge.
  const env = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0', PEBBLE_AUTHZREUSE: '0' };
  await ca.startUnit({ name: 'pebble', argv: ['pebble', '-config', '/etc/pebble.json'], env });
  for (const host of nodes.map((node) => lab.host(node))) {
    await makeUsrPrivate(host);
    await host.writeFile('/etc/ssl/certs/ca-certificates.crt', await ca.readFile('/etc/ca.pem'));
    await sh(
      host,
      `ln -sf '${launcher}' /usr/bin/holdfast
      printf '\\nserver = https://ca:14000/dir\\n' >>/etc/letsencrypt/cli.ini`,
    );
  }
  cluster = await TestCluster.among(lab, nodes, config);
  await untilReady(cluster);
});
afterAll(() => lab?.down());

/** The serial number of the certificate that nginx serves on all nodes. */
async function servedSerial(): Promise<string | undefined> {
  const ask = 'openssl s_client -connect 127.0.0.1:443 </dev/null | openssl x509 -noout -serial';
  const [first, second] = await Promise.all(cluster.hosts.map((host) => sh(host, ask)));
  expect(second).toBe(first);
  return first;
}

test('the steps of the example give each node the first certificate', async () => {
  const host = await cluster.activeHost('ip');
  const answers = '-n --agree-tos --register-unsafely-without-email';
  await sh(host, `${/certbot certonly.*/.exec(readme)?.[0]} ${answers}`);
  const lines = /listen 443.*privkey.pem;/s.exec(readme)?.[0];
  await host.writeFile('/etc/nginx/conf.d/shop.conf', `server { ${lines} }\n`);
  await holdfast(host, ['files', 'push', 'web'], slow);
  expect(await servedSerial()).toMatch(/^serial=/);
});

test.each(['a move', 'the move back'])('the task renews it after %s', async () => {
  const before = await servedSerial();
  const former = await cluster.activeHost('ip');
  const next = former.name === 'alpha' ? 'bravo' : 'alpha';
  await untilReady(cluster);
  await holdfast(former, ['resource', 'move', 'site', next, '--wait'], slow);
  await holdfast(former, ['task', 'run', 'renew', '--wait'], slow);
  expect(await servedSerial()).not.toBe(before);
  expect(await cluster.host(next).readFile('/var/log/nginx/access.log')).toContain(
    'acme-challenge',
  );
});
