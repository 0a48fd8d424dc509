/**
 * WordPress from one running server, on machines. They have no DRBD, so the data stays; test/kernels/application.test.ts has the
 * tutorial as it is. Each test continues where the previous one has ended.
 */

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { holdfast, install, TestPackages } from './machine-cluster.ts';
import { eventually, PageReader } from './page-reader.ts';
import {
  blogAddress,
  blogFile,
  mainProcesses,
  offerPackages,
  setUpWordpress,
  Visitor,
  wordpressPackages,
  wordpressUnits,
} from './wordpress.ts';

const create =
  'holdfast cluster create -f blog.yaml --nodes alpha,bravo,gamma --install --package holdfast_*.deb';
let lab: Lab;
let alpha: Host;
let bravo: Host;
let page: PageReader;
let visitor: Visitor;
let processes: string;

beforeAll(async () => {
  const { deb } = await new TestPackages().current();
  const name = `blog-${process.pid % 100_000}`;
  lab = await Lab.up({ name, hosts: ['alpha', 'bravo', 'gamma'], machines: true, owned: true });
  [alpha, bravo] = [lab.host('alpha'), lab.host('bravo')];
  await offerPackages(lab, alpha, wordpressPackages);
  await script(
    alpha,
    `apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y ${wordpressPackages.join(' ')}`,
  );
  page = new PageReader(lab, 'application.md');
  await Promise.all([setUpWordpress(alpha), install(alpha, deb), page.prepare(deb)]);
  visitor = new Visitor(lab, alpha.address());
  await visitor.logIn();
  await visitor.publish();
  await script(
    alpha,
    `mkdir -p /srv/press /etc/systemd/system/nginx.service.d; cp /bin/true /usr/local/bin/warm-up
    printf '[Service]\\nExecStartPre=/usr/local/bin/warm-up\\n' >/etc/systemd/system/nginx.service.d/own.conf
    echo 'server { listen 81; root /srv/press; }' >/etc/nginx/conf.d/press.conf
    echo 'maxmemory 64mb' >>/etc/redis/redis.conf; systemctl daemon-reload`,
  );
  processes = await mainProcesses(alpha);
}, 900_000);
afterAll(() => lab?.down());

test('the preflight refuses replication without the module, and names the ids that it would copy', async () => {
  await alpha.writeFile('/srv/blog.yaml', blogFile());
  await script(bravo, `useradd -r -N -u ${(await script(alpha, 'id -u redis')).trim()} other`);
  const output = await page.type('alpha', create, 111);
  expect(output).toMatch(/^bravo: has no kernel module drbd/m);
  const [, fix] =
    /^bravo: needs the id \d+ for the user redis.* then: (.*)$/m.exec(output) ??
    expect.fail(output);
  const owner = 'stat -c %u /var/lib/docker/layer /var/tmp/own';
  await script(
    bravo,
    'install -D -o other /dev/null /var/lib/docker/layer; install -o other /dev/null /var/tmp/own',
  );
  const [before] = (await script(bravo, owner)).split('\n');
  await script(bravo, fix);
  expect(await script(bravo, owner)).toBe(`${before}\n${await script(bravo, 'id -u other')}`);
  expect(await page.type('alpha', create, 111)).not.toContain('needs the id');
});

test('the preflight lists what the second server would lack, and nothing else', async () => {
  await alpha.writeFile('/srv/blog.yaml', blogFile().replace(/replicate: .*\]/, 'data: local'));
  const output = await page.type('alpha', `${create} --dry-run`);
  console.log(output);
  expect(
    output
      .match(
        /(?<=warning: (?:would lack|has a cron job in) (?:the changes that alpha has in )?)\/[^\s,;]+/g,
      )
      ?.sort(),
  ).toEqual([
    '/etc/cron.d/blog',
    '/etc/redis/redis.conf',
    '/etc/systemd/system/nginx.service.d/own.conf',
    '/srv/press',
    '/usr/local/bin/warm-up',
    '/var/lib/redis',
  ]);
  expect(output).toMatch(/bravo .*install \d+ packages of alpha \(.*php8.2-redis.* wordpress/);
  expect(output).not.toContain('apache');
});

test('a failed set-up deletes nothing that the second server had', async () => {
  await script(
    bravo,
    `mkdir -p /etc/wordpress /var/lib/redis; echo own | tee /etc/wordpress/htaccess.own >/var/lib/redis/own
    echo 'DPkg::Pre-Invoke { "! test -e /usr/bin/redis-server"; };' >/etc/apt/apt.conf.d/broken`,
  );
  expect(await page.type('alpha', create, 112)).toContain('except for the accounts and packages');
  await visitor.expectAll();
  expect(
    await script(
      bravo,
      'cat /var/lib/redis/own; tar -xOPf /var/backups/before-holdfast-*.tar /etc/wordpress',
    ),
  ).toBe('own\nown\n');
  await script(bravo, 'rm /etc/apt/apt.conf.d/broken; dpkg --purge php-redis php8.2-redis');
  await page.type('alpha', 'holdfast cluster destroy blog --nodes alpha,gamma --yes');
}, 600_000);

test.each([
  'cluster blog: 3 nodes',
  'bravo: installed .* of alpha',
  'created cluster',
  'joined',
  'took over',
  'copied the files of php',
])(
  'the site keeps its processes if the command is killed after "%s"',
  async (step) => {
    const killed = `setsid ${create} >said 2>&1 & until grep -q '${step}' said; do kill -0 $! || { cat said; exit 1; }; sleep 0.05; done; sleep 0.1; kill -KILL $!`;
    await page.type('alpha', `: >said; ${killed}`);
    await visitor.expectAll();
    expect(await mainProcesses(alpha)).toBe(processes);
  },
  600_000,
);

test('the same command completes the cluster, without a restart', async () => {
  expect(await page.type('alpha', create)).toContain('cluster blog is ready');
  expect(await mainProcesses(alpha)).toBe(processes);
  visitor.address = blogAddress;
  await visitor.expectAll();
  expect(await script(bravo, 'ls /etc/nginx/sites-enabled /etc/wordpress; php -m')).toMatch(
    /blog\n.*config-default.php.*mysqli.*redis/s,
  );
  expect(
    (await bravo.exec(['systemctl', 'is-active', ...wordpressUnits.split(' ')])).stdout,
  ).not.toMatch(/^active/m);
  expect(await page.type('alpha', create)).toMatch(/^unchanged$/m);
}, 600_000);

test('the task runs on the node of the site', async () => {
  await holdfast(bravo, 'task', 'run', 'wp-cron', '--wait=1min');
  expect(await visitor.get('/wp-content/uploads/cron')).toMatch(/Z\n$/);
});

async function calm(): Promise<void> {
  await vi.waitFor(async () => expect(await visitor.isServed()).toBe(true), eventually);
  await holdfast(alpha, 'resource', 'cleanup', 'site', '--wait=2min');
  await vi.waitFor(
    async () => expect(await holdfast(alpha, 'status')).not.toMatch(/does not answer/),
    eventually,
  );
}

test.each([
  ['php8.2-fpm', 'php', 'mariadb redis-server'],
  ['redis-server', 'redis', 'mariadb'],
  ['mariadb', 'db', ''],
])(
  '%s is restarted if it hangs',
  async (unit, member, spared) => {
    // The cluster measures a restart only when it has made one.
    if (member === 'php') await holdfast(alpha, 'resource', 'restart', 'site', '--wait=2min');
    await calm();
    const before = spared && (await mainProcesses(alpha, spared));
    await script(alpha, `systemctl kill -s STOP ${unit}`);
    const fromMs = performance.now();
    await vi.waitFor(async () => expect(await visitor.isServed(0.5)).toBe(true), {
      ...eventually,
      interval: 50,
    });
    console.log(`${unit} hangs: answers after ${Math.round(performance.now() - fromMs)} ms`);
    expect(await holdfast(alpha, 'events')).toContain(`because ${member} hangs`);
    expect(spared && (await mainProcesses(alpha, spared))).toBe(before);
  },
  300_000,
);

const overloads = {
  'MariaDB pauses for 3 s':
    'systemctl kill -s STOP mariadb; sleep 3; systemctl kill -s CONT mariadb',
  'Redis pauses for 3 s':
    'systemctl kill -s STOP redis-server; sleep 3; systemctl kill -s CONT redis-server',
  'PHP-FPM pauses for 3 s':
    'systemctl kill -s STOP php8.2-fpm; sleep 3; systemctl kill -s CONT php8.2-fpm || true',
  'MariaDB has a table locked for a minute':
    "mariadb blog -e 'lock tables wp_options write; do sleep(60)'",
  'Redis computes for a minute': `redis-cli eval "local t = redis.call('time')[1] + 60; while redis.call('time')[1] + 0 < t do end" 0`,
  'PHP-FPM is saturated for a minute': `echo '<?php sleep(20);' >/usr/share/wordpress/slow.php
    for n in $(seq 12); do timeout 60 sh -c 'while :; do curl -s localhost/slow.php >/dev/null || sleep 0.1; done' & done; wait`,
};

test.each(Object.entries(overloads))(
  'the databases keep their processes if %s',
  async (_, fault) => {
    await calm();
    const before = await mainProcesses(alpha, 'mariadb redis-server');
    await script(alpha, fault);
    await vi.waitFor(async () => expect(await visitor.isServed()).toBe(true), eventually);
    expect(await mainProcesses(alpha, 'mariadb redis-server')).toBe(before);
  },
  400_000,
);

test('status names a standby that has the floating address too, and its advice works', async () => {
  await calm();
  await script(bravo, `ip address add ${blogAddress}/24 dev net0`);
  const text = await page.until(
    'alpha',
    'holdfast status || true',
    'ip on bravo: this node has 192.0.2.130 too',
  );
  await page.type('bravo', /ip address del .*/.exec(text)?.[0] ?? expect.fail(text));
  await vi.waitFor(
    async () => expect(await holdfast(alpha, 'status')).not.toContain('this node has'),
    eventually,
  );
});

test('a start that systemd skips names the condition', async () => {
  for (const host of [alpha, bravo]) {
    await host.writeFile(
      '/etc/systemd/system/press.service',
      '[Unit]\nConditionPathExists=/srv/ink\n[Service]\nExecStart=sleep infinity\n',
    );
    await script(host, 'systemctl daemon-reload');
  }
  const output = await page.type(
    'alpha',
    'holdfast resource create press systemd:press --wait',
    113,
  );
  expect(output).toContain('because ConditionPathExists=/srv/ink is not met');
});
