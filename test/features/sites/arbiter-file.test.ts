import { expect, test } from 'vitest';
import {
  ARBITER_FILES,
  type ArbiterDisk,
  type ArbiterState,
  readState,
  writeState,
} from '../../../src/features/sites/arbiter/arbiter-file.ts';

const state: ArbiterState = {
  identity: { certificatePem: 'certificate\n', keyPem: 'key\n', fingerprint: 'ab12' },
  trusted: [{ site: 'paris', fingerprint: 'cd34' }],
  invitations: [],
  records: [{ ticket: 'shop', epoch: 3, serial: 0, vote: { site: 'paris', serial: 2, holdMs: 9 } }],
};

function diskOf(files: Map<string, string>): ArbiterDisk {
  return { read: (name) => files.get(name), write: (name, text) => void files.set(name, text) };
}

function* damaged(text: string): Generator<string | undefined> {
  yield undefined;
  for (let at = 0; at < text.length; at += 1) {
    yield text.slice(0, at);
    for (let bit = 0; bit < 8; bit += 1) {
      const bytes = Buffer.from(text);
      bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << bit), at);
      yield bytes.toString();
    }
  }
}

test.each(ARBITER_FILES)(
  'any flipped bit, cut or loss of %s is named and changes nothing',
  (name) => {
    const intact = new Map<string, string>();
    writeState(diskOf(intact), state);
    expect(readState(diskOf(intact))).toEqual({ state, faults: [], isUneven: false });
    const results = new Set<string>();
    for (const text of damaged(intact.get(name) ?? '')) {
      const files = new Map(intact);
      if (text === undefined) files.delete(name);
      else files.set(name, text);
      results.add(JSON.stringify(readState(diskOf(files))));
    }
    expect([...results].map((text) => JSON.parse(text))).toEqual(
      ['is missing', 'is damaged or from a newer version'].map((fault) => ({
        state,
        faults: [`${name} ${fault}`],
        isUneven: true,
      })),
    );
  },
);

test('a write that ends between the two files leaves the former state', () => {
  const files = new Map<string, string>();
  writeState(diskOf(files), state);
  let left = 1;
  const write = (name: string, text: string): void => {
    if (left === 0) throw new Error('EIO');
    left -= 1;
    files.set(name, text);
  };
  expect(() => writeState({ ...diskOf(files), write }, { ...state, records: [] })).toThrow('EIO');
  expect(readState(diskOf(files))).toEqual({ state, faults: [], isUneven: true });
});
