import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { discoverySettings } from '../../../../src/features/services/config/discovery-settings.ts';
import {
  type DiscoveryFile,
  discoveryPlace,
  readDiscoveryFile,
} from '../../../../src/features/services/model/discovery.ts';
import { DiscoveryKeeper } from '../../../../src/features/services/port.ts';
import type { ClusterConfig } from '../../../../src/model/config.ts';
import type { NodeDirectories } from '../../../../src/model/nodes/node-directories.ts';
import { complete, type Written } from '../../../../src/model/settings/setting.ts';
import { alpha, configOf } from '../../../core/store/store-world.ts';
import { removeScratch } from '../../../remove-scratch.ts';

let root: string;
let directories: NodeDirectories;
let config: ClusterConfig;
let keeper: DiscoveryKeeper;

function configure(written?: Written<typeof discoverySettings>): void {
  const discovery = written && { discovery: complete(discoverySettings, written) };
  config = { ...configOf(), ...discovery };
}

function startKeeper(): void {
  const common = { directories, self: alpha, clusterId: 'cluster' };
  keeper = new DiscoveryKeeper({ ...common, config: () => config });
}

function file(): DiscoveryFile | undefined {
  const { file: path } = discoveryPlace(directories);
  if (!existsSync(path)) return undefined;
  const read = readDiscoveryFile(readFileSync(path, 'utf8'));
  if (typeof read === 'string') throw new Error(read);
  return read;
}

function look(times = 1): void {
  for (let i = 0; i < times; i += 1) keeper.look();
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'discovery-'));
  directories = { etc: join(root, 'etc'), state: join(root, 'state'), run: join(root, 'run') };
  configure();
  startKeeper();
});
afterEach(() => removeScratch(root));

describe('the file of the discovery service', () => {
  test('exists only while the configuration has the service, and only its process can read it', () => {
    look();
    expect(file()).toBeUndefined();
    configure({ domain: 'example' });
    look();
    expect(file()).toMatchObject({ node: alpha, httpPort: 8500, domain: 'example', tokens: [] });
    expect(statSync(discoveryPlace(directories).file).mode & 0o777).toBe(0o600);
    configure();
    look();
    expect(file()).toBeUndefined();
  });

  test('is not taken away by an agent that has just started with an old state', () => {
    configure({});
    look();
    configure();
    startKeeper();
    look(5);
    expect(file()).toBeDefined();
    look(10);
    expect(file()).toBeUndefined();
  });

  test('has hashes of the tokens, and follows their file', () => {
    const path = join(root, 'tokens');
    const token = 'f3a9c1d27be04856';
    writeFileSync(path, `# deployment\n\n${token}  register\r\n`, { mode: 0o600 });
    configure({ tokens: path });
    look();
    const hash = createHash('sha256').update(token).digest('hex');
    expect(file()?.tokens).toEqual([{ hash, role: 'register' }]);
    writeFileSync(path, `${token} operate\n`);
    look(6);
    expect(file()?.tokens).toEqual([{ hash, role: 'operate' }]);
  });

  test('has no token if one line of their file is wrong or others can read it, and the status says so', () => {
    const path = join(root, 'tokens');
    const good = 'f3a9c1d27be04856 view';
    configure({ tokens: path });
    for (const [text, message] of [
      [`${good}\nf3a9c1d27be04857 root\n`, `line 2 of ${path} must be TOKEN ROLE`],
      ['short view\n', 'has less than 16 characters'],
      [`${good}\n${good}\n`, 'line 2'],
    ] as const) {
      writeFileSync(path, text, { mode: 0o600 });
      startKeeper();
      look(12);
      expect(file()?.tokens).toEqual([]);
      expect(keeper.trouble.join()).toContain(message);
    }
    writeFileSync(path, good);
    chmodSync(path, 0o644);
    look(6);
    expect(keeper.trouble.join()).toContain('others can read it');
  });
});
