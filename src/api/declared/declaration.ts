import type { Arguments, Read, Values } from '../../model/arguments/argument.ts';
import type { AccessRole } from '../../model/security/access.ts';
import type { ApiResponse } from '../requests.ts';

/**
 * One request of the control API. It is declared once: its route, the check of its role and arguments, its text in the
 * audit, the call of the client (`client.ask(NAME, ARGUMENTS)`) and its row in docs/reference/api.md follow from the declaration.
 */
export interface Declaration {
  /** Method and path; `{node}` stands for the argument `node`. */
  readonly route: `${'GET' | 'POST' | 'PUT' | 'DELETE'} /v1/${string}`;
  readonly role: AccessRole;
  /** Those that are not in the path are keys of the query of a GET, or of the JSON body of any other method. */
  readonly args?: Arguments;
  /** The error of a combination of valid arguments; undefined: it is valid. */
  readonly check?: (args: Values) => string | undefined;
  /** What it changes, for the audit, in the imperative. A request without this text changes nothing. */
  readonly text?: (args: Values) => string | undefined;
  /** The request as agents know it, if that is not `{ kind: NAME, …ARGUMENTS, by }`. Only changes have `by`. */
  readonly request?: (args: never, by: string) => { readonly kind: string };
  /** The request is answered again after each change of this topic until there is news or the time in `wait` is over. */
  readonly watch?: Topic;
  /** The kind of the answer; without it: `done`. */
  readonly answer?: ApiResponse['kind'] | 'screen';
  /** The answer in docs/reference/api.md, in Markdown; without it: `done`. */
  readonly means?: string;
  /** Largest body in bytes, if it may be larger than usual. */
  readonly bodyMaxBytes?: number;
  /** Time that the answer may take beyond the usual one. */
  readonly takesMs?: number;
}

export type Declarations = Readonly<Record<string, Declaration>>;

/** What clients can wait for: events, changes of sections, or changes of the catalog of services. */
export type Topic = 'events' | 'sections' | 'catalog';

/** The requests that agents get by some declarations. */
export type RequestOf<All> = {
  [Name in keyof All]: All[Name] extends { readonly request: (...args: never) => infer Request }
    ? Request
    : { readonly kind: Name } & (All[Name] extends { readonly args: infer Args }
        ? Read<Args>
        : unknown) &
        (All[Name] extends { readonly text: unknown } ? { readonly by: string } : unknown);
}[keyof All];

/** Where an argument is in an HTTP request. */
export function placeOf(
  { route, args = {} }: Pick<Declaration, 'route' | 'args'>,
  name: string,
): 'path' | 'query' | 'body' | 'if-match' | 'text' {
  if (route.includes(`{${name}}`)) return 'path';
  return args[name]?.in ?? (route.startsWith('GET ') ? 'query' : 'body');
}
