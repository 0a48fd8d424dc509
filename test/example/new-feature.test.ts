import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';

/*
 * How a feature is added: the sources are copied, the folder of the feature and its file for the simulator are put into
 * the copy, and these lines are appended to the registries. Nothing else is changed.
 */
const lines = {
  'configs.ts': "export { featureConfig as markers } from './markers/config.ts';",
  'sections.ts': "export { markers } from './markers/state.ts';",
  'node-parts.ts': "export { featureNode as markers } from './markers/node.ts';",
  'ports.ts': "export { featurePort as markers } from './markers/port.ts';",
  'problems.ts': "export { featureStatus as markers } from './markers/problems.ts';",
};
/** The same for a kind of resource. */
const kindLines = {
  'kinds.ts': "export { resourceKind as ticker } from './ticker/kind.ts';",
  'runners.ts': "export { featureRunner as ticker } from './ticker/runner.ts';",
};

const root = join(import.meta.dirname, '../..');
let copy: string;

beforeAll(() => {
  copy = mkdtempSync(join(tmpdir(), 'holdfast-feature-'));
  const support = ['test/sim', 'test/cli/support', 'test/remove-scratch.ts'];
  for (const path of ['src', ...support, 'package.json', 'tsconfig.json']) {
    cpSync(join(root, path), join(copy, path), { recursive: true });
  }
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  for (const path of ['src', 'test']) {
    cpSync(join(import.meta.dirname, path), join(copy, path), { recursive: true });
  }
  for (const [registry, line] of Object.entries({ ...lines, ...kindLines })) {
    appendFileSync(join(copy, 'src/features', registry), `${line}\n`);
  }
});
afterAll(() => rmSync(copy, { recursive: true }));

function run(program: string, ...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd: copy, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

test('the examples have correct types', () => {
  const project = {
    extends: './tsconfig.json',
    include: ['test/use-markers.ts', 'test/use-ticker.ts'],
  };
  writeFileSync(join(copy, 'example.json'), JSON.stringify(project));
  run(join(root, 'node_modules/.bin/tsc'), '-p', 'example.json');
});

test('one folder, one file in the simulator and five lines are enough for a feature', () => {
  expect(JSON.parse(run(process.execPath, 'test/use-markers.ts'))).toMatchObject({
    refused: { error: expect.stringContaining('must be the absolute path of a file') },
    applied: { error: '', exitCode: 0 },
    before: { out: 'no marker is missing\n' },
    after: { out: 'bravo: key\n' },
    status: {
      out: expect.stringMatching(/bravo lacks markers: key[\s\S]*holdfast marker missing/),
    },
    port: ['gone'],
    seed: 'none',
    seedWithBug: 'marker-report',
  });
});

test('one folder and two lines are enough for a kind of resource', () => {
  expect(JSON.parse(run(process.execPath, 'test/use-ticker.ts'))).toMatchObject({
    refused: {
      error: expect.stringMatching(/must be an absolute path[\s\S]*ticker has no parameter 'txet'/),
    },
    applied: { exitCode: 0 },
    status: { out: expect.stringMatching(/clock .*(?:alpha|bravo|charlie)/) },
    steps: [
      'start done 0',
      'monitor done 0',
      'stop done 0',
      'monitor done 7',
      'start done 0',
      // The lease has ended.
      'monitor done 7',
      'start refused 1',
    ],
    reported: ['clock'],
    metadata: {
      name: 'ticker',
      parameters: [{ name: 'file', required: true }, { default: 'tick' }],
    },
    isListed: true,
    lacks: [{ resources: ['clock'], fix: expect.stringMatching(/^mkdir -p .*gone$/) }],
    forViewers: ['/a', '***'],
  });
});
