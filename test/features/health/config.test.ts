import { describe, expect, test } from 'vitest';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { healthChecks, questionOf, targetText } from '../../../src/model/health/health-checks.ts';
import { withPublicTexts } from '../../../src/model/security/private-values.ts';

const ip = 'ip: { agent: address, with: { ip: 192.0.2.10/24 } }';

function site(health: string): string {
  return `cluster: shop
resources:
  ${ip}
  web:
    agent: systemd:nginx
    health: ${health}
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;
}

function valid(text: string): ClusterConfig {
  const read = readConfig(text);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  return read.config;
}

function problems(text: string): readonly string[] {
  const read = readConfig(text);
  if (read.kind === 'valid') return [];
  return read.problems.map(
    ({ line, path, message, hint }) => `${line} ${path}: ${message}${hint ? ` (${hint})` : ''}`,
  );
}

/** Each check in one line. */
function resolved(text: string): readonly string[] {
  return healthChecks(valid(text)).map((check) => {
    const { subject, server, runs, floating, ownAddress, isRemote } = check;
    const target = targetText(check, floating?.address ?? ownAddress);
    return `${subject}: ${server} ${runs} ${target} ${isRemote ? 'by all' : 'by its node'}`;
  });
}

describe('the forms of health', () => {
  test.each([
    ['80', '192.0.2.10:80 by all'],
    ['":80"', '192.0.2.10:80 by all'],
    ['80/tcp', '192.0.2.10:80 by all'],
    ['tcp://:5432', '192.0.2.10:5432 by all'],
    ['0.0.0.0:80', '192.0.2.10:80 by all'],
    ['http', 'http://192.0.2.10/ by all'],
    ['/', 'http://192.0.2.10/ by all'],
    ['/healthz', 'http://192.0.2.10/healthz by all'],
    ['/grüße', 'http://192.0.2.10/gr%C3%BC%C3%9Fe by all'],
    [':8080/healthz', 'http://192.0.2.10:8080/healthz by all'],
    ['http://:80/', 'http://192.0.2.10/ by all'],
    ['HTTP://192.0.2.10', 'http://192.0.2.10/ by all'],
    ['https://me:pw@shop.example/a?token=1', 'https://192.0.2.10/a by all'],
    ['dns://example.org', 'dns://192.0.2.10:53/example.org by all'],
    ['dns://:5353/example.org?type=MX', 'dns://192.0.2.10:5353/example.org by all'],
    ['http://localhost:8080/', 'http://127.0.0.1:8080/ by its node'],
    ['"[::1]:80"', '[::1]:80 by its node'],
    ['unix:/run/web.sock', 'unix:/run/web.sock by its node'],
    ['/usr/local/bin/check', 'its health command by its node'],
    ['pg_isready -q', 'its health command by its node'],
    ['{ check: /healthz, every: 2s, status: 204, text: 1.10 }', 'http://192.0.2.10/healthz by all'],
  ])('%s asks %s, and is written back as it is read', (health, target) => {
    expect(resolved(site(health))).toEqual([`web: web warm ${target}`]);
    const config = valid(site(health));
    expect(valid(writeConfig(config))).toEqual(config);
  });

  test('the short form is written short', () => {
    expect(writeConfig(valid(site('{ check: 80 }')))).toMatch(/health: 80\b/);
  });

  test('a name is for the header and the certificate, and the floating address is asked', () => {
    const [check] = healthChecks(valid(site('https://shop.example:8443/')));
    expect(check && questionOf(check, '192.0.2.10')).toMatchObject({
      to: { host: '192.0.2.10', port: 8443 },
      headers: { host: 'shop.example:8443' },
      tls: { name: 'shop.example', trusts: 'system' },
    });
  });

  test.each([
    ['true', 'health: does not say what to ask'],
    ['0', 'health: needs a port from 1 to 65535'],
    ['80000', 'health: needs a port from 1 to 65535'],
    ['80, 443', 'health: is not one port'],
    ['[80, 443]', 'health: must be one text or number, not a list'],
    ['192.0.2.10', 'health: is not one port'],
    ['53/udp', 'health: cannot ask by udp'],
    ['htp://:80/', 'health: cannot ask by htp'],
    ['http:/healthz', 'health: is neither a port nor a URL'],
    ['8o', 'health: is neither a port nor a URL'],
    ['８０', 'health: is neither a port nor a URL'],
    ['localhost', 'health: has no scheme'],
    ['GET /healthz', 'health: is neither a port nor a URL'],
    ['shop.example/healthz', 'health: has no scheme'],
    ['http://192.0.2.300/', 'health: has no valid host and port'],
    ['http://:80/a b', 'health: has a blank'],
    ['dns://example.org?type=X', 'health: has an unknown type'],
    ['image', 'health: the check of an image is a parameter of its container'],
    ['http://me:secret://pw@:80/', 'health: cannot contain a secret'],
    ['echo "a', 'health: has a quote without end'],
    ['{ every: 1s }', 'health.check: is missing'],
    ['{ check: 80, evry: 1s }', "health.evry: unknown key 'evry' (did you mean"],
    ['{ check: 80, every: 10ms }', 'health.every: 10ms is too short'],
    ['{ check: 80, status: 200 }', 'health.status: needs an HTTP check'],
    ['{ check: http, ca: /etc/ca.pem }', 'health.ca: needs an https:// check'],
    ['{ check: http, status: ok }', 'health.status: is not an HTTP status'],
    ['{ check: http, host: "a b" }', 'health.host: is not a host name'],
    ['{ check: https, ca: ca.pem }', 'health.ca: is not an absolute path'],
  ])('%s is refused with its line', (health, message) => {
    expect(problems(site(health))).toEqual([expect.stringContaining(`6 resources.web.${message}`)]);
  });

  test('defaults cannot have it', () => {
    expect(problems('cluster: shop\ndefaults: { resources: { health: 80 } }')).toEqual([
      expect.stringContaining('defaults.resources.health: cannot be set here'),
    ]);
  });

  test.each(['http://me:hunter2@:80/', '/healthz?token=hunter2', 'mysqladmin -phunter2 ping'])(
    'roles that only read do not see %s',
    (health) => {
      expect(JSON.stringify(withPublicTexts(valid(site(health))))).not.toContain('hunter2');
    },
  );
});

describe('the place of health', () => {
  const file = (web: string, rest: string, address = ip): string =>
    `cluster: shop\nresources:\n  ${address}\n  db: { agent: "systemd:db" }\n  web: { agent: "systemd:nginx"${web} }\n${rest}`;

  test('on a group it means the last member that is no address', () => {
    expect(resolved(file('', 'groups: { site: { members: [db, web, ip], health: 80 } }'))).toEqual([
      'site: web once 192.0.2.10:80 by all',
    ]);
  });

  test('a mandatory rule names the address, and a preference does not', () => {
    const rule = (more: string): string =>
      `rules: [{ together: { dependent: ip, with: web${more} } }]`;
    expect(resolved(file(', health: 80', rule('')))).toEqual([
      'web: web once 192.0.2.10:80 by all',
    ]);
    expect(resolved(file(', health: 80', rule(', score: 10')))).toEqual([
      'web: web once 127.0.0.1:80 by its node',
    ]);
  });

  test('on an address it means the copies that the address is placed with', () => {
    const rest =
      'clones: { webs: { of: web } }\nrules: [{ together: { dependent: ip, with: webs } }]';
    const address = 'ip: { agent: address, with: { ip: "2001:db8::10/64" }, health: http }';
    expect(resolved(file('', rest, address))).toEqual([
      'ip: web copies http://[2001:db8::10]/ by all',
    ]);
    expect(healthChecks(valid(file('', rest, address)))[0]?.ownAddress).toBe('::1');
  });

  test('a resource has the check of its template, unless it says off', () => {
    const text = `cluster: shop
templates: { server: { agent: "systemd:nginx", health: 80 } }
resources: { a: { template: server }, b: { template: server, health: off } }`;
    expect(resolved(text)).toEqual(['a: a once 127.0.0.1:80 by its node']);
    expect(valid(writeConfig(valid(text)))).toEqual(valid(text));
  });
});
