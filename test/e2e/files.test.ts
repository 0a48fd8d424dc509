/** Comparison, test and push of files, with a real nginx. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, holdfast, TestCluster } from './cluster.ts';
import {
  attempt,
  fileProblems,
  installSite,
  siteConfig,
  sitePath,
  siteText,
  untilReady,
  versionOn,
} from './files-cluster.ts';

const soon = { timeout: 60_000, interval: 250 };
const key = '/etc/shop/site.key';
/** A host with /run/slow stays in its test, with the new files in place. */
const testLine =
  'if [ -e /run/slow -a -e /etc/shop/more ]; then touch /run/testing; sleep 15; fi; nginx -t';
const config = siteConfig(
  `paths: [/etc/nginx, /etc/shop], exclude: [local.conf], every: 2s, timeout: 20s, test: "${testLine}"`,
);

let cluster: TestCluster;
const sh = (host: Host, line: string): Promise<string> => host.execOrThrow(['sh', '-ec', line]);
const problems = (): Promise<readonly string[] | undefined> => fileProblems(cluster);
const versions = (): Promise<readonly string[]> => Promise.all(cluster.running.map(versionOn));
const listing = (host: Host): Promise<string> =>
  sh(
    host,
    `find /etc/nginx /etc/shop /etc/.holdfast* ! -name local.conf -printf '%p %y %m %u:%g %l\\n' -type f -exec md5sum {} \\; 2>/dev/null | sort`,
  );

async function prepare(host: Host): Promise<void> {
  await installSite(host);
  await sh(
    host,
    `mkdir /etc/shop; hostname > /etc/shop/local.conf; useradd -r -u ${900 + Number(host.address().split('.')[3])} shop`,
  );
}

async function roles(): Promise<readonly [active: Host, Host, Host]> {
  await cluster.untilCalm();
  await untilReady(cluster);
  const active = await cluster.activeHost('ip');
  const [one = active, other = one] = cluster.running.filter((host) => host !== active);
  return [active, one, other];
}

async function pushed(host: Host, ...flags: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await attempt(host, 'files', 'push', 'web', ...flags);
  return `${exitCode}\n${stdout}${stderr}`;
}

describe('three nodes', { timeout: 240_000 }, () => {
  beforeAll(async () => {
    cluster = await TestCluster.up({ name: 'files-three', config, prepare });
  }, 240_000);
  afterAll(() => cluster?.down());

  test('a push reaches the standbys first, with owners, modes and links, and no request fails', async () => {
    const [active, one, other] = await roles();
    await active.writeFile(sitePath, siteText('second'));
    await sh(
      active,
      `cd /etc/shop; openssl genpkey -algorithm ed25519 -out ${key}; chown shop: ${key}; chmod 640 ${key}
      ln -s site.key current.key; head -c 2500000 /dev/urandom > large; rm /etc/nginx/koi-win`,
    );
    const observer = await cluster.lab.observe({ address: floatingIp });
    await observer.waitForAnswer({ from: active.name });
    const output = await pushed(active);
    const { failures, answers } = await observer.stop();
    expect(output).toMatch(
      new RegExp(
        `^0\n.*its test passes\n(\\w+: 5 changes, reloaded\n){2}${active.name}: no change, reloaded\n$`,
      ),
    );
    expect([failures, Object.keys(answers)]).toEqual([{}, [active.name]]);
    expect(await versions()).toEqual(['second', 'second', 'second']);
    for (const host of [one, other]) expect(await listing(host)).toBe(await listing(active));
    expect(await one.readFile('/etc/shop/local.conf')).toBe(`${one.name}\n`);
    await expect.poll(problems, soon).toEqual([]);
  });

  test('a broken file reaches no other node; one that does harm is taken back, and never reaches the clients', async () => {
    const [active, one, other] = await roles();
    const before = await listing(one);
    await active.writeFile(sitePath, 'server { lisen 80; }\n');
    expect(await pushed(active)).toMatch(/^107\n.*nothing was copied: .*unknown directive "lisen"/);
    await active.writeFile(sitePath, siteText('deaf', 8080));
    expect(await pushed(active)).toMatch(
      /^113\n.*after its reload web (?:does not answer|has failed).*has its former files again/s,
    );
    for (const host of [one, other]) expect(await listing(host)).toBe(before);
    await expect.poll(versions, soon).toEqual(['second', 'second', 'second']);
    await active.writeFile(sitePath, siteText('second'));
    await expect.poll(problems, soon).toEqual([]);
  });

  test('a standby that fails its test is named and avoided, and nothing shows a private key', async () => {
    const [active, one, other] = await roles();
    const [, secret = ''] = (await one.readFile(key)).split('\n');
    // nginx quotes the line that it does not understand.
    await one.writeFile('/etc/nginx/conf.d/key.conf', `${secret};\n`);
    await follow(other, {
      code: 'files-test-fails',
      proposes: 'holdfast files diff web',
      exitCode: 1,
      shows: /its test fails/,
    });
    const named = new RegExp(
      `web is not ready on ${one.name}: its test fails: .*unknown directive "\\*\\*\\*"`,
    );
    const said = async (...argv: readonly string[]): Promise<string> =>
      (await attempt(other, ...argv)).stdout.replace(/\s+/g, ' ');
    for (const command of [['status'], ['doctor'], ['why', 'site']])
      expect(await said(...command)).toMatch(named);
    const forecast = await said('simulate', `--fail=${active.name}`);
    expect(forecast).toMatch(named);
    expect(forecast).toContain(`${active.name} → ${other.name}`);
    await holdfast(one, ['report', '--out=/tmp/report.tar.gz']);
    await sh(one, 'mkdir /tmp/report; tar -xzf /tmp/report.tar.gz -C /tmp/report');
    const places =
      '/tmp/report /var/lib/holdfast/log /var/lib/holdfast/audit /var/lib/holdfast/decisions';
    const found = (host: Host, text: string): Promise<string> =>
      sh(host, `grep -rlsF -e '${text}' ${places} || true`);
    expect(await found(one, 'unknown directive')).toContain('/tmp/report');
    for (const host of cluster.hosts) expect(await found(host, secret)).toBe('');
    expect(`${await said('audit')}${await said('events')}${one.unitLog('holdfast')}`).not.toContain(
      secret,
    );
  });

  test('a push refuses to replace that edit, and with --overwrite the standby keeps a copy', async () => {
    const active = await cluster.activeHost('ip');
    expect(await pushed(active)).toMatch(
      /^107\n.*has changes that \w+ lacks, in \/etc\/nginx\/conf.d\/key.conf/,
    );
    const output = await pushed(active, '--overwrite');
    const [, node = '', saved] =
      /(\w+): 1 change, reloaded; its own changes are saved in (\S+)/.exec(output) ??
      expect.fail(output);
    expect(await cluster.host(node).readFile(`${saved}/etc/nginx/conf.d/key.conf`)).toMatch(/;\n$/);
    await expect.poll(problems, soon).toEqual([]);
  });

  test('a node that was off catches up before it counts as ready', async () => {
    const [active, one] = await roles();
    await one.powerOff();
    await cluster.untilCalm();
    await active.writeFile(sitePath, siteText('third'));
    expect(await pushed(active)).toMatch(new RegExp(`^0\n.*${one.name}: away; it catches up`, 's'));
    await one.powerOn();
    await untilReady(cluster);
    expect(await listing(one)).toBe(await listing(active));
    await expect.poll(versions, soon).toEqual(['third', 'third', 'third']);
  });

  test('after a power cut in the middle of a push, the service starts with all former files', async () => {
    const [active, one] = await roles();
    const before = await listing(one);
    await one.writeFile('/run/slow', '');
    await active.writeFile(sitePath, siteText('fourth'));
    await active.writeFile('/etc/shop/more', '');
    const output = pushed(active);
    await expect.poll(() => sh(one, 'ls /run'), soon).toContain('testing');
    await one.powerOff();
    expect(await output).toMatch(/^0\n/);
    // It cannot catch up, so what it has recovered remains visible.
    await holdfast(active, ['resource', 'set', 'web', 'managed=false']);
    await one.powerOn();
    await expect
      .poll(problems, soon)
      .toEqual([
        `web is not ready on ${one.name}: it lacks the files that ${active.name} has pushed: web is not managed`,
      ]);
    expect(await listing(one)).toBe(before);
    await holdfast(active, ['resource', 'set', 'web', 'managed=']);
    await expect.poll(versions, soon).toEqual(['fourth', 'fourth', 'fourth']);
  });

  test('a node with a full disk keeps all its files, and catches up when it has room', async () => {
    const [active, one, other] = await roles();
    await sh(
      one,
      'cp -a /etc/shop /tmp/shop; mount -t tmpfs -o size=3m,mode=755 tmpfs /etc/shop; cp -a /tmp/shop/. /etc/shop',
    );
    const before = await listing(one);
    await active.writeFile(sitePath, siteText('fifth'));
    await sh(active, 'head -c 1000000 /dev/urandom > /etc/shop/zz');
    expect(await pushed(active)).toMatch(
      new RegExp(`^112\n.*${one.name}: a disk is full there`, 's'),
    );
    await expect.poll(() => listing(one), soon).toBe(before);
    expect(await Promise.all([active, one, other].map(versionOn))).toEqual([
      'fifth',
      'fourth',
      'fifth',
    ]);
    await follow(other, {
      code: 'files-differ',
      proposes: 'holdfast files diff web',
      exitCode: 1,
      shows: /\+ .*"fifth"/,
    });
    await sh(one, 'mount -o remount,size=8m /etc/shop');
    await expect.poll(versions, soon).toEqual(['fifth', 'fifth', 'fifth']);
  });

  test('of two simultaneous pushes, every node has one whole', async () => {
    const [active, one, other] = await roles();
    for (const host of [one, other]) {
      await host.writeFile(sitePath, siteText(host.name));
      await host.writeFile(`/etc/shop/${host.name}`, '');
    }
    const outputs = await Promise.all([one, other].map((host) => pushed(host, '--overwrite')));
    expect(outputs.map((output) => output.split('\n')[0]).toSorted(), outputs.join()).toEqual([
      '0',
      '75',
    ]);
    const winner = outputs[0]?.startsWith('0') ? one : other;
    expect(await versions()).toEqual([winner.name, winner.name, winner.name]);
    for (const host of [one, other]) expect(await listing(host)).toBe(await listing(active));
    expect(await sh(active, `ls /etc/shop | grep -x -e ${one.name} -e ${other.name}`)).toBe(
      `${winner.name}\n`,
    );
  });

  test('a certificate that expires soon is named, and a witness gets no files', async () => {
    const [active, one, other] = await roles();
    await holdfast(active, ['node', 'set', other.name, 'role=witness', '--wait']);
    const issue = (shift: string): Promise<string> =>
      sh(
        active,
        `faketime '${shift}' openssl req -x509 -key ${key} -subj /CN=shop -days 90 -out /etc/shop/site.pem`,
      );
    await issue('85 days ago');
    await expect
      .poll(problems, soon)
      .toContainEqual(expect.stringContaining('/etc/shop/site.pem expires at'));
    expect(await pushed(active)).toMatch(/^0\n/);
    await expect.poll(problems, soon).toEqual([expect.stringContaining('site.pem expires')]);
    expect(await listing(other)).not.toContain('site.pem');
    await follow(active, {
      code: 'certificate-expires',
      proposes: 'after its renewal on one node, there: holdfast files push web',
      first: () => issue('now'),
    });
    expect(await listing(one)).toBe(await listing(active));
  });
});

describe('a pair', { timeout: 240_000 }, () => {
  beforeAll(async () => {
    cluster = await TestCluster.up({ name: 'files-pair', hosts: 2, config, prepare });
  }, 240_000);
  afterAll(() => cluster?.down());

  test('takes over with other files, also without a quorum, and they do not become the right ones', async () => {
    const voter = await cluster.leader();
    await holdfast(voter, ['resource', 'move', 'site', voter.name, '--wait']);
    const [active, standby] = await roles();
    await active.writeFile(sitePath, siteText('second'));
    const differs = `its files differ from those of ${active.name}`;
    await expect.poll(problems, soon).toEqual([`web is not ready on ${standby.name}: ${differs}`]);
    const observer = await cluster.lab.observe({ address: floatingIp });
    await active.powerOff();
    await observer.waitForAnswer({ from: standby.name, timeoutMs: 60_000 });
    await observer.stop();
    expect(await pushed(standby)).toMatch(/^(?:106|114)\n/);
    expect((await attempt(standby, 'files', 'diff', 'web')).stdout).toContain(
      `${standby.name}: the others`,
    );
    await active.powerOn();
    await cluster.untilCalm();
    await expect
      .poll(problems, soon)
      .toEqual([expect.stringMatching(`on ${standby.name}.* ${differs}`)]);
    expect(await pushed(standby)).toMatch(/^107\n/);
    const { stdout } = await attempt(standby, 'files', 'diff', 'web');
    expect(stdout).toContain(`holdfast files push web --from ${active.name}\n`);
    expect(await pushed(standby, '--from', active.name)).toMatch(/^0\n/);
    expect(await versions()).toEqual(['second', 'second']);
  });
});

describe('a replaced node', { timeout: 240_000 }, () => {
  afterAll(() => cluster?.down());

  test('has the secrets, and the push of its predecessor, before it gets the address', async () => {
    const preferring = `${config}rules:\n  - prefer: { resource: ip, node: beta, score: 10000 }\n`;
    cluster = await TestCluster.up({ name: 'files-new', hosts: 2, config: preferring, prepare });
    const alpha = cluster.host('alpha');
    const beta = cluster.host('beta');
    await roles();
    await holdfast(alpha, ['secret', 'set', 'token'], { input: 'sesame' });
    await beta.writeFile(sitePath, siteText('second'));
    expect(await pushed(beta)).toMatch(/^0\n/);
    beta.enableUnits([]);
    await beta.powerOff();
    await cluster.until('beta is down', ({ facts }) =>
      facts.members.some(({ presence }) => presence === 'down'),
    );
    await cluster.configure(config);
    await holdfast(alpha, ['node', 'remove', 'beta', '--yes']);
    await cluster.configure(preferring);
    await beta.powerOn();
    await sh(beta, 'rm -r /etc/holdfast /var/lib/holdfast');
    await beta.writeFile(sitePath, siteText('its own'));
    await cluster.join(beta, alpha);
    const atArrival = `until ip address | grep -q ' ${floatingIp}/'; do sleep 0.02; done
      cat /etc/holdfast/secrets/token; curl -s http://127.0.0.1/version`;
    expect(await sh(beta, atArrival)).toBe('sesamesecond');
  });
});

describe('a node that has missed a push', { timeout: 240_000 }, () => {
  afterAll(() => cluster?.down());

  test('does not serve its old files until the user allows that', async () => {
    const cold = config.replace(', warm-standby: true', '');
    const rules = 'rules:\n  - never: { resource: site, node: gamma }\n';
    cluster = await TestCluster.up({ name: 'files-old', config: cold + rules, prepare });
    await untilReady(cluster, [cluster.host('alpha'), cluster.host('beta')]);
    await cluster.untilCalm();
    const active = await cluster.activeHost('web');
    const standby = cluster.host(active.name === 'alpha' ? 'beta' : 'alpha');
    await standby.powerOff();
    await cluster.untilCalm();
    await active.writeFile(sitePath, siteText('second'));
    expect(await pushed(active)).toMatch(/^0\n/);
    await active.powerOff();
    await standby.powerOn();
    await follow(standby, {
      code: 'resource-not-running',
      proposes: 'holdfast resource set web files.allow-outdated=true',
      first: async () => expect(await versionOn(standby)).toBe(''),
    });
    await expect.poll(() => versionOn(standby), soon).toBe('first');
  });
});

describe('a cold standby', { timeout: 240_000 }, () => {
  beforeAll(async () => {
    const cold = config.replace(', warm-standby: true', '');
    cluster = await TestCluster.up({ name: 'files-cold', hosts: 2, config: cold, prepare });
  }, 240_000);
  afterAll(() => cluster?.down());

  test('a restart waits while the test fails, and the server keeps running', async () => {
    const [active] = await roles();
    await active.writeFile(sitePath, 'server { lisen 80; }\n');
    const { exitCode, stderr } = await attempt(active, 'resource', 'restart', 'web', '--wait');
    expect(`${exitCode} ${stderr}`).toMatch(/^113 .*its test fails: .*"lisen"/s);
    expect(await versionOn(active)).toBe('first');
    await installSite(active);
    await cluster.until('the restart is done', ({ facts }) => facts.updates === undefined);
  });

  test('keeps its files and takes over if a push harms the server', async () => {
    const [active, standby] = await roles();
    const before = await listing(standby);
    await active.writeFile(sitePath, siteText('deaf', 8080));
    expect(await pushed(active)).toMatch(/^113\n.*after its reload web/s);
    expect(await listing(standby)).toBe(before);
    await holdfast(standby, ['resource', 'move', 'site', standby.name]);
    await expect.poll(() => versionOn(standby), soon).toBe('first');
  });
});
