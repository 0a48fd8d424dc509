import { describe, expect, test } from 'vitest';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { keepsSlots } from '../../../src/model/fencing/fence-disk.ts';

const withDevice = (device: string): string =>
  `cluster: shop\nfencing:\n  devices:\n    san: { ${device} }\n`;
const pair = withDevice('disk: [/dev/a], nodes: [alpha, bravo]');

function configOf(text: string): ClusterConfig {
  const read = readConfig(text);
  if (read.kind === 'valid') return read.config;
  throw new Error(read.problems.map(({ message }) => message).join('\n'));
}

describe('a fence device of disks', () => {
  test('is written as it is read', () => {
    expect(configOf(writeConfig(configOf(pair)))).toEqual(configOf(pair));
  });

  test('lets two nodes continue alone, unless there is a witness', () => {
    expect(configOf(pair).options).toMatchObject({ twoNode: true, takeover: 'fencing' });
    expect(configOf(`${pair}nodes: { w: { role: witness } }\n`).options.twoNode).toBe(false);
  });

  test.each([
    ['disk: [sdb], nodes: [alpha]', 'is not an absolute path'],
    ['disk: [/a, /b, /c, /d], nodes: [alpha]', 'at most 3 disks'],
    ['disk: [/a, /a], nodes: [alpha]', 'the disk /a is named twice'],
    ['disk: [/a], nodes: ask', 'must be a list of nodes for a disk'],
    ['disk: [/a], nodes: { alpha: "1" }', 'must be a list of nodes for a disk'],
    ['disk: [/a], agent: fence_sbd, nodes: [alpha]', 'is for a fence agent'],
    [
      'disk: [/a], nodes: [alpha] }\n    b: { disk: [/b], nodes: [alpha]',
      'belongs to the device san',
    ],
  ])('is refused: %s', (device, message) => {
    expect(() => configOf(withDevice(device))).toThrow(message);
  });

  test.each([
    ['disk: [/dev/a], nodes: [alpha, bravo, charlie], timeout: 9s', true],
    ['disk: [/dev/a], nodes: [bravo, alpha]', false],
    ['disk: [/dev/a], nodes: [alpha]', false],
    ['disk: [/dev/a, /dev/b], nodes: [alpha, bravo]', false],
  ])('that becomes { %s } keeps its records: %s', (device, isKept) => {
    const [before, after] = [pair, withDevice(device)].map(
      (text) => configOf(text).fencing?.devices[0],
    );
    expect(after !== undefined && keepsSlots(before, after)).toBe(isKept);
  });
});
