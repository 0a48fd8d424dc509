import { describe, expect, it } from 'vitest';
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
