import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { holdfast, type TestCluster } from '../cluster.ts';
import { farmCluster, farmConfig } from '../farm-cluster.ts';

const directory = '/etc/holdfast/farm-files';
const makeFiles = [
  `mkdir -p ${directory} && cd ${directory}`,
  'openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -days 9 -subj /CN=shop',
  'cat certificate key > shop.pem',
  "echo 'back soon' > page.html",
].join(' && ');

/** The farm `shop` with TLS and a page, and `mail`, which passes connections on. */
function config(): string {
  const settings = `tls: { certificate: ${directory}/shop.pem, redirect: true }\n    page: ${directory}/page.html`;
  const listen = 'listen: ["10.77.0.101/24:80", "10.77.0.101/24:443", "10.77.0.102/24:443"]';
  const shop = farmConfig()
    .replace('sticky: cookie', `sticky: cookie\n    ${settings}`)
    .replace(/listen: .*/, listen);
  const guest = `  guest: { on: [alpha, beta], listen: ["10.77.0.103:81"], to: web, own-addresses: false, check: { http: /, status: 200, timeout: 3s } }\n`;
  return `${shop}${guest}  mail: { on: [alpha, beta], listen: ["10.77.0.103/24:2525"], to: web, mode: tcp, algorithm: hash }\n`;
}

describe('farms with TLS, a page and connections that are passed on', { timeout: 120_000 }, () => {
  let cluster: TestCluster;
  const ask = async (url: string): Promise<string> => {
    const argv = ['curl', '-sk', '-m', '5', '-w', ' %{http_code} %{redirect_url}', url];
    return (await cluster.lab.execOutside(argv)).stdout.replace(/\s+/g, ' ').trim();
  };

  beforeAll(async () => {
    cluster = await farmCluster('farm-kinds');
    for (const name of ['alpha', 'beta']) {
      await cluster.host(name).execOrThrow(['/bin/sh', '-c', makeFiles]);
    }
    await cluster.configure(config());
    await cluster.untilCalm();
  }, 120_000);
  afterAll(async () => cluster?.down());

  it('serve their clients', async () => {
    await expect.poll(() => ask('https://10.77.0.102/')).toMatch(/^\w+:8080 200$/);
    await expect.poll(() => ask('http://10.77.0.103:2525/')).toMatch(/^\w+:8080 200$/);
    await expect.poll(() => ask('http://10.77.0.103:81/')).toMatch(/^\w+:8080 200$/);
    expect(await ask('http://10.77.0.101/x')).toBe('308 https://10.77.0.101/x');
  });

  it('serve with the last good certificate when HAProxy starts again after a bad one has come', async () => {
    const gamma = cluster.host('gamma');
    const balancers = ['alpha', 'beta'].map((name) => cluster.host(name));
    const otherKey = `cd ${directory} && { cat certificate; openssl genrsa 2048; } > shop.pem`;
    for (const host of balancers) await host.execOrThrow(['/bin/sh', '-c', otherKey]);
    const status = (): Promise<string> => holdfast(gamma, ['farm', 'status', 'shop']);
    for (const { name } of balancers) {
      const refusal = new RegExp(`${name}: HAProxy does not accept.*${directory}/shop.pem`);
      await expect.poll(status, { timeout: 60_000 }).toMatch(refusal);
    }
    await holdfast(gamma, ['resource', 'stop', 'shop', '--wait']);
    await holdfast(gamma, ['resource', 'start', 'shop', '--wait']);
    await expect.poll(() => ask('https://10.77.0.102/')).toMatch(/^\w+:8080 200$/);
  });

  it('show the page while no back end works', async () => {
    await holdfast(cluster.host('gamma'), ['resource', 'stop', 'back-ends', '--wait']);
    await expect.poll(() => ask('https://10.77.0.101/'), { timeout: 20_000 }).toBe('back soon 503');
  });
});
