import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PartRunner } from '../../build/parts.ts';
import { vitestPart } from '../../build/vitest-part.ts';
import { projectRoot } from '../lab/project.ts';

test('a test that blocks its process is ended and named, and the other files still run', async () => {
  // Below the project, where its tests find vitest.
  mkdirSync(join(projectRoot, '.cache'), { recursive: true });
  const directory = mkdtempSync(join(projectRoot, '.cache/hung-'));
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => {
    log.mockRestore();
    rmSync(directory, { recursive: true });
  });
  const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);
  const setupFiles = [join(projectRoot, 'test/progress-note.ts')];
  const config = { test: { name: 'unit', globals: true, setupFiles } };
  write('vitest.config.js', `export default ${JSON.stringify(config)};`);
  // The longer file comes first.
  const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';
  write('stuck.test.js', `test('waits for ever', () => { ${block}; });`);
  write('good.test.js', "test('passes', () => {});");

  const part = vitestPart({
    name: 'tests',
    project: 'unit',
    report: join(directory, 'report.json'),
    flags: [`--root=${directory}`, '--maxWorkers=1'],
    minutesMax: 1.5,
    fileMinutesMax: 0.1,
  });
  const [result] = await new PartRunner(directory).runBeside([part], 1);
  expect(result).toMatchObject({ passed: 1, failed: 1 });
  expect(result?.details).toContain('stuck.test.js hangs in "waits for ever": ended after 6 s');
});
