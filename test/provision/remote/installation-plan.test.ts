import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { HostFacts } from '../../../src/provision/remote/host-facts.ts';
import {
  installationSteps,
  planInstallation,
  type ServiceChoice,
} from '../../../src/provision/remote/installation-plan.ts';
import {
  type PackageSource,
  readSource,
  sourceFor,
} from '../../../src/provision/remote/package-source.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { someDeb, soundFacts } from './facts.ts';

const key = '-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nabc\n-----END PGP PUBLIC KEY BLOCK-----\n';
const repository = { url: 'http://store', key };
const served = { kind: 'repository', ...repository, version: undefined } as const;

function steps(
  more: Partial<HostFacts>,
  given: PackageSource | undefined,
  choice: ServiceChoice = 'none',
): readonly string[] {
  const facts = soundFacts(1, more);
  return installationSteps(planInstallation(facts, sourceFor(facts, given, '0.2.7'), choice));
}

describe('an installation', () => {
  test.each([['resource-agents', 'ocf:heartbeat:Filesystem']])(
    'brings %s only where the configuration needs %s',
    (name, thing) => {
      expect(steps({}, someDeb)).toEqual(['install holdfast 1']);
      expect(steps({ missing: [thing] }, someDeb)).toEqual([
        'install holdfast 1',
        `install ${name}`,
      ]);
    },
  );

  test('guesses a package from the name of a unit only on request', () => {
    const facts = { installed: '1', missing: ['systemd:nginx', 'systemd:shop.service'] };
    expect(steps(facts, undefined, 'none')).toEqual([]);
    expect(steps(facts, undefined, 'known')).toEqual(['install nginx']);
    expect(steps(facts, undefined, 'all')).toEqual(['install nginx, shop']);
  });

  test('disables only the units that it has brought', () => {
    const facts = soundFacts(1, { missing: ['program:haproxy', 'systemd:shop'] });
    expect(planInstallation(facts, someDeb, 'known').unitsToDisable).toEqual(['haproxy']);
  });

  test('takes the version of the cluster from a repository, also from one that the host has', () => {
    expect(steps({}, served)).toEqual([
      'add the repository http://store',
      'install holdfast 0.2.7',
    ]);
    expect(steps({ repository }, undefined)).toEqual(['install holdfast 0.2.7']);
    expect(steps({ repository, installed: '0.2.9-1' }, served)).toEqual(['install holdfast 0.2.7']);
    expect(steps({ repository, installed: '0.2.7-2' }, served)).toEqual([]);
  });

  test('gives a working node the repository, and no other package', () => {
    const member = { cluster: 'demo', clusterId: 'x', node: 'host1' };
    expect(steps({ member, installed: '0.2.1-1' }, served)).toEqual([
      'add the repository http://store',
    ]);
  });
});

describe('the flags of a repository', () => {
  const directory = mkdtempSync(join(tmpdir(), 'key-'));
  afterAll(() => removeScratch(directory));
  const secret = key.replaceAll('PUBLIC', 'PRIVATE');

  function read(url: string, text: string): PackageSource | undefined {
    const file = join(directory, 'key');
    writeFileSync(file, text);
    return readSource({ package: undefined, repository: url, 'repository-key': file });
  }

  test('pass on the public key alone', () => {
    expect(read('http://store/', `${secret}${key.replaceAll('\n', '\r\n')}`)).toEqual(served);
    expect(() => read('http://store', secret)).toThrow('is not a public OpenPGP key');
  });

  test.each([
    'store',
    'http://',
    'http://ann:pw@store',
    'http://store/a b',
    'http://store\nTrusted: yes',
  ])('refuse the URL %j', (url) => {
    expect(() => read(url, key)).toThrow('--repository: want');
  });
});
