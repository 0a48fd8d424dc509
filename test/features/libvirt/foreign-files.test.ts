import { chmodSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { PackageCarrier } from '../../../src/daemon/package-carrier.ts';
import { PackageStore } from '../../../src/daemon/package-store.ts';
import type { PortAround } from '../../../src/daemon/port.ts';
import { featurePort } from '../../../src/features/libvirt/port.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { removeScratch } from '../../remove-scratch.ts';

// A unit test cannot mount: each directory of this name counts as NFS. The programs that read it are the real ones.
vi.mock('../../../src/runtime/user-paths/mounts.ts', () => ({
  foreignMount: (path: string) =>
    path.includes('/share/') ? { id: '9', device: '0:9', path: '', type: 'nfs4' } : undefined,
}));

const self = nodeId('alpha');

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'foreign-'));
  for (const name of ['share', 'local']) mkdirSync(join(root, name), { mode: 0o755 });
});
afterEach(() => removeScratch(root));

describe('a package on a mount that may hang', () => {
  async function upgrade(file: string) {
    const installed: string[] = [];
    const store = new PackageStore({
      directory: join(root, 'packages'),
      install: (build) => void installed.push('file' in build ? build.file : ''),
    });
    const options = { self, store, send: () => false, level: () => 14, isMember: () => true };
    const request = { kind: 'upgrade-node', node: self, version: undefined, by: 'root' } as const;
    const answer = await new PackageCarrier(options).answerLater({ ...request, file });
    return { answer, contents: installed.map((path) => readFileSync(path, 'utf8')) };
  }

  it('is installed from a copy', async () => {
    const file = join(root, 'share', 'holdfast_9.0-1_amd64.deb');
    writeFileSync(file, 'the package', { mode: 0o644 });
    expect(await upgrade(file)).toMatchObject({
      answer: { kind: 'done' },
      contents: ['the package'],
    });
  });

  it.each(['is missing', 'others may change'])(
    'is refused by its own name if it %s',
    async (how) => {
      const file = join(root, 'share', 'holdfast_9.0-1_amd64.deb');
      if (how !== 'is missing') {
        writeFileSync(file, 'the package');
        chmodSync(file, 0o666);
      }
      expect(await upgrade(file)).toMatchObject({
        answer: { code: 'bad-request', message: expect.stringContaining(file) },
        contents: [],
      });
    },
  );
});

it.each(['share', 'local'])(
  'the memory of a machine is read from a definition in %s',
  async (place) => {
    const file = join(root, place, 'vm.xml');
    writeFileSync(file, "<domain><memory unit='GiB'>2</memory></domain>");
    const config = configOf(`cluster: x
resources:
  vm: { agent: "ocf:heartbeat:VirtualDomain", auto-memory: true, with: { config: ${file} } }
`);
    const ask = vi.fn();
    const port = featurePort.open({
      self,
      ask,
      state: () => ({ config }),
    } as unknown as PortAround);
    const start = { action: 'start', instance: 'vm', meta: {}, parameters: { config: file } };
    await port.prepare?.(start as unknown as Operation);
    expect(ask.mock.calls).toMatchObject([[{ name: 'memory-of-vm', value: '2048' }]]);
  },
);
