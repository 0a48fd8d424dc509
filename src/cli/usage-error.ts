import { nearestWord } from '../base/nearest-word.ts';
import { type CommandClass, flagsOf } from './command-table.ts';
import { describeCommand } from './help/help.ts';
import { UserError } from './user-error.ts';

/** Errors of the framework's parser, as far as they are looked at (@oclif/core, `parser/errors`). */
interface ParseError extends Error {
  readonly args?: readonly { readonly name: string; readonly description?: string }[];
}

/**
 * A wrong command line as one line with the right usage; the framework reports it in several, without it. Any other
 * error stays as it is.
 */
export function usageError(error: unknown, name: string, command: CommandClass): unknown {
  if (!(error instanceof Error)) return error;
  const { message, args = [] } = error as ParseError;
  const { usage } = describeCommand(name, command);
  const refuse = (text: string, hint = `holdfast ${usage}`): UserError =>
    new UserError('bad-request', text, hint, error);
  const [missing] = args;
  if (/^Missing \d+ required arg/.test(message) && missing !== undefined) {
    return refuse(
      `${missing.name.toUpperCase()} is missing: ${missing.description ?? missing.name}`,
    );
  }
  const flag = /Missing required flag (\S+)/.exec(message)?.[1];
  if (flag !== undefined) {
    const meaning = flagsOf(command)[flag]?.description;
    return refuse(`--${flag} is missing${meaning === undefined ? '' : `: ${meaning}`}`);
  }
  const strange = /^Nonexistent flags?: ([^\n,=]+)/.exec(message)?.[1];
  if (strange !== undefined) {
    const known = [...Object.keys(flagsOf(command)), 'json', 'help'].map((it) => `--${it}`);
    const near = nearestWord(strange, known);
    const hint = near === undefined ? `holdfast ${name} --help` : `did you mean ${near}?`;
    return refuse(`holdfast ${name} has no flag ${strange}`, hint);
  }
  const more = /^Unexpected arguments?: ([^\n]+)/.exec(message)?.[1];
  if (more !== undefined) return refuse(`unexpected argument '${more}'`);
  return valueError(message, name, command, refuse) ?? error;
}

/** With the lines that are put around it for a flag, and without for an argument. */
const integerPattern: RegExp =
  /^(?:Parsing --(\S+) \n\t)?Expected an integer(?: (greater|less) than or equal to (\S+))? but received: (.*)/;

/** A flag or argument whose value is missing or wrong. */
function valueError(
  message: string,
  name: string,
  command: CommandClass,
  refuse: (text: string, hint?: string) => UserError,
): UserError | undefined {
  const bare = /^Flag --(\S+) expects a value/.exec(message)?.[1];
  if (bare !== undefined) {
    const flag = flagsOf(command)[bare];
    const meaning = flag?.description === undefined ? '' : `: ${flag.description}`;
    const value = flag?.type === 'option' ? (flag.helpValue ?? 'VALUE') : 'VALUE';
    return refuse(`--${bare} needs a value${meaning}`, `holdfast ${name} --${bare} ${value}`);
  }
  const number = integerPattern.exec(message);
  if (number !== null) {
    const [, flag, side, limit, value] = number;
    const bound =
      side === undefined ? '' : ` of at ${side === 'greater' ? 'least' : 'most'} ${limit}`;
    const place = flag === undefined ? '' : `--${flag}: `;
    return refuse(`${place}'${value}' is not a whole number${bound}`);
  }
  const choice = /^Expected (?:--(\S+?)=)?(.*) to be one of: ([^\n]*)/.exec(message);
  if (choice === null) return undefined;
  const [, flag, value = '', options = ''] = choice;
  const near = nearestWord(value, options.split(', '));
  const text = `${flag === undefined ? '' : `--${flag}: `}'${value}' is not one of ${options}`;
  return near === undefined ? refuse(text) : refuse(text, `did you mean ${near}?`);
}
