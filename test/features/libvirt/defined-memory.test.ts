import { describe, expect, test } from 'vitest';
import { memoryIn, withDefinedMemory } from '../../../src/features/libvirt/model/defined-memory.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

describe('the memory of a virtual machine', () => {
  test.each([
    ['<memory>2097152</memory>', 2048],
    ["<maxMemory unit='GiB'>64</maxMemory><memory unit='GiB'>2</memory>", 2048],
    ['<memory dumpCore="off" unit = "G">\r\n 2\r\n</memory >', 2048],
    ["<memory unit='GB'>2</memory>", 1908],
    ["<memory unit='bytes'>1048577</memory>", 2],
    [
      "<!-- <memory>1</memory> --><metadata><memory>1</memory></metadata><memory unit='m'>7</memory>",
      7,
    ],
    ["<memory model='dimm'><target><size>1</size></target></memory>", undefined],
    ["<memory unit='apples'>2</memory>", undefined],
    ['<memory>0</memory>', undefined],
    [`<memory>${'9'.repeat(400)}</memory>`, undefined],
    ['', undefined],
  ])('is read from its definition: %#', (inner, mebibytes) => {
    expect(memoryIn(`<domain>${inner}</domain>`)).toBe(mebibytes);
  });

  test('counts for machines that ask for it', () => {
    const machine = 'agent: "ocf:heartbeat:VirtualDomain"';
    const config = configOf(`cluster: x
defaults: { resources: { auto-memory: true } }
resources:
  a: { ${machine} }
  b: { ${machine}, auto-memory: false }
  c: { agent: "systemd:c" }
groups: { all: { members: [a, b, c] } }`);
    const kept = { '': { 'memory-of-a': '64', 'memory-of-b': '64', 'memory-of-c': '64' } };
    const sized = withDefinedMemory(config, { kept });
    expect(config.options.placement).toBe('utilization');
    expect(allPrimitives(sized).map(({ uses }) => uses?.memory)).toEqual([
      64,
      undefined,
      undefined,
    ]);
    expect(withDefinedMemory(config, { kept })).toBe(sized);
    expect(withDefinedMemory(config, { kept: { '': { 'memory-of-a': 'much' } } })).toBe(config);
  });
});
