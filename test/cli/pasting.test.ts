/** A command that is broken into two lines cannot be pasted, and its first half may do harm. */
import { expect, test } from 'vitest';
import { doctorLines } from '../../src/cli/screen/doctor-lines.ts';
import { importedText } from '../../src/import/import-text.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { wrap } from '../../src/screen/safe-text.ts';
import { remedyLines } from '../../src/screen/survival-lines.ts';
import { inSimulation, onHosts } from '../remedies/table.ts';
import { configOf } from './support/status-fixture.ts';

const remedies = [...new Set([...inSimulation, ...onHosts].map(({ proposes }) => proposes))];
const nothing = { status: undefined, config: undefined, hosts: [], missing: [], wallMs: 0 };
const screen = { width: 40, paint: plainPaint };
/** Each length moves the command to another place in its line. */
const introductions = Array.from({ length: 60 }, (_, words) => 'so '.repeat(words));

test('doctor and the notes of status keep each command in one line of a narrow terminal', () => {
  for (const remedy of remedies) {
    const fix = `do this: ${remedy}`;
    const finding = { severity: 'note', topic: 'node', node: undefined, text: 'x', fix } as const;
    const [command = ''] = remedy.replace(/^.*: /, '').split(/[,;] /);
    expect(doctorLines(nothing, [finding], screen).join('\n')).toContain(command);
    expect(remedyLines([{ text: 'a way', command: remedy }], 40).join('\n')).toContain(command);
  }
});

test('a command inside a sentence stays in one line if it fits', () => {
  const command = 'holdfast resource set database fit=';
  for (const words of introductions) {
    const lines = wrap(`${words}remove them: ${command}; then wait`, 40);
    expect(lines.join('\n')).toContain(command);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(40);
  }
});

test.each([
  ['adapted', 'run "holdfast fence init disk --overwrite"', 'holdfast fence init disk --overwrite'],
  ['left-out', 'see `holdfast help protection`', 'holdfast help protection'],
  ['adapted', 'first: holdfast secret set db < db.txt', 'holdfast secret set db < db.txt'],
  ['adapted', 'first: podman volume create --opt o=a,b x', 'podman volume create --opt o=a,b x'],
  ['comment', 'pcs resource move web bravo', 'pcs resource move web bravo'],
] as const)('an import keeps the command in one line: %s, %s', (kind, end, command) => {
  const config = configOf('cluster: x\n');
  for (const words of introductions) {
    const notes = [{ kind, path: [], text: `${words}${end}`, line: 3 }];
    expect(importedText({ config, notes })).toContain(command);
  }
});
