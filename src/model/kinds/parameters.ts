import { nearestWord } from '../../base/nearest-word.ts';
import type { AgentActionAdvice, AgentMetadata, AgentParameter } from '../agents/agent-metadata.ts';
import { CHECK_KEYS_LEVEL } from '../levels.ts';

export type Texts = Readonly<Record<string, string>>;

/** One parameter of a kind of resource, for the reader of the configuration, `resource describe` and the roles. */
export interface KindParameter
  extends Partial<Pick<AgentParameter, 'type' | 'values' | 'default' | 'uniqueGroup'>> {
  /** `env.NAME` stands for each name that begins with `env.`. */
  readonly name: string;
  readonly summary: string;
  /** Present if the parameter is required: an example of its value. */
  readonly requiredLike?: string;
  /**
   * What the roles below `operate` may see: the whole value, or the first part that matches. Commands compute warnings from
   * the parameters that they get, so each one that a warning depends on must be public.
   */
  readonly public?: true | RegExp;
  /** The feature level from which every node knows it. A required parameter gives a new kind its level. */
  readonly level?: number;
  /** The value is `yes` or `no`; the configuration may also say `true` or `off`. */
  readonly isSwitch?: true;
}

export interface ParameterProblem {
  readonly key: string;
  readonly message: string;
  readonly hint?: string | undefined;
}

/** The public part of a check: it may be a port, and otherwise is a URL or a command line. */
export const publicCheck: RegExp = /^(?:[\w.-]+:)?\d+$|^image$/;

/** The settings of `health:` for the check in a parameter, such as `ready-status` for `ready`. */
export function demandParameters(check: string): readonly KindParameter[] {
  const parameters: readonly KindParameter[] = [
    { name: 'status', summary: 'HTTP status that the check expects', default: '200-399' },
    { name: 'text', summary: 'Text that the body of its answer must contain' },
    { name: 'host', summary: 'Name for its header Host and for the certificate' },
    { name: 'ca', summary: 'File on the node with the CA of that certificate' },
    { name: 'verify', summary: 'no: any certificate passes', default: 'yes', isSwitch: true },
  ];
  return parameters.map((it) => ({
    ...it,
    name: `${check}-${it.name}`,
    level: CHECK_KEYS_LEVEL,
    public: true,
  }));
}

export const shellParameter: KindParameter = {
  name: 'shell',
  summary: 'Run the command by sh -c',
  type: 'select',
  values: ['yes', 'no'],
  default: 'no',
  public: true,
  isSwitch: true,
};

export const userParameter: KindParameter = {
  name: 'user',
  summary: 'User of the command',
  default: 'root',
  public: true,
};

/** `env.` for `env.NAME`; undefined: the parameter has one name. */
export function prefixOf({ name }: KindParameter): string | undefined {
  return /^(.+\.)NAME$/.exec(name)?.[1];
}

/** The parameter that a key is, or most likely means. `setting.jit` means `settings.jit`. */
export function meantParameter(
  key: string,
  declared: readonly KindParameter[],
): string | undefined {
  const name = key.slice(key.indexOf('.') + 1);
  const prefixes = declared.flatMap((it) => prefixOf(it) ?? []);
  const prefix =
    name === key ? undefined : nearestWord(key.slice(0, key.indexOf('.') + 1), prefixes);
  const plain = declared.filter((it) => prefixOf(it) === undefined).map((it) => it.name);
  return prefix === undefined ? nearestWord(key, plain) : prefix + name;
}

/** The metadata of an agent that does not describe itself. */
export function builtInMetadata(
  head: Pick<AgentMetadata, 'name' | 'version' | 'summary'>,
  parameters: readonly KindParameter[] = [],
): AgentMetadata {
  return {
    ...head,
    parameters: parameters.map((parameter) => ({
      name: parameter.name,
      summary: parameter.summary,
      required: parameter.requiredLike !== undefined,
      reloadable: false,
      uniqueGroup: parameter.uniqueGroup,
      type: parameter.type ?? 'string',
      values: parameter.values ?? [],
      default: parameter.default,
    })),
    actions: [
      action('start', 60_000),
      action('stop', 60_000),
      action('monitor', 20_000, 10_000),
      action('validate-all', 20_000),
    ],
  };
}

function action(name: string, timeoutMs: number, intervalMs?: number): AgentActionAdvice {
  return { name, timeoutMs, intervalMs, depth: undefined, role: undefined };
}
