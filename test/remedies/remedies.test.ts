/** Each problem is made in a simulated cluster, and the command that is proposed for it is typed as it is printed. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { Finding } from '../../src/cli/doctor/finding.ts';
import type { Explanation } from '../../src/explain/explain.ts';
import { runAtTerminal } from '../cli/support/run-command.ts';
import { commandLinesIn } from './commands-in.ts';
import { type RemedyCase, Scene } from './scene.ts';
import { inSimulation, looks, onHosts } from './table.ts';

/** In simulated time. The second is short, so that no problem ends by itself. */
const APPEARS_MS = 180_000;
const ENDS_MS = 8000;
const STEP_MS = 2000;

let scene: Scene | undefined;
afterEach(async () => {
  vi.unstubAllEnvs();
  await scene?.served.stop();
});

/** What is proposed for the problem of a case now; nothing if the problem is not there. */
async function proposals({ served }: Scene, item: RemedyCase): Promise<readonly string[]> {
  if ('status' in item) {
    return problemsOf(served.status)
      .filter(({ code }) => code === item.status)
      .flatMap(({ next = '', remedies = [] }) => [next, ...remedies.map(({ command }) => command)]);
  }
  if ('line' in item) {
    const { out } = await served.run(...screenOf(item));
    return item.line.test(out) && out.includes(item.proposes) ? [item.proposes] : [];
  }
  if ('doctor' in item) {
    const { findings } = JSON.parse((await served.run('doctor', '--json')).out);
    return (findings as Finding[])
      .filter(({ text }) => item.doctor.test(text))
      .map(({ fix }) => fix);
  }
  const answer = JSON.parse((await served.run('why', item.why, '--json')).out);
  const { reason, causes, command = '' } = answer.explanation as Explanation;
  return JSON.stringify([reason, causes]).includes(`"rule":"${item.rule}"`) ? [command] : [];
}

async function until(here: Scene, withinMs: number, isSo: () => Promise<boolean>): Promise<void> {
  for (let waitedMs = 0; waitedMs < withinMs && !(await isSo()); waitedMs += STEP_MS) {
    here.wait(STEP_MS);
  }
}

function screenOf(item: RemedyCase): readonly string[] {
  if ('status' in item || 'line' in item) return ['status', '--all'];
  return 'doctor' in item ? ['doctor'] : ['why', item.why];
}

function signOf(item: RemedyCase): string {
  if ('status' in item) return item.status;
  if ('why' in item) return item.rule;
  return ('line' in item ? item.line : item.doctor).source;
}

function titleOf(item: RemedyCase): string {
  return `${screenOf(item)[0]}, ${signOf(item)}: ${item.proposes}`;
}

describe('a command that is proposed', () => {
  test.each(inSimulation.map((item) => [titleOf(item), item] as const))('%s', async (_, item) => {
    const here = await Scene.start(item);
    scene = here;
    const { served } = here;
    const { cause = [], proposes, answer = 'yes' } = item;
    const fills: RemedyCase['fills'] = { FILE: here.file, ...item.fills };
    await (typeof cause === 'function' ? cause(here) : here.type(...cause));
    if (item.isBrief !== true) here.wait(STEP_MS);
    const isProposed = async (): Promise<boolean> =>
      (await proposals(here, item)).includes(proposes);
    await until(here, APPEARS_MS, isProposed);
    const screen = (await served.run(...screenOf(item))).out;
    expect(await proposals(here, item), screen).toContain(proposes);
    expect(screen.replace(/\s+/g, ' ')).toContain(proposes);

    const ofHost =
      /^(?:(?:.*; otherwise )?on \w+: )?((?!holdfast)(?:journalctl|systemctl|df) .*)/.exec(
        proposes,
      )?.[1];
    // A simulated host has no shell: the tests on machines execute these.
    if (ofHost !== undefined) {
      return expect([...looks, ...onHosts.map((other) => other.proposes)]).toContain(ofHost);
    }
    await item.before?.(here);
    const [[, ...words] = []] = commandLinesIn(proposes);
    const typed = words.map((word) => word.replace(/[A-Z]{2,}/, (name) => fills[name] ?? name));
    const { out, error } = await runAtTerminal(served.socket(), answer, ...typed);
    expect(error).toBe('');
    if (item.shows !== undefined) {
      expect(out).toMatch(item.shows);
      if (item.repair === undefined) return;
      await item.repair(here);
    }
    await until(here, ENDS_MS, async () => !(await isProposed()));
    expect(await proposals(here, item), out).not.toContain(proposes);
    if ('why' in item) here.cluster.untilActive([item.why], ENDS_MS);
  });
});
