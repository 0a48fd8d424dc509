import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { prepareAsRoot, shellPackages } from '../../../build/prepare.ts';
import { apt } from '../../../src/model/package-manager/apt.ts';
import { onAnyHost } from '../../../src/model/package-manager/managers.ts';
import { dnf, zypper } from '../../../src/model/package-manager/rpm.ts';
import { probeScript } from '../../../src/provision/remote/probe-script.ts';
import { projectRoot } from '../../lab/project.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { embeddedScripts, type Script } from './embedded-scripts.ts';

/** Warnings about strings of the sources that are no mistakes. A directive in such a script would be sent to the hosts. */
const intended: readonly (readonly [file: string, codes: readonly number[], why: string])[] = [
  ['heart/guard/guard.ts', [2154], 'the variable is in the environment'],
  ['runtime/gate/guard-script.ts', [1090, 2034, 2154], 'it shares variables with its plan'],
  ['runtime/gate/guard-script.ts', [2044], 'IFS is a line break'],
  ['runtime/gate/gate-trials.ts', [2034, 2154], 'it shares variables with the script of the guard'],
  ['runtime/routes/route-files.ts', [2154], 'a part of the script of the guard'],
  ['postgresql/host/server/config-files.ts', [2069], 'only the errors are wanted'],
  ['coordination/cli/guarded-command.ts', [3045], 'bash runs it'],
  ['provision/remote/add-node.ts', [3025], 'bash runs it'],
  ['coordination/port/coordination-directory.ts', [2010], 'any other name counts'],
  ['adopt/provision/next-boot.ts', [2046], 'the words are patterns of files'],
  ['adopt/provision/pacemaker.ts', [2034], 'the counter of a loop'],
  ['adopt/provision/unit-scripts.ts', [2091], 'an argument of another command'],
  ['import/keepalived/unit-resources.ts', [2034, 2154], 'single lines of one script'],
  ['package-manager/managers.ts', [1072, 1073, 1085], 'checked below with its cases'],
];
/** What the placeholder causes in the word or a pattern of `case`, and as the name of a variable. */
const placeholderCodes = [2194, 2254, 2281];

interface Warning {
  readonly place: string;
  readonly code: number;
  readonly message: string;
  readonly line: string;
}

function warningsOf(scripts: readonly Script[]): readonly Warning[] {
  const cwd = mkdtempSync(join(tmpdir(), 'holdfast-shell-'));
  const texts = scripts.map(({ text }) => (text.startsWith('#!') ? text : `#!/bin/dash\n${text}`));
  for (const [i, text] of texts.entries()) writeFileSync(join(cwd, `${i}`), text);
  const words = ['--norc', '--severity=warning', '--format=json', ...Object.keys(texts)];
  const { stdout } = spawnSync('shellcheck', words, { cwd, encoding: 'utf8' });
  removeScratch(cwd);
  const found: { file: string; line: number; code: number; message: string }[] = JSON.parse(stdout);
  return found.map(({ file, line, code, message }) => ({
    place: scripts[Number(file)]?.place ?? '',
    code,
    message,
    line: texts[Number(file)]?.split('\n')[line - 1] ?? '',
  }));
}

function files(pattern: string): readonly Script[] {
  return globSync(pattern, { cwd: projectRoot })
    .filter((place) => statSync(join(projectRoot, place)).isFile())
    .map((place) => ({ place, text: readFileSync(join(projectRoot, place), 'utf8') }));
}

beforeAll(async () => {
  await prepareAsRoot({ packages: shellPackages });
});

test('the scripts of the packages and examples have no warning', () => {
  const scripts = files('{bin,packaging,examples}/**').flatMap(({ place, text }) => {
    if (place.endsWith('.bash')) return { place, text: `#!/bin/bash\n${text}` };
    if (!place.endsWith('.spec')) return /^#!.*sh\b/.test(text) ? { place, text } : [];
    const scriptlets = text.matchAll(/^%(?:pre|post)(?:un|trans)?\n(.*?)(?=^%)/gms);
    return [...scriptlets].map(([, body = '']) => ({
      place,
      text: body.replaceAll('%{holdfast_level}', '1'),
    }));
  });
  expect(scripts.length).toBeGreaterThan(20);
  expect(warningsOf(scripts)).toEqual([]);
});

test('the scripts in the sources have no warning', () => {
  const scripts = files('src/**/*.ts').flatMap(({ place, text }) => embeddedScripts(place, text));
  const isIntended = ({ place, code, line }: Warning): boolean =>
    (placeholderCodes.includes(code) && line.includes('{PART}')) ||
    // These scripts run under `sh -e`, which ends at a failed cd.
    (code === 2164 && place.includes('/postgresql/host/server/')) ||
    intended.some(([file, codes]) => place.includes(`/${file}:`) && codes.includes(code));
  expect(scripts.length).toBeGreaterThan(80);
  expect(warningsOf(scripts).filter((warning) => !isIntended(warning))).toEqual([]);
});

test('the scripts that are put together for other hosts have no warning', () => {
  const texts = [apt, dnf, zypper].flatMap((manager) => [
    ...[manager.prepare, manager.refreshRepository, manager.removeRepository, manager.listVersions],
    manager.addRepository({ url: 'https://example.org/holdfast', key: 'KEY' }),
    manager.installHoldfast({ file: '/tmp/a package' }, false),
    manager.installHoldfast({ version: '0.2.1-1' }, true),
    manager.install(['nginx', 'bird2'], true),
    manager.remove(['nginx', 'bird2']),
    manager.installed(['nginx', 'bird2']),
  ]);
  texts.push(
    onAnyHost((manager) => manager.showRepository),
    probeScript({ names: ['alpha'], port: 7400, agents: [], fenceAgents: ['fence_ipmilan'] }),
  );
  expect(warningsOf(texts.map((text, i) => ({ place: `script ${i}`, text })))).toEqual([]);
});

test('a mistake in a new script is noticed', () => {
  const source = `const enter: string = 'cd "$1"';\nrun(\`\${enter}; rm -r \${name}\`);`;
  expect(warningsOf(embeddedScripts('new.ts', source))).toMatchObject([
    { place: 'new.ts:2', code: 2164 },
  ]);
});
