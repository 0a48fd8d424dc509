import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { resourceViews, stateText } from '../../src/api/view/resource-view.ts';
import { agentPid } from '../bench/bench-cluster.ts';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, TestCluster } from './cluster.ts';
import { exampleImage, installPodman } from './services/podman.ts';

/** The image of the example in OCI format with a `HEALTHCHECK`, as Docker builds it. `podman build` would drop the check. */
const makeCheckedImage = `set -eu
podman save --quiet --format oci-dir -o /var/checked ${exampleImage}
cd /var/checked/blobs/sha256
first() { grep -o "$1"'[^}]*sha256:[0-9a-f]*' "$2" | head -1 | sed 's/.*://'; }
store() { sum=$(sha256sum <new | cut -c-64); size=$(wc -c <new); mv new $sum; }
point() { sed -E 's/'$1'","size":[0-9]+/'$sum'","size":'$size/ "$2" >new; }
manifest=$(first manifests ../../index.json); config=$(first '"config"' $manifest)
sed 's|"config":{|&"Healthcheck":{"Test":["CMD-SHELL","wget -qO- 127.0.0.1"]},|' $config >new; store
point $config $manifest; store
point $manifest ../../index.json; mv new ../../index.json
podman tag $(podman pull --quiet oci:/var/checked) localhost/checked:1
`;

/** With these a program of the host runs in a container. */
const libraries = ['/lib', '/lib64', '/etc/passwd', '/etc/group']
  .filter((path) => existsSync(path))
  .map((path) => `"${path}:${path}:ro"`);

const common = `services:
  box:
    image: ${exampleImage}
    volumes: ["./:/usr/share/nginx/html:ro"]
`;

const project = `name: shop
x-box: &box { extends: { file: ../www/site/common.yaml, service: box } }
services:
  resolver:
    <<: *box
    command: /usr/sbin/dnsmasq --no-daemon --no-resolv --host-record=mail.example,192.0.2.25
    volumes: !override ["/usr:/usr:ro", ${libraries}]
    stop_signal: SIGKILL
    ports: ["53:53/tcp", "53:53/udp"]
  db:
    <<: *box
    image: localhost/checked:1
    command: sh -c 'sleep 1; exec httpd -f -vv -h /usr/share/nginx/html'
    stop_signal: SIGKILL
    environment: { DB_PASSWORD: kiwi7lantern }
  seed:
    <<: *box
    command: sh -c 'wget -qO- http://db/?seed; while test ! -e /usr/share/nginx/html/seeded; do sleep 0.1; done'
    depends_on: { db: { condition: service_healthy } }
  migrate:
    <<: *box
    command: sh -c 'wget -qO- http://db/schema || exit 3'
    depends_on: { db: { condition: service_healthy } }
  web:
    <<: *box
    user: "1000"
    working_dir: /work
    tmpfs: ["/data:mode=755,uid=1009,gid=1010,size=1m,noexec"]
    dns: [${floatingIp}]
    ports: ["80:80"]
    depends_on: { db: {}, migrate: { condition: service_completed_successfully } }
`;

let cluster: TestCluster;
let host: Host;
beforeAll(async () => {
  const prepare = async (each: Host): Promise<void> => {
    await installPodman(each, true);
    await each.execOrThrow(['sh', '-c', makeCheckedImage], { timeoutMs: 120_000 });
  };
  const name = `compose-${process.pid % 10_000}`;
  cluster = await TestCluster.up({ name, hosts: 3, config: 'cluster: lab\n', prepare });
});
afterAll(async () => {
  await cluster?.down();
});

function statesIn(status: StatusReport): Readonly<Record<string, string>> {
  return Object.fromEntries(
    resourceViews(status).map((view) => [view.name.replace('shop-', ''), stateText(view)]),
  );
}

async function untilStates(wanted: Readonly<Record<string, string>>): Promise<void> {
  await cluster.until(JSON.stringify(wanted), (status) =>
    Object.entries(wanted).every(([name, state]) => statesIn(status)[name] === state),
  );
}

function inside(service: string, script: string): Promise<string> {
  return host.execOrThrow(['podman', 'exec', `holdfast-shop-${service}`, 'sh', '-c', script]);
}

async function touchEverywhere(name: string): Promise<void> {
  for (const each of cluster.running) await each.writeFile(`/var/www/site/${name}`, '');
}

/** The services that the cluster has started or stopped since an event. */
async function touchedSince(event: number): Promise<readonly string[]> {
  const touched = (await cluster.events(undefined, event)).flatMap(({ what }) =>
    what.kind === 'done' && what.action !== 'probe' ? [what.instance.replace('shop-', '')] : [],
  );
  return [...new Set(touched)].toSorted();
}

const settled = { db: 'running', seed: 'finished', migrate: 'finished', web: 'running' };

describe('an imported Compose project', () => {
  it('shows a failed step with its output, and holds back only the service that waits for it', async () => {
    const alpha = cluster.host('alpha');
    await alpha.execOrThrow(['mkdir', '-p', '/var/shop']);
    await alpha.writeFile('/var/www/site/common.yaml', common);
    await alpha.writeFile('/var/shop/compose.yaml', project);
    const flags = [`--address=${floatingIp}/24`, '--part=shop', '--store-secrets'];
    const text = await holdfast(alpha, ['import', 'compose', '/var/shop/compose.yaml', ...flags]);
    await holdfast(alpha, ['apply', '-', '--yes'], { input: text });
    await untilStates({ resolver: 'running', db: 'running', seed: 'running' });
    await expect
      .poll(() => holdfast(alpha, ['status']).catch(String), { timeout: 60_000 })
      .toMatch(/has failed, exit code 3; it wrote: .*404 Not Found/);
    await untilStates({ web: 'stopped' });
    host = await cluster.activeHost('shop-db');
    expect(await inside('db', 'echo $DB_PASSWORD')).toBe('kiwi7lantern\n');
    await touchEverywhere('schema');
    await holdfast(alpha, ['resource', 'cleanup', 'shop-migrate']);
    await untilStates({ migrate: 'finished', web: 'running' });
  });

  it('has the user, directories and names that it has with Docker', async () => {
    expect(await inside('web', 'busybox id -u; pwd; busybox stat -c "%u %g %a" /data')).toBe(
      '1000\n/work\n1009 1010 755\n',
    );
    expect(await inside('web', 'busybox grep /data /proc/mounts')).toMatch(/noexec.*size=1024k/);
    expect(await host.execOrThrow(['podman', 'volume', 'ls', '--quiet'])).toMatch(
      /^[\da-f]{64}\n$/,
    );
    expect(await inside('web', 'wget -qO- http://db/')).toBe(`${host.name}\n`);
    expect(await inside('web', 'busybox nslookup -type=a mail.example; :')).toContain('192.0.2.25');
    const other = cluster.hosts.find((each) => each !== host) ?? host;
    const script = `curl -s ${floatingIp}; busybox nslookup -type=a mail.example ${floatingIp}; :`;
    expect(await other.execOrThrow(['sh', '-c', script])).toMatch(
      new RegExp(`^${host.name}\n[^]*192\\.0\\.2\\.25`),
    );
  });

  it('runs no step again after a restart of the agent, also one that has ended meanwhile', async () => {
    const since = await cluster.lastEvent();
    const agent = await agentPid(host);
    const script = `kill -STOP ${agent}; : >/var/www/site/seeded; podman wait holdfast-shop-seed; kill -KILL ${agent}`;
    await host.exec(['sh', '-c', script]);
    await untilStates(settled);
    await cluster.untilCalm();
    expect(await touchedSince(since)).toEqual([]);
    expect(await holdfast(host, ['why', 'shop-seed'])).toContain(`has finished on ${host.name}`);
    await expect.poll(() => host.execOrThrow(['podman', 'ps', '-a'])).not.toMatch(/seed|migrate/);
  });

  it('recovers a service without `restart`, and restarts no other', async () => {
    const since = await cluster.lastEvent();
    await host.execOrThrow(['podman', 'kill', 'holdfast-shop-db']);
    await cluster.untilEvent(({ what }) => what.kind === 'done' && what.action === 'start', since);
    await cluster.untilCalm();
    expect(await touchedSince(since)).toEqual(['db']);
  });

  it('moves as a whole without a stopped service, and runs its steps there', async () => {
    await touchEverywhere('seeded');
    await holdfast(host, ['resource', 'stop', 'shop-resolver', '--wait']);
    const former = host;
    await holdfast(host, ['resource', 'move', 'shop', '--wait']);
    host = await cluster.activeHost('shop-web');
    expect(host).not.toBe(former);
    await untilStates({ ...settled, resolver: 'stopped (on request)' });
    const requests = await host.execOrThrow(['sh', '-c', 'podman logs holdfast-shop-db 2>&1']);
    expect(requests.match(/url:\/schema/g)).toHaveLength(1);
    await expect.poll(() => former.execOrThrow(['podman', 'ps', '--all', '--quiet'])).toBe('');
  });

  it('fails over when its node is cut off, which then does not claim the finished steps', async () => {
    const former = host;
    const others = cluster.hosts.filter((each) => each !== former).map(({ name }) => name);
    await cluster.lab.partition([[former.name], others]);
    const finishedOn = ({ facts }: StatusReport): readonly string[] =>
      facts.instances.flatMap(({ node, finishedMs }) => (finishedMs === undefined ? [] : node));
    await cluster.until(
      'both steps have finished on another node',
      (status) => finishedOn(status).filter((node) => node !== former.name).length === 2,
    );
    await holdfast(cluster.host(others[0] ?? ''), ['resource', 'start', 'shop-resolver', '--wait']);
    const since = await cluster.lastEvent(cluster.host(others[0] ?? ''));
    await cluster.lab.heal();
    const status = await cluster.untilCalm();
    expect(statesIn(status)).toMatchObject(settled);
    expect(finishedOn(status)).not.toContain(former.name);
    expect(await touchedSince(since)).toEqual([]);
  });
});
