import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  importKeepalived,
  type KeepalivedFile,
} from '../../../src/import/keepalived/import-keepalived.ts';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { configOf } from './samples.ts';

interface Pair extends Pick<KeepalivedFile, 'services'> {
  /** The text of /etc/keepalived/check.sh. */
  readonly file?: string;
  /** The text of /etc/keepalived/notify.sh. */
  readonly notify?: string;
  /** The text of /opt/nginx.sh. */
  readonly other?: string;
  readonly weight?: string;
  /** Further settings of the instance, and further blocks. */
  readonly settings?: string;
  readonly blocks?: string;
}

interface Outcome {
  readonly server: string | undefined;
  readonly health: unknown;
  /** The script still decides where the address is. */
  readonly isKept: boolean;
  readonly text: string;
}

/** Imports a pair with the priorities 110 and 100 that tracks one script. */
function imported(script: string, pair: Pair = {}): Outcome {
  const { file, notify, weight = '', settings = '', blocks = '', services } = pair;
  const given = Object.entries({ 'check.sh': file, 'notify.sh': notify });
  const scripts = new Map<string, string>(
    given.flatMap(([name, text]) => (text ? [[`/etc/keepalived/${name}`, text] as const] : [])),
  );
  if (pair.other !== undefined) scripts.set('/opt/nginx.sh', pair.other);
  const files = Object.entries({ alpha: 110, bravo: 100 }).map(([node, priority]) => {
    const text = `vrrp_script chk {\n script "${script}"\n interval 2\n ${weight}\n}\n${blocks}
vrrp_instance VI {\n interface eth0\n priority ${priority}\n ${settings}
 virtual_ipaddress {\n 192.0.2.10/24\n }\n track_script {\n chk\n }\n}\n`;
    return { node, path: `/nowhere/${node}.conf`, bytes: Buffer.from(text), scripts, services };
  });
  const result = importKeepalived(files);
  expect(configRemarks(result.text, configOf(result))).toEqual([]);
  const { resources, groups, rules } = parse(result.text);
  const all: readonly { agent: string; health?: unknown }[] = Object.values(resources);
  const server = all.find(({ agent }) => agent.startsWith('systemd:'))?.agent;
  expect(groups?.VI?.['warm-standby'] === true).toBe(server !== undefined);
  const health = all.find((it) => it.health !== undefined)?.health;
  return { server, health, isKept: JSON.stringify(rules).includes('chk '), text: result.text };
}

const check = '/etc/keepalived/check.sh';

describe('a test of a well-known server becomes that server as a warm standby', () => {
  test.each([
    ['/usr/bin/killall -0 haproxy', 'haproxy', '/usr/bin/killall -0 haproxy'],
    ['pkill -0 nginx', 'nginx', 'pkill -0 nginx'],
    ['pidof varnishd', 'varnish', 'pidof varnishd'],
    ['pgrep -x named >/dev/null 2>&1', 'named', 'pgrep -x named'],
    ['pgrep -f /usr/sbin/nginx', 'nginx', 'exec pgrep -f /usr/sbin/nginx'],
    ["/bin/sh -c 'ps aux | grep [n]ginx'", 'nginx', 'ps aux | grep [n]ginx'],
    ['systemctl is-active --quiet dnsmasq.service', 'dnsmasq', undefined],
    ['/etc/init.d/apache2 status', 'apache2', undefined],
    ['pidof nginx && curl -sf http://127.0.0.1/', 'nginx', 'http'],
  ])('%s', (script, unit, line) => {
    const health = line && expect.objectContaining({ check: line, every: '2s' });
    expect(imported(script)).toMatchObject({ server: `systemd:${unit}`, health, isKept: false });
  });

  test.each([
    "#!/bin/bash\r\nif pidof nginx > /dev/null; then\r\n  exit 0 # it's there\r\nelse\r\n  exit 1\r\nfi\r\n",
    `#!/bin/sh
N=\`ps -C nginx --no-header | wc -l\`
if [ $N -eq 0 ]; then
  systemctl start nginx; sleep 2
  [ "$(ps -ef | grep nginx | grep -v grep | wc -l)" = 0 ] && killall keepalived
fi`,
    'NAME="nginx"\nfail() {\n logger "$NAME: $*"\n exit 1\n}\nkillall -0 $NAME || fail "is dead"',
  ])('in a file: %j', (file) => {
    expect(imported(check, { file })).toMatchObject({ server: 'systemd:nginx', isKept: false });
  });

  test('the unit behind a port is taken from the services of the nodes', () => {
    const services = [{ unit: 'caddy', ports: [80, 443] }];
    expect(imported('curl -f http://localhost/', { services })).toMatchObject({
      server: 'systemd:caddy',
      health: { check: 'http', host: 'localhost' },
    });
  });

  test('the rule of another check names only the address, so that it stops no server', () => {
    const settings = 'track_interface {\n eth1\n }';
    expect(imported('pidof nginx', { settings }).text).toContain('never: { resource: VI-ip, ');
  });

  test('a notify script that only reports still learns of a FAULT', () => {
    const pair = { settings: 'notify /etc/keepalived/notify.sh', notify: 'echo $3 | mail root' };
    const { server, isKept, text } = imported('pidof nginx', pair);
    expect([server, isKept]).toEqual(['systemd:nginx', false]);
    expect(text).toContain('checks: chk');
  });
});

describe('a question to an unknown server stays, and the address gets it as `health`', () => {
  test.each([
    ['curl -sf -o /dev/null --max-time 1 http://127.0.0.1/', { check: 'http', timeout: '1s' }],
    ['curl -s 127.0.0.1:8404/up', { check: 'http://127.0.0.1:8404/up', status: '200-599' }],
    ['curl -fsk https://localhost/ping | grep -q pong', { text: 'pong', verify: false }],
    ["curl -f -m3 'http://[::1]:8080/'", { check: 'http://[::1]:8080/', timeout: '2s' }],
    ['nc -zw1 localhost 53', { check: 53, 'connect-only': true }],
    ['</dev/tcp/127.0.0.1/25', { check: '127.0.0.1:25', 'connect-only': true }],
  ])('%s', (script, health) => {
    expect(imported(script)).toMatchObject({ server: undefined, health, isKept: true });
  });

  test('a file that asks the floating address too, with its port as an argument', () => {
    const file = `#!/bin/sh
VIP=192.0.2.10
die() { echo "$*" 1>&2; exit 1; }
curl -sfk -m 2 https://localhost:$1/healthz -o /dev/null || die "no answer"
if ip addr | grep -q \${VIP}; then
  curl -sfk -m 2 \\
    https://\${VIP}:$1/healthz -o /dev/null || die "no answer"
fi`;
    expect(imported(`${check} 6443`, { file }).health).toEqual({
      check: 'https://192.0.2.10:6443/healthz',
      every: '2s',
      timeout: '2s',
      fall: 3,
      verify: false,
    });
  });

  test('a file that compares the status', () => {
    const file = `code=$(curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1/)\n[ "$code" = 401 ]`;
    expect(imported(check, { file }).health).toMatchObject({ status: 401 });
  });
});

describe('the script stays as it is', () => {
  const other =
    'vrrp_instance V2 {\n virtual_ipaddress {\n 192.0.2.11\n }\n track_script {\n chk\n }\n}';
  test.each<[string, string, Pair]>([
    ['for a database', 'killall -0 mysqld', {}],
    ['for a service of the host', 'systemctl is-active docker', {}],
    ['for two servers', 'pidof nginx && pidof haproxy', {}],
    ['for another host', 'curl -f http://192.0.2.1/', {}],
    ['for an option that changes the question', 'curl -f -H Host:a http://localhost/', {}],
    ['for wget, which follows redirects', 'wget -q -O - http://localhost/', {}],
    ['for a certificate that is verified', 'curl -f https://localhost/', {}],
    ['for a test that finds its own script', '/opt/nginx.sh', { other: 'pgrep nginx' }],
    ['for a test in the background', check, { file: '#!/bin/sh\npidof nginx &>/dev/null' }],
    ['for a test whose result is lost', check, { file: 'pidof nginx\nexit 0' }],
    [
      'for a restart that never fails',
      check,
      { file: 'if ! pidof nginx; then service nginx start; fi; exit 0' },
    ],
    ['for the opposite test', '! pidof nginx', {}],
    ['for a reversed weight', 'pidof nginx', { weight: 'weight 20 reverse' }],
    ['for a weight that moves nothing', 'pidof nginx', { weight: 'weight -5' }],
    ['for a unit that the nodes lack', 'pidof nginx', { services: [{ unit: 'ssh', ports: [] }] }],
    ['for a file that is missing', check, {}],
    ['for a file in another language', check, { file: '#!/usr/bin/python3\npidof nginx' }],
    ['for a further condition', check, { file: '[ -f /etc/down ] && exit 1\npidof nginx' }],
    ['for a server without a unit', check, { file: 'pidof nginx || /usr/local/nginx/sbin/nginx' }],
    ['for two instances', 'pidof nginx', { blocks: other }],
    ['with routes', 'pidof nginx', { settings: 'virtual_routes {\n 10.0.0.0/8 dev eth0\n }' }],
    ['with an unknown notify script', 'pidof nginx', { settings: 'notify /opt/gone.sh' }],
    [
      'with a notify script that controls the server',
      'pidof nginx',
      { settings: 'notify /etc/keepalived/notify.sh', notify: 'nginx -s stop' },
    ],
  ])('%s', (_, script, pair) => {
    expect(imported(script, pair)).toMatchObject({
      server: undefined,
      health: undefined,
      isKept: true,
    });
  });

  test('with a warning if it ends keepalived to cause a failover', () => {
    const { text } = imported(check, { file: 'pidof mysqld || systemctl stop keepalived' });
    expect(text).toContain('ends keepalived, which no longer moves the address');
  });
});

test('a line with signs of the shell gets a note, because keepalived has run it without one', () => {
  expect(imported('test -e /a || test -e /b').text).toContain('here a shell reads them');
  expect(imported("sh -c 'test -e /a || test -e /b'").text).not.toContain('here a shell');
});

test('files that were read on the nodes are included without a look at this disk', () => {
  const instance = (id: string): string =>
    `vrrp_instance VI {\n@${id} priority 150\nadvert_int 1\nvirtual_ipaddress {\n192.0.2.1\n}\n}`;
  const files = ['alpha', 'bravo'].map((node) => ({
    node,
    configId: `${node}.example`,
    path: '/etc/keepalived/keepalived.conf',
    bytes: Buffer.from(`# ${node}\ninclude /etc/*.conf\n`),
    included: new Map([['/etc/vrrp.conf', Buffer.from(instance('bravo.example'))]]),
  }));
  const result = importKeepalived(files);
  expect(configOf(result).rules).toMatchObject([{ node: 'bravo', score: 500 }]);
  expect(result.text).toContain('alpha:../vrrp.conf');
});
