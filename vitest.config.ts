import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { filesSharingProcess } from './build/unit-tests.ts';

const major = Number.parseInt(process.versions.node, 10);
if (major < 24) {
  // The command `vitest` runs with the first Node.js on the path; `npm run` has that of the lock file there.
  console.error(
    `vitest runs with Node.js ${process.versions.node}, and the tests need 24 or later: npm run unit -- PATH`,
  );
  process.exit(1);
}

const sharing = filesSharingProcess();
/** Lets `npm test` end and name a test file that hangs. */
const progress = 'test/progress-note.ts';
const unit = {
  setupFiles: [progress],
  // Bound what hangs; they say nothing about speed, because the machine may be busy. The soak has many more cases for each property.
  testTimeout: process.env.HOLDFAST_RUNS === undefined ? 300_000 : 3_600_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 60_000 } },
};

const config: ViteUserConfig = defineConfig({
  test: {
    projects: [
      {
        test: {
          ...unit,
          name: 'unit',
          include: ['test/**/*.test.ts'],
          exclude: [...sharing, 'test/{lab,e2e,packaging,machines,kernels}/**'],
        },
      },
      {
        test: {
          ...unit,
          name: 'unit-shared',
          include: [...sharing],
          isolate: false,
        },
      },
      {
        test: {
          name: 'lab',
          include: ['test/{lab,e2e,packaging}/**/*.test.ts'],
          // Hosts, addresses and processor time are shared: one scenario at a time.
          fileParallelism: false,
          globalSetup: ['test/e2e/programs.ts'],
          setupFiles: [progress, 'test/e2e/tell-failures.ts'],
          // Bound what hangs; they say nothing about speed, for the machine may be busy.
          testTimeout: 300_000,
          hookTimeout: 300_000,
          expect: { poll: { timeout: 60_000 } },
        },
      },
      {
        test: {
          name: 'machines',
          include: ['test/machines/**/*.test.ts'],
          fileParallelism: false,
          setupFiles: [progress, 'test/e2e/tell-failures.ts'],
          testTimeout: 600_000,
          // The system that machines boot from is made once.
          hookTimeout: 900_000,
        },
      },
      {
        test: {
          name: 'kernels',
          include: ['test/kernels/**/*.test.ts'],
          fileParallelism: false,
          globalSetup: ['test/kernels/current-package.ts'],
          setupFiles: [progress, 'test/e2e/tell-failures.ts'],
          // The tests bound each wait themselves, in the time of the guests.
          testTimeout: 3_600_000,
          hookTimeout: 1_800_000,
        },
      },
    ],
  },
});

export default config;
