import { describe, expect, test } from 'vitest';
import { troubleInDump } from '../../../src/features/drbd/host/drbd-trouble.ts';

/** A section as `drbdadm dump all` prints it. */
function section(name: string, settings: readonly string[]): string {
  const lines = settings.map((setting) => `        ${setting.replace(' ', '       ')};\n`);
  return `# a comment\n${name} {\n    net {\n${lines.join('')}    }\n}\n\n`;
}

const policy = 'fencing resource-and-stonith';
const fence = 'fence-peer /usr/lib/holdfast/drbd-fence-peer';
const unfence = 'unfence-peer /usr/lib/holdfast/drbd-unfence-peer';
const foreign = 'fence-peer /usr/lib/drbd/crm-fence-peer.9.sh';

describe('the configuration of DRBD', () => {
  test.each([
    [[], [policy, fence, unfence], undefined],
    [[fence, unfence], [policy], undefined],
    [[], ['quorum majority'], undefined],
    [[], ['quorum off'], 'a node with old data may be promoted'],
    [[], ['fencing resource-only', fence, unfence], 'a node with old data may be promoted'],
    [[fence, unfence], [policy, foreign], 'a primary that loses its peer freezes its writes'],
    [[], [policy, unfence], 'a primary that loses its peer freezes its writes'],
    [[], [policy, fence], 'a peer that was lost is never promoted again'],
  ])('with %j in common and %j in the resource: %s', (common, own, effect) => {
    const other = section('resource r1', [policy, fence, unfence]);
    const dump = section('common', common) + other + section('resource r0', own);
    expect(troubleInDump(dump, 'r0')?.text.split(', so ')[1]).toBe(effect);
    expect(troubleInDump(dump, 'unknown')).toBeUndefined();
  });
});
