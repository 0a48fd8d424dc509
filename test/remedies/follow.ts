/** For tests on hosts. `table.test.ts` reads the `code` and `proposes` of each call, so write them as plain strings. */
import { join } from 'node:path';
import { expect } from 'vitest';
import type { ProblemCode, StatusProblem } from '../../src/api/status-problem.ts';
import type { Finding } from '../../src/cli/doctor/finding.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';

/** A problem in `status`, or a finding of `doctor`, with its remedy. */
export type Advice = ({ readonly code: ProblemCode } | { readonly doctor: RegExp }) & {
  /** As it is printed. */
  readonly proposes: string;
  /** The hosts on which it is typed. Default: the one that was asked. */
  readonly on?: readonly Host[];
  /** What a person types for the words in capitals, and in answer to the questions of the command. */
  readonly fills?: Readonly<Record<string, string>>;
  readonly answer?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Set for a command that does not end the problem but shows more about it: what it must show. */
  readonly shows?: RegExp;
  /** Default: 0. */
  readonly exitCode?: number | undefined;
  /** What the remedy asks a person to do before its command. */
  readonly first?: (() => Promise<unknown>) | undefined;
};

const soon = { timeout: 120_000, interval: 1000 };
/** Booted machines have the package, other hosts use this checkout. */
const PATH = `/usr/sbin:/usr/bin:/sbin:/bin:${join(projectRoot, 'bin')}`;

/** Waits until a host proposes a remedy, types that at a terminal, and waits until the problem is gone. */
export async function follow(asked: Host, advice: Advice): Promise<void> {
  const { proposes, on = [asked], shows } = advice;
  await expect.poll(() => remediesOf(asked, advice), soon).toContain(proposes);
  await advice.first?.();
  for (const host of on) {
    const output = await typeAtTerminal(host, commandsOf(advice), advice);
    if (shows !== undefined) expect(output).toMatch(shows);
  }
  if (shows !== undefined) return;
  await expect.poll(() => remediesOf(asked, advice), soon).not.toContain(proposes);
}

/** Runs a line of the shell, which must succeed, and returns all that it has printed. */
async function typeAtTerminal(
  host: Host,
  line: string,
  { answer = '', env, exitCode: expected = 0 }: Pick<Advice, 'answer' | 'env' | 'exitCode'>,
): Promise<string> {
  // The answer is repeated, because some programs discard what was typed before their question.
  const script = 'while echo "$1"; do sleep 0.5; done 2>/dev/null | script -qec "$2" /dev/null';
  const options = { env: { PATH, NO_COLOR: '1', ...env }, timeoutMs: 300_000 };
  const { exitCode, stdout } = await host.exec(['sh', '-c', script, 'sh', answer, line], options);
  expect(exitCode, `${line}\n${stdout}`).toBe(expected);
  return stdout.replaceAll('\r', '');
}

/** A remedy without the words around its commands. Of two ways, `A, or to …: B`, this is the last one. */
function commandsOf({ proposes, fills = {} }: Advice): string {
  return proposes
    .replace(/^.*: /, '')
    .replaceAll(', then ', ' && ')
    .replace(/[A-Z]{2,}/g, (name) => fills[name] ?? name);
}

async function remediesOf(host: Host, advice: Advice): Promise<readonly (string | undefined)[]> {
  const argv = [
    'env',
    `PATH=${PATH}`,
    'holdfast',
    'code' in advice ? 'status' : 'doctor',
    '--json',
  ];
  const { stdout, stderr } = await host.exec(argv);
  expect(stdout, stderr).toMatch(/"(?:problems|findings)": /);
  const answer: { problems: StatusProblem[]; findings: Finding[] } = JSON.parse(stdout);
  if ('doctor' in advice) {
    return answer.findings.filter(({ text }) => advice.doctor.test(text)).map(({ fix }) => fix);
  }
  return answer.problems
    .filter(({ code }) => code === advice.code)
    .flatMap(({ next, remedies = [] }) => [next, ...remedies.map(({ command }) => command)]);
}
