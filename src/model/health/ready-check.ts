import type { Texts } from '../kinds/parameters.ts';
import { splitWords } from '../text/words.ts';
import { type Demands, rareQuestion } from './health-checks.ts';
import { type HealthForm, readHealthForm, type WrongForm } from './health-form.ts';
import type { Question } from './question.ts';

export type AskedForm = Exclude<HealthForm, { readonly kind: 'command' | 'off' }>;

/** A check among the parameters of a resource: `ready` of a process, `health` of a container. Its command has no shell. */
export type ReadyCheck =
  | AskedForm
  /** `otherwise` is asked if the program does not exist: `/healthcheck` may be a program or the path of a URL. */
  | { readonly kind: 'command'; readonly argv: readonly string[]; readonly otherwise?: AskedForm };

const wholeUrl = /^https?:\/\/[^/:]/;
/** No program that checks something has such a name: it is a mistyped port or URL. */
const noProgram =
  /^(?:[^\s/]*:|[\d\s.,+-]*$|\d\w*(?:\/udp)?$|localhost\/|[“„‘]|(?:on|yes|tcp|udp|ping)$)/;

/** These checks accept each spelling of a URL or a host that browsers do, such as `127.1`. */
function usualSpelling(text: string): string {
  const [, host, port] = /^([\w.-]+|\[.*\])(:\d+)$/.exec(text) ?? [];
  const url = host ? URL.parse(`http://${host}`) : wholeUrl.test(text) && URL.parse(text);
  if (!url) return text;
  if (url.hostname === '[::]') url.hostname = '[::1]';
  return host ? `tcp://${url.hostname}${port}` : url.href;
}

/** Reads the line as `health:` does, except that each line that can name a program does so. Undefined: `off`. */
export function readReady(text: string): ReadyCheck | WrongForm | undefined {
  const form = readHealthForm(usualSpelling(text));
  const argv = splitWords(text);
  const command = argv && ({ kind: 'command', argv } as const);
  if (form.kind === 'command' || text === 'false') return command;
  if (form.kind === 'off') return undefined;
  if (form.kind === 'wrong') return command === undefined || noProgram.test(text) ? form : command;
  return command && /^\/[^?]*[^?/]$/.test(text.trim()) ? { ...command, otherwise: form } : form;
}

/** Whether nodes below `CHECK_LINE_LEVEL` would read the line differently. They know ports, whole URLs, sockets and commands. */
export function isNewerReady(text: string): boolean {
  const check = readReady(text);
  if (check?.kind === 'command') return check.otherwise !== undefined;
  const isKnown = wholeUrl.test(text) ? URL.canParse(text) : /^unix:|^(?:[^/\s]+:)?\d+$/.test(text);
  return !isKnown && check?.kind !== 'wrong';
}

/** There is no floating address to ask, so a written name is looked up. */
export function readyAddress(form: AskedForm): string {
  return ('host' in form ? form.host : undefined) ?? '127.0.0.1';
}

/** The values of `demandParameters` for the check in the parameter `name`. */
export function demandsIn(parameters: Texts, name: string): Demands {
  const [status, text, host, ca, verify] = ['status', 'text', 'host', 'ca', 'verify'].map(
    (key) => parameters[`${name}-${key}`],
  );
  return { status, text, host, ca, verify: verify === 'no' ? false : undefined };
}

export function readyQuestion(form: AskedForm, timeoutMs: number, written: Demands = {}): Question {
  const question = rareQuestion({ form, timeoutMs, written }, readyAddress(form));
  if (question.kind !== 'http' || form.kind !== 'https' || form.host === undefined) return question;
  if (question.tls?.trusts !== 'dates') return question;
  return { ...question, tls: { ...question.tls, trusts: 'system' } };
}
