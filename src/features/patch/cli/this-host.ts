import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { programOf } from '../../../api/host-commands.ts';
import { withoutSecrets } from '../../../model/security/redactor.ts';

export interface CommandEnd {
  /** Undefined: it was killed, or could not be started. */
  readonly exitCode: number | undefined;
  /** Such as `ended with exit code 100`. */
  readonly text: string;
  /** Its last lines. */
  readonly output: string;
}

const KEPT_CHARACTERS = 2000;
const KEPT_LINES = 10;
/** A daemon that the command has started may keep its output open. */
const LAST_OUTPUT_MS = 1000;

/**
 * Answers for the questions of package managers. dpkg asks about an edited configuration file whatever the front end is:
 * `confold` keeps the file, unless the command says `--force-confnew`. The other two words are the defaults of dpkg.
 */
const unattended = {
  DEBIAN_FRONTEND: 'noninteractive',
  DPKG_FORCE: 'security-mac,downgrade,confold',
} as const;

/** Runs a command without input, and passes its output on. It is never killed: that would damage the package database. */
export async function runHere(argv: readonly string[], node: string): Promise<CommandEnd> {
  const [file = '', ...words] = programOf(argv);
  const env = { HOME: '/root', ...unattended, ...process.env };
  const child = spawn(file, words, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...env, HOLDFAST_NODE: node },
  });
  let kept = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      process.stdout.write(text);
      kept = (kept + text).slice(-KEPT_CHARACTERS);
    });
  }
  const closed = new Promise((resolve) => child.once('close', resolve));
  const end = await new Promise<Omit<CommandEnd, 'output'>>((resolve) => {
    child.once('error', ({ message }) =>
      resolve({ exitCode: undefined, text: `could not be started: ${message}` }),
    );
    child.once('exit', (code, signal) => {
      const text = code === null ? `was killed by ${signal}` : `ended with exit code ${code}`;
      resolve({ exitCode: code ?? undefined, text });
    });
  });
  await Promise.race([closed, pause(LAST_OUTPUT_MS)]);
  for (const stream of [child.stdout, child.stderr]) stream.destroy();
  const lines = kept.split(/[\r\n]+/).filter((line) => line !== '');
  return { ...end, output: withoutSecrets(lines.slice(-KEPT_LINES).join('\n')) };
}

export function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
}
