import { describe, expect, test } from 'vitest';
import {
  fileText,
  readFileText,
  readSettings,
  settingsText,
} from '../../../../src/features/farms/core/haproxy-file.ts';
import type { FarmConfig } from '../../../../src/features/farms/model.ts';
import { expectGolden } from '../../../cli/support/golden.ts';
import { sampleFarm } from './sample-farm.ts';

const around = { cluster: 'demo', clusterId: '5c0f', filesDigest: '9d2e' };
const servers = [
  { name: '192.0.2.11:8080', share: 1, note: undefined },
  { name: '2001:db8::12:8080', share: 0, note: 'web on alpha' },
];
const whole = (farm: FarmConfig): string => fileText(settingsText(farm, around), servers);

describe("HAProxy's file", () => {
  test('can be read and used by people', () => {
    const sticky = sampleFarm('sticky: cookie', 'check: { http: /health, host: shop.example }');
    expectGolden(import.meta.dirname, 'http', whole(sticky));
    const tls = sampleFarm(
      'listen: [192.0.2.101/24:80, 192.0.2.101/24:8443]',
      'tls: { certificate: /etc/ssl/shop.pem, port: 8443, redirect: true }',
      'fallback: [192.0.2.99:80]',
      'page: /etc/holdfast/sorry.html',
    );
    expectGolden(import.meta.dirname, 'tls', whole(tls));
    const tcp = sampleFarm('mode: tcp', 'algorithm: hash', 'client-address: proxy-protocol');
    expectGolden(import.meta.dirname, 'tcp', whole(tcp));
  });

  test('has no time that is too long for HAProxy', () => {
    expect(whole(sampleFarm('timeout: { idle: 30d }'))).toContain('timeout tunnel 2147483647ms');
  });

  test('shares the table with the balancers whose certificates it has', () => {
    const others = [
      { node: 'bravo', host: '2001:db8::2', certificate: 'of bravo', runs: true },
      { node: 'charlie', host: '192.0.2.3', certificate: undefined, runs: false },
    ];
    const peers = { own: { node: 'alpha', host: '192.0.2.1' }, others };
    const check = 'check: { https: /readyz, host: api.example, status: "200, 401" }';
    const farm = sampleFarm(
      'sticky: address',
      'sticky-for: 2h',
      'fallback: [192.0.2.99:80]',
      check,
    );
    const settings = settingsText(farm, { ...around, peers });
    expectGolden(import.meta.dirname, 'shared', fileText(settings, servers));
    expect(readFileText(fileText(settings, servers))).toEqual({ settings, servers });
  });

  test('is read again by the next run of the agent', () => {
    const settings = settingsText(sampleFarm('check: { http: / }'), around);
    expect(readFileText(fileText(settings, servers))).toEqual({ settings, servers });
    expect(readFileText(fileText(settings, []))).toEqual({ settings, servers: [] });
  });

  test('has another version with each change that a running HAProxy cannot follow', () => {
    const version = (farm: FarmConfig, filesDigest = ''): string =>
      readSettings(settingsText(farm, { ...around, filesDigest })).version;
    const versions = [
      version(sampleFarm()),
      version(sampleFarm('listen: [192.0.2.101/24:81]')),
      version(sampleFarm('connections: 5')),
      version(sampleFarm(), 'a new certificate'),
    ];
    expect(new Set(versions).size).toBe(versions.length);
    expect(version(sampleFarm('to: [192.0.2.12:80]', 'drain: 5s'))).toBe(versions[0]);
  });
});
