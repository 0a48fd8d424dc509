import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { Host } from '../lab/host.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { exampleImage, installPodman } from './services/podman.ts';

type Texts = Readonly<Record<string, string>>;

let cluster: TestCluster;
let host: Host;
beforeAll(async () => {
  const name = `podman-${process.pid % 100_000}`;
  const prepare = (each: Host): Promise<void> => installPodman(each, true);
  cluster = await TestCluster.up({ name, hosts: 1, config: 'cluster: lab\n', prepare });
  host = cluster.host('alpha');
});
afterAll(async () => {
  await cluster?.down();
});

/** Replaces all resources by these containers. */
async function configure(containers: Readonly<Record<string, Texts>>, more = {}): Promise<void> {
  const resources = Object.entries(containers).map(([id, given]) => [
    id,
    { agent: 'container', with: { image: exampleImage, ...given }, ...more },
  ]);
  await cluster.configure(stringify({ cluster: 'lab', resources: Object.fromEntries(resources) }));
}

function inside(id: string, script: string): Promise<string> {
  return host.execOrThrow(['podman', 'exec', `holdfast-${id}`, 'sh', '-c', script]);
}

async function untilRunning(...ids: readonly string[]): Promise<void> {
  await cluster.until(`${ids} run`, ({ facts }) =>
    ids.every((id) => facts.instances.some((it) => it.instance === id && it.role === 'started')),
  );
}

/** The text of the next failure of a resource. */
async function failureOf(id: string, cause: () => Promise<unknown>): Promise<string> {
  const since = await cluster.lastEvent();
  await cause();
  return JSON.stringify(
    await cluster.untilEvent(({ what }) => what.kind === 'failed' && what.instance === id, since),
  );
}

/** A registry that only serves the image of the example, as `shop:1` and `shop:2`. */
const registry = `set -eu
[ ! -e /var/registry ] || exit 0
podman save --quiet --format oci-dir -o /var/registry ${exampleImage}
cd /var/registry; mkdir -p v2/shop/manifests v2/shop/blobs
for blob in blobs/sha256/*; do cp "$blob" "v2/shop/blobs/sha256:\${blob##*/}"; done
cp "v2/shop/blobs/$(grep -o 'sha256:[0-9a-f]*' index.json)" v2/shop/manifests/1
cp v2/shop/manifests/1 v2/shop/manifests/2
echo '{}' >v2/index.html; chmod -R a+rX .
printf '[[registry]]\\nlocation = "127.0.0.1:5000"\\ninsecure = true\\n' >/etc/containers/registries.conf
echo 'pid /run/registry.pid; events {} http { default_type application/vnd.oci.image.manifest.v1+json;
  server { listen 127.0.0.1:5000; root /var/registry; } }' >nginx.conf
`;

async function startRegistry(): Promise<void> {
  await host.execOrThrow(['sh', '-c', registry]);
  const argv = ['nginx', '-g', 'daemon off;', '-c', '/var/registry/nginx.conf'];
  await host.startUnit({ name: 'registry', argv });
  await expect
    .poll(async () => (await host.exec(['curl', '-fs', '127.0.0.1:5000/v2/'])).stdout)
    .toBe('{}\n');
}

describe('the agent container', () => {
  it('passes variables, secrets, user and volumes, and no value in an argument', async () => {
    const password = 'Tr0ub4dor&3 "höret"';
    const key = 'first line\nsecond line';
    await holdfast(host, ['secret', 'set', 'db'], { input: password });
    await holdfast(host, ['secret', 'set', 'key'], { input: `${key}\n` });
    const given = {
      'env.PASSWORD': 'secret://db',
      'env.KEY': 'secret://key',
      'secret.db': 'secret://db',
      'secret.key': 'secret://key',
      'env.PORT': '8080',
      user: '1000:1000',
      workdir: '/tmp',
      network: 'host',
      volumes: '/var/www/site:/usr/share/nginx/html:ro data:/data',
      health: '8080',
    };
    await configure({ app: given });
    await untilRunning('app');
    const script = 'echo "$PASSWORD|$KEY|$(cat /run/secrets/db)|$PWD|$(busybox id -u)"';
    expect(await inside('app', script)).toBe(`${password}|${key}|${password}|/tmp|1000\n`);
    expect(await inside('app', 'cat /run/secrets/key')).toBe(`${key}\n`);
    expect(await host.execOrThrow(['curl', '-s', '127.0.0.1:8080'])).toBe('alpha\n');
    const format = '--format={{.Config.CreateCommand}}';
    const command = await host.execOrThrow(['podman', 'inspect', format, 'holdfast-app']);
    expect(command).not.toMatch(/Tr0ub4dor|first line/);
    await inside('app', 'echo kept >/data/file');
    await holdfast(host, ['resource', 'restart', 'app', '--wait']);
    expect(await inside('app', 'cat /data/file')).toBe('kept\n');
  });

  it('lets containers of a network find each other, also after the first one has stopped', async () => {
    const back = {
      network: 'shop',
      aliases: 'pages',
      volumes: '/var/www/site:/usr/share/nginx/html',
    };
    await configure({ first: { network: 'shop' } });
    await untilRunning('first');
    await configure({ first: { network: 'shop' }, back, front: { network: 'shop' } });
    await untilRunning('back', 'front');
    await holdfast(host, ['resource', 'stop', 'first', '--wait']);
    const server = await inside(
      'front',
      "busybox awk '/^nameserver/ { print $2; exit }' /etc/resolv.conf",
    );
    for (const name of ['back', 'pages']) {
      const answer = await inside('front', `busybox nslookup -type=a ${name} ${server}`);
      const [, found] = /Name:.*\nAddress: (\S+)/.exec(answer) ?? [];
      expect(await inside('front', `wget -qO- ${found}`)).toBe('alpha\n');
    }
  });

  it('restarts a container after `fall` failed health checks inside it', async () => {
    const health = `sh -c 'test ! -e /tmp/sick || { echo no database >&2; exit 1; }'`;
    await configure({ sick: { network: 'none', health, fall: '2' } }, { monitor: { every: '1s' } });
    await untilRunning('sick');
    const failure = await failureOf('sick', () => inside('sick', ': >/tmp/sick'));
    expect(failure).toContain('the container is not healthy: no database');
    await cluster.untilCalm();
    await inside('sick', 'test ! -e /tmp/sick');
  });

  it('uses the health check of the image', async () => {
    const build = `printf 'FROM ${exampleImage}\\nHEALTHCHECK CMD test ! -e /tmp/sick\\n' |
      podman build --quiet --pull=never --format docker -t localhost/checked -f - /var/www/site`;
    await host.execOrThrow(['sh', '-c', build]);
    const given = { image: 'localhost/checked', network: 'none', health: 'image', fall: '1' };
    await configure({ checked: given }, { monitor: { every: '1s' } });
    await untilRunning('checked');
    const failure = await failureOf('checked', () => inside('checked', ': >/tmp/sick'));
    expect(failure).toContain('the container is not healthy');
  });

  it('takes a path in a check as a program if there is one, and otherwise as that of a URL', async () => {
    const script = `mkdir /var/probe; cd /var/probe; printf '#!/bin/sh\\n' >up; chmod a+x up
      echo 'pid /var/probe/pid; daemon off; events {} http { server { listen 127.0.0.1:80;
        location /healthz { return 200; } location / { return 500; } } }' >nginx.conf`;
    await host.execOrThrow(['sh', '-ec', script]);
    const idle = {
      image: exampleImage,
      network: 'none',
      'stop-signal': 'KILL',
      volumes: '/var/probe:/probe:ro',
    };
    const resources = {
      server: {
        agent: 'process',
        with: { command: 'nginx -c /var/probe/nginx.conf', ready: '/healthz' },
      },
      asked: { agent: 'container', with: { ...idle, health: '/healthz' } },
      run: { agent: 'container', with: { ...idle, health: '/probe/up' } },
    };
    await cluster.configure(stringify({ cluster: 'lab', resources }));
    await untilRunning('server', 'asked', 'run');
  });

  it('names the cause when a container ends immediately, without its secrets', async () => {
    await holdfast(host, ['secret', 'set', 'token'], { input: 'correct-horse' });
    const command = `sh -c 'echo "error: login with $TOKEN refused" >&2; exit 3'`;
    const given = { network: 'none', command, health: '8081', 'env.TOKEN': 'secret://token' };
    const failure = await failureOf('broken', () => configure({ broken: given }));
    expect(failure).toMatch(/ended immediately.*it wrote: error: login with \*\*\* refused/);
  });

  it('kills a container that ignores its stop signal', async () => {
    await configure(
      { deaf: { network: 'none', 'stop-signal': 'SIGTERM' } },
      { stop: { timeout: '3s' } },
    );
    await untilRunning('deaf');
    await holdfast(host, ['resource', 'stop', 'deaf', '--wait']);
    await expect.poll(() => host.execOrThrow(['podman', 'ps', '--all', '--quiet'])).toBe('');
    expect(await holdfast(host, ['logs', '--resource', 'deaf'])).toContain('has ignored signal 15');
  });

  it('does not start without a limit that this host cannot set, and says why', async () => {
    const text = 'the limit memory needs the controller memory';
    const limited = { network: 'none', memory: '64m' };
    expect(await failureOf('limited', () => configure({ limited }))).toContain(text);
    await expect
      .poll(() => holdfast(host, ['status', '--all']).catch(String))
      .toContain(`limited cannot start on alpha: ${text}`);
  });

  it('names a missing image, and downloads it only as `pull` says', async () => {
    await startRegistry();
    const image = '127.0.0.1:5000/shop:1';
    const shop = (pull: string): Promise<void> =>
      configure({ shop: { image, pull, network: 'none' } });
    expect(await failureOf('shop', () => shop('never'))).toContain('image not known');
    await expect
      .poll(() => holdfast(host, ['status', '--all']).catch(String))
      .toMatch(
        /there is no image 127.0.0.1:5000\/shop:1\n.*on alpha: podman pull 127.0.0.1:5000\/shop:1/,
      );
    await shop('missing');
    await holdfast(host, ['resource', 'cleanup', 'shop']);
    await untilRunning('shop');
    await host.stopUnit('registry');
    await shop('newer');
    await holdfast(host, ['resource', 'restart', 'shop', '--wait']);
    await shop('always');
    await expect
      .poll(() => holdfast(host, ['status', '--all']).catch(String))
      .toMatch(/cannot be downloaded: .*connection\s+refused/s);
    const restart = () => holdfast(host, ['resource', 'restart', 'shop', '--together']);
    expect(await failureOf('shop', restart)).toContain('connection refused');
  });

  it('keeps a container until its next image is there, and takes back a version that never ran', {
    timeout: 240_000,
  }, async () => {
    const set = (...words: readonly string[]): Promise<string> =>
      holdfast(host, ['resource', 'set', 'kept', ...words]).catch(String);
    const running = (): Promise<string> =>
      host.execOrThrow([
        'podman',
        'ps',
        '--filter=name=holdfast-kept',
        '--format={{.Image}} {{.ID}}',
      ]);
    await configure({ kept: { pull: 'never', network: 'none' } });
    await untilRunning('kept');
    const first = await running();
    const image = '127.0.0.1:5000/shop:2';
    for (const flag of ['--dry-run', '--wait']) {
      expect(await set(`with.image=${image}`, flag)).toMatch(
        /waits, because .* no image .*on alpha: podman pull/s,
      );
    }
    expect(await set('with.pull=missing', '--wait')).toContain('cannot be downloaded');
    expect(await running()).toBe(first);
    await startRegistry();
    await holdfast(host, ['resource', 'cleanup', 'kept', '--wait']);
    expect(await running()).toContain(image);
    expect(await set('with.options=--no-such-option', '--wait')).toMatch(
      /has stopped: .*Now revision \d+ runs on alpha/s,
    );
    expect(await running()).toContain(image);
  });
});
