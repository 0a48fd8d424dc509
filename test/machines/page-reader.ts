import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { holdfast } from './machine-cluster.ts';

/** For `vi.waitFor`. It only bounds what hangs. */
export const eventually = { timeout: 240_000, interval: 2000 } as const;

/** `alpha# COMMAND`, `alpha,bravo# COMMAND` or `client$ COMMAND`, with the lines of its output. */
const stepPattern = /^ {4}([a-z,]+)[#$] (.*)\n((?: {4}(?![a-z,]+[#$] ).*\n)*)/gm;
const isRewriting = process.env.HOLDFAST_REWRITE === '1';
const pageNetwork = '192.0.2.';
const labNetwork = '10.77.0.';

interface StepOptions {
  /** The lines that the page shows, by default all. `…` stands for the others. */
  readonly shown?: RegExp;
  readonly exitCode?: number;
  /** What the user answers to its prompts. */
  readonly input?: string;
}

/** A user who types the commands of a tutorial in their order. `HOLDFAST_REWRITE=1` writes their outputs into it. */
export class PageReader {
  /** The host that plays each server of the page, where the cluster chooses the roles. */
  cast: ReadonlyMap<string, string> = new Map();
  readonly #lab: Lab;
  readonly #page: string;
  readonly #steps: readonly RegExpExecArray[];
  #typed = 0;
  /** The `export` lines of the client, which hold for its later commands. */
  #exports = '';

  constructor(lab: Lab, page: string) {
    this.#lab = lab;
    this.#page = page;
    this.#steps = [...readPage(page).matchAll(stepPattern)];
  }

  /** The commands that were not typed yet. */
  get left(): readonly string[] {
    return this.#steps.slice(this.#typed).map(([, , command = '']) => command);
  }

  /** The host that the page calls so. */
  host(name: string): Host {
    return this.#lab.host(renamed(name, this.cast));
  }

  /** Gives alpha the package file and SSH to all servers, and each server the script that cuts it off. */
  async prepare(deb: string): Promise<void> {
    const alpha = this.#lab.host('alpha');
    await alpha.copyIn(deb, '/srv/holdfast_download.deb');
    await alpha.copyIn(sshKeyFile(this.#lab.directory), '/srv/key');
    await this.type('alpha', 'install -m 600 key ~/.ssh/id_ed25519');
    const [, script = ''] = /^```sh\n(.*?)^```$/ms.exec(readPage('first-hour.md')) ?? [];
    const options = '-o StrictHostKeyChecking=accept-new -o ConnectionAttempts=60';
    for (const host of this.#lab.hosts) {
      await host.writeFile('/srv/cut.sh', script);
      await this.type('alpha', `ssh ${options} root@${host.name} true`);
    }
  }

  /** Types the next command, which must contain these words, and compares its output with the page. Returns all of it. */
  async next(words: string, { shown, exitCode, input }: StepOptions = {}): Promise<string> {
    const index = this.#typed++;
    const [, places = '', command = '', written = ''] = this.#steps[index] ?? [];
    expect(command, `the next command of ${this.#page}`).toContain(words);
    let output = '';
    for (const place of places.split(','))
      output += await this.type(
        place,
        input === undefined ? command : `setsid -w ${command} <<<'${input}'`,
        exitCode,
      );
    console.log(`${places}: ${command}\n${output}`);
    const block = excerpt(output, shown);
    if (isRewriting) this.#rewrite(index, block);
    else expect.soft(steady(block), `${command}\n${output}`).toEqual(steady(written));
    return output;
  }

  /** Runs any command. Place, command and output have the names and addresses of the page. */
  async type(place: string, command: string, exitCode = 0): Promise<string> {
    const line = renamed(command, this.cast).replaceAll(pageNetwork, labNetwork);
    // Each command has its own shell, so one in the background is waited for. It may last several tests.
    const [script, timeoutMs] = line.endsWith('&')
      ? [`${line} wait`, 2_400_000]
      : [line, 400_000 * this.#lab.slow];
    const result = await (place === 'client'
      ? this.#lab.execOutside(
          [
            'bash',
            '-c',
            `exec 2>&1; cd "$1"\n${this.#exports}${script}`,
            'bash',
            this.#lab.directory,
          ],
          { timeoutMs },
        )
      : this.host(place).exec(['bash', '-c', `exec 2>&1; export HOME=~root; cd /srv\n${script}`], {
          timeoutMs,
        }));
    if (line.startsWith('export ')) this.#exports += `${line}\n`;
    expect(result.exitCode, `${line}\n${result.stdout}`).toBe(exitCode);
    const roles = new Map([...this.cast].map(([role, host]) => [host, role]));
    return renamed(result.stdout, roles).replaceAll(labNetwork, pageNetwork);
  }

  /** Repeats a command until its output matches. */
  until(place: string, command: string, wanted: RegExp | string): Promise<string> {
    return vi.waitFor(async () => {
      const output = await this.type(place, command);
      expect(output).toMatch(wanted);
      return output;
    }, eventually);
  }

  /** Waits until all nodes are members, and none has a problem or work left. */
  async untilCalm(check?: (status: StatusReport) => void): Promise<void> {
    await vi.waitFor(async () => {
      for (const host of this.#lab.hosts) {
        const { status, problems }: { status: StatusReport; problems: StatusProblem[] } =
          JSON.parse(await holdfast(host, 'status', '--json'));
        const presences = status.facts.members.map(({ presence }) => presence);
        expect(presences).toEqual(this.#lab.hosts.map(() => 'joined'));
        expect(status.facts.orders).toEqual([]);
        expect(problems.filter(({ severity }) => severity !== 'note')).toEqual([]);
        check?.(status);
      }
    }, eventually);
  }

  #rewrite(index: number, block: string): void {
    let count = 0;
    const text = readPage(this.#page).replaceAll(stepPattern, (step) =>
      count++ === index ? `${step.split('\n')[0]}\n${block}` : step,
    );
    writeFileSync(pathOf(this.#page), text);
  }
}

function pathOf(page: string): string {
  return join(projectRoot, 'docs/start', page);
}

function readPage(page: string): string {
  return readFileSync(pathOf(page), 'utf8');
}

/** Two names that stand together stay in alphabetical order, as holdfast prints them. */
function renamed(text: string, names: ReadonlyMap<string, string>): string {
  return text
    .replaceAll(/\w+/g, (word) => names.get(word) ?? word)
    .replaceAll(/(\w+) and (\w+)/g, (both, one: string, other: string) =>
      names.has(one) && names.has(other) && one > other ? `${other} and ${one}` : both,
    );
}

/** The indented lines for the page. */
function excerpt(output: string, shown = /./): string {
  return output
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => (shown.test(line) ? line.trimEnd() : '…'))
    .filter((line, index, all) => line !== '…' || all[index - 1] !== '…')
    .map((line) => `    ${line}\n`)
    .join('');
}

/** The lines without what differs between runs: numbers, units of time, widths of columns, omissions and repetitions. */
function steady(block: string): readonly string[] {
  const lines = block
    .replaceAll(/\d+(?:\.\d+)?(?: ?(?:ms|s|min)\b)?/g, 'N')
    .split('\n')
    .map((line) => line.trim().replaceAll(/ +/g, ' '));
  return [...new Set(lines)].filter((line) => line !== '' && line !== '…');
}
