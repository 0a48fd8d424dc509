import { boolean, custom, integer, string } from '@oclif/core/flags';
import type { BooleanFlag, OptionFlag } from '@oclif/core/interfaces';
import { parseDuration } from '../model/text/duration.ts';
import { UserError } from './user-error.ts';

/** The time of `--wait` without a value. */
export const WAIT_DEFAULT = '60s';

/** The milliseconds of a duration on the command line. */
export function durationArgument(text: string, flag: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined) return ms;
  throw new UserError('bad-request', `${flag}: '${text}' is not a duration`, `${flag}=30s`);
}

export function durationFlag(flag: string, description: string): OptionFlag<number | undefined> {
  return custom<number>({
    description,
    helpValue: 'DURATION',
    parse: async (text) => durationArgument(text, `--${flag}`),
  })();
}

export function waitFlag(): OptionFlag<number | undefined> {
  return custom<number>({
    description: `wait until the cluster has settled, with a timeout (${WAIT_DEFAULT})`,
    helpValue: `[=${WAIT_DEFAULT}]`,
    parse: async (text) => durationArgument(text, '--wait'),
  })();
}

/** `--lines` and `-n` of commands that list the newest of something. */
export function linesFlag(usual: number, max: number, when = ''): OptionFlag<number> {
  const description = `number of lines to show${when}`;
  return integer({ char: 'n', description, default: usual, min: 1, max });
}

/** A flag that is there or not. */
export function switchFlag(description: string, char?: 'f' | 'y'): BooleanFlag<boolean> {
  return boolean({ description, ...(char === undefined ? {} : { char }), default: false });
}

export function dryRunFlag(): BooleanFlag<boolean> {
  return switchFlag('show what would happen and change nothing');
}

export function safeFlag(): BooleanFlag<boolean> {
  return switchFlag('refuse if other resources would stop or lose their promoted copy');
}

export function typedFlag(): OptionFlag<string | undefined> {
  return string({ description: 'repeat the name of the node, for use without a terminal' });
}

export function yesFlag(): BooleanFlag<boolean> {
  return switchFlag('do not ask', 'y');
}
