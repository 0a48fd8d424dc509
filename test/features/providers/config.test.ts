import { describe, expect, it } from 'vitest';
import { hazardLines } from '../../../src/model/config-file/checks/config-hazards.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { healthChecks } from '../../../src/model/health/health-checks.ts';

const hetzner = 'ip: 203.0.113.5, via: hetzner-cloud, token: secret://cloud';
const fileWith = (parameters: string, more = ''): string =>
  `cluster: shop\nresources:\n  ip: { agent: address, with: { ${parameters} } }\n${more}`;

function problemsIn(text: string): readonly string[] {
  const read = readConfig(text);
  return read.kind === 'valid' ? [] : read.problems.map(({ message }) => message);
}

describe('an address with a provider', () => {
  it.each([
    hetzner,
    `${hetzner}, endpoint: "http://10.0.0.2:8080/v1"`,
    'ip: 2001:db8::5, via: digitalocean, token: secret://cloud',
    'ip: 203.0.113.5/32, via: ovh, application-key: key, application-secret: secret://a, token: secret://b',
    'ip: 203.0.113.5, via: program, program: /usr/local/bin/move',
  ])('is valid with %s', (parameters) => {
    expect(problemsIn(fileWith(parameters))).toEqual([]);
  });

  it.each([
    [
      'ip: 203.0.113.5, via: ovh, token: secret://b',
      /ovh needs application-key, application-secret$/,
    ],
    ['ip: 203.0.113.5, via: hetzner-cloud, token: sesame', /must name a secret$/],
    [`${hetzner}, program: /bin/true`, /no effect with `via: hetzner-cloud`$/],
    [`${hetzner}, endpoint: "http://api.example.org/v1"`, /must be an https URL/],
    [`${hetzner}, endpoint: "http://10.example.org/v1"`, /must be an https URL/],
    [`${hetzner}, endpoint: "https://me:sesame@api.example.org"`, /must be an https URL/],
    [`${hetzner}, endpoint: ovh-eu`, /must be an https URL/],
    ['ip: "203.0.113.5,203.0.113.6", via: program, program: /bin/move', /one address at a time$/],
    ['ip: 203.0.113.5, via: program, program: move', /absolute path$/],
  ])('is refused with %s', (parameters, message) => {
    const problems = problemsIn(fileWith(parameters));
    expect(problems).toEqual([expect.stringMatching(message)]);
    expect(String(problems)).not.toContain('sesame');
  });

  it('cannot be in a clone', () => {
    expect(problemsIn(fileWith(hetzner, 'clones:\n  ips: { of: ip }\n'))).toEqual([
      expect.stringMatching(/cannot have copies$/),
    ]);
  });

  it('is refused until all nodes know it', () => {
    expect(readForCluster(fileWith(hetzner), { level: 15 }).kind).toBe('invalid');
  });

  it('is not asked by other nodes, because a slow API would move the service', () => {
    const site =
      '  web: { agent: systemd:nginx, health: http }\ngroups:\n  site: { members: [ip, web] }\n';
    const areRemote = ['ip: 203.0.113.5/24', hetzner].map((parameters) => {
      const read = readConfig(fileWith(parameters, site));
      return read.kind === 'valid' && healthChecks(read.config).map(({ isRemote }) => isRemote);
    });
    expect(areRemote).toEqual([[true], [false]]);
  });
});

describe('a Reserved IP of DigitalOcean', () => {
  const ocean = (ip: string): string => `ip: "${ip}", via: digitalocean, token: secret://cloud`;
  const second = (ip: string): string => `  other: { agent: address, with: { ${ocean(ip)} } }\n`;
  const farm = (at: string): string =>
    `farms:\n  shop: { on: [alpha], listen: ["${at}:80"], to: [10.0.0.1:80], own-addresses: false }\n`;
  const apart = (one: string, more = ''): string =>
    `rules: [apart: { dependent: other, with: ${one}${more} }]\n`;

  function warningsWith(more: string, first = ocean('203.0.113.5')): readonly string[] {
    const read = readConfig(fileWith(first, more));
    return read.kind === 'valid' ? hazardLines(read.config) : expect.fail(JSON.stringify(read));
  }

  it.each([
    ['groups: { site: { members: [ip, other] } }', /only one Reserved IP.*out of site/],
    ['', /only one Reserved IP.*apart: \{ dependent: other, with: ip \}/],
    [apart('ip', ', score: 100'), /only one Reserved IP/],
  ])('has a warning if a second one can get the same node: %s', (more, warning) => {
    expect(warningsWith(second('203.0.113.6') + more)).toEqual([expect.stringMatching(warning)]);
  });

  it.each([
    second('2001:db8::5'),
    second('203.0.113.6') + apart('ip'),
    `${second('203.0.113.6')}groups: { site: { members: [ip] } }\n${apart('site')}`,
    farm('0.0.0.0'),
  ])('has no warning with %s', (more) => {
    expect(warningsWith(more)).toEqual([]);
  });

  it('is not recommended for a group with another one', () => {
    const read = readConfig(fileWith(ocean('203.0.113.5,203.0.113.6')));
    expect(read).toMatchObject({ problems: [{ hint: expect.stringContaining('apart') }] });
  });

  it('has a warning if a farm listens at it', () => {
    const warning = expect.stringMatching(/farm shop .* anchor address.*0\.0\.0\.0:80/);
    expect(warningsWith(farm('203.0.113.5'))).toEqual([warning]);
    expect(warningsWith(farm('203.0.113.5'), hetzner)).toEqual([]);
  });
});
