import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { PackageCarrier, type PackageMessage } from '../../src/daemon/package-carrier.ts';
import { PackageStore } from '../../src/daemon/package-store.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import { removeScratch } from '../remove-scratch.ts';

const alpha = nodeId('alpha');
const beta = nodeId('beta');

let root: string;
let file: string;
let content: Buffer;
let said: { readonly from: NodeId; readonly to: NodeId; readonly message: PackageMessage }[];
let installed: string[];
let level: number;
let carriers: Map<NodeId, PackageCarrier>;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'carrier-'));
  file = join(root, 'holdfast_9.0-1_amd64.deb');
  content = Buffer.alloc(700_001, 'what a package holds ');
  writeFileSync(file, content, { mode: 0o644 });
  said = [];
  installed = [];
  level = 12;
  carriers = new Map([alpha, beta].map((node) => [node, carrier(node)]));
});
afterEach(() => removeScratch(root));

function carrier(self: NodeId): PackageCarrier {
  return new PackageCarrier({
    self,
    store: new PackageStore({
      directory: join(root, self),
      install: (build) => {
        installed.push('file' in build ? build.file : `${build.version}`);
        return undefined;
      },
    }),
    send: (to, message) => said.push({ from: self, to, message }) > 0,
    level: () => level,
    isMember: (node) => node === alpha || node === beta,
  });
}

/** Delivers what is said; `change` may spoil it on its way. */
function deliver(change: (message: PackageMessage) => PackageMessage = (message) => message): void {
  for (let next = said.shift(); next !== undefined; next = said.shift()) {
    carriers.get(next.to)?.receive(next.from, change(next.message));
  }
}

function begin(node: NodeId = beta, path: string = file): unknown {
  return carriers
    .get(alpha)
    ?.answerLater({ kind: 'upgrade-node', node, file: path, version: undefined, by: 'root' });
}

function transfer(): unknown {
  const answer = carriers.get(alpha)?.report();
  return answer?.kind === 'upgrades' ? answer.transfers[0] : undefined;
}

describe('a version from the repository', () => {
  const order = (version: string): unknown =>
    carriers
      .get(alpha)
      ?.answerLater({ kind: 'upgrade-node', node: beta, file: undefined, version, by: 'root' });

  it('is installed by the other node, without a transfer', async () => {
    await order('9.0.1-2');
    expect(said.map(({ message }) => message.kind)).toEqual(['package-version']);
    deliver();
    expect([installed, transfer()]).toMatchObject([['9.0.1-2'], { state: 'installing' }]);
  });

  it('is refused while a node may not know the message', async () => {
    level = 11;
    expect([await order('9.0.1-2'), said]).toMatchObject([{ code: 'bad-request' }, []]);
  });

  it('is checked by both nodes', async () => {
    expect(await order('latest')).toMatchObject({ code: 'bad-request' });
    carriers.get(beta)?.receive(alpha, { kind: 'package-version', version: '1 nginx' });
    expect([installed, said[0]?.message]).toMatchObject([[], { state: 'failed' }]);
  });
});

describe('a package', () => {
  it.each([alpha, beta])('does not hold the agent up while it is read for %s', async (node) => {
    let hasWorked = false;
    setImmediate(() => {
      hasWorked = true;
    });
    expect([await begin(node), hasWorked]).toMatchObject([{ kind: 'done' }, true]);
  });

  it('is not installed if another installation has begun while it was copied', async () => {
    const store = new PackageStore({
      directory: join(root, alpha),
      install: (build) => void installed.push(Object.keys(build).join()),
    });
    const sha256 = createHash('sha256').update(content).digest('hex');
    const first = store.installFile(file, { name: 'a.deb', bytes: content.length, sha256 });
    store.installVersion('9.0.1-2');
    expect([await first, installed]).toEqual([expect.any(String), ['version']]);
  });

  it('arrives whole on the other node, for root alone, and is installed there', async () => {
    expect(await begin()).toMatchObject({ kind: 'done' });
    deliver();
    expect(transfer()).toMatchObject({ state: 'installing', received: content.length });
    expect(installed).toEqual([join(root, 'beta', 'holdfast_9.0-1_amd64.deb')]);
    expect(readFileSync(installed[0] ?? '').equals(content)).toBe(true);
  });

  it('whose installation fails there is told with what it said', async () => {
    vi.useFakeTimers();
    await begin();
    deliver();
    writeFileSync(join(root, 'beta', 'install.log'), 'dpkg: the disk is full\n');
    writeFileSync(join(root, 'beta', 'install.code'), '1\n');
    vi.advanceTimersByTime(1000);
    vi.useRealTimers();
    deliver();
    expect(transfer()).toMatchObject({
      state: 'failed',
      reason: 'the installation ended with 1:\ndpkg: the disk is full\n',
    });
  });

  it('that was changed on its way is not installed', async () => {
    await begin();
    deliver((message) =>
      message.kind === 'package-chunk' && message.at > 0
        ? { ...message, data: Buffer.from(message.data, 'base64').fill(0).toString('base64') }
        : message,
    );
    expect(transfer()).toMatchObject({
      state: 'failed',
      reason: 'the received file has a different checksum',
    });
    expect(installed).toEqual([]);
  });

  it('whose chunks come twice is still the same', async () => {
    await begin();
    for (let next = said.shift(); next !== undefined; next = said.shift()) {
      const { from, to, message } = next;
      carriers.get(to)?.receive(from, message);
      if (message.kind === 'package-chunk') carriers.get(to)?.receive(from, message);
    }
    expect(installed).toHaveLength(1);
    expect(readFileSync(installed[0] ?? '').equals(content)).toBe(true);
  });

  it('that others could change, or that is none, is not carried', async () => {
    expect(await begin(beta, '/etc/passwd')).toMatchObject({ code: 'bad-request' });
    expect(await begin(beta, join(root, 'none.deb'))).toMatchObject({ code: 'bad-request' });
    expect(await begin(nodeId('gamma'))).toMatchObject({ code: 'not-found' });
    chmodSync(file, 0o666);
    expect(await begin()).toMatchObject({
      code: 'bad-request',
      message: `${file}: users other than root can change it`,
    });
    expect(said).toEqual([]);
  });

  it('with a name that leads elsewhere is refused by the taker', () => {
    const offer = { name: '../../etc/cron.d/x.deb', bytes: 3, sha256: 'ab' };
    carriers.get(beta)?.receive(alpha, { kind: 'package-offer', offer });
    expect(said[0]?.message).toMatchObject({ state: 'failed', reason: 'invalid file name' });
    expect(existsSync(join(root, 'beta'))).toBe(false);
  });

  it('for the node itself is copied and installed from the copy', async () => {
    expect(await begin(alpha)).toMatchObject({ kind: 'done' });
    expect(installed).toEqual([join(root, 'alpha', 'holdfast_9.0-1_amd64.deb')]);
  });
});
