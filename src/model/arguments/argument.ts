import type { NodeId, ResourceId } from '../ids.ts';

/** The declared arguments of a request of the control API, by name. */
export type Arguments = Readonly<Record<string, Argument>>;

/** Returns a value as the code takes it, or throws an `ArgumentFault`. It must accept its own results. */
export type Reader<T> = (value: unknown, key: string) => T;

/** A value in a request is wrong; the message says which one, and what it must be. */
export class ArgumentFault extends Error {}

/** The values of arguments by name, before or after they are read. */
export type Values = Readonly<Record<string, unknown>>;

export type Argument = ArgumentType & {
  /** The argument's key in the query or body, if that is not its name. */
  readonly key?: string;
  /** Where it is, if not in the usual place. `text`: it is the whole body. */
  readonly in?: 'query' | 'if-match' | 'text';
  /** The argument may be missing, and has no default. */
  readonly optional?: true;
  readonly default?: unknown;
  /** A description for docs/reference/api.md, in Markdown. */
  readonly means?: string;
};

type ArgumentType =
  | { readonly type: keyof Types }
  /** The name of such a thing: `farm`. */
  | { readonly nameOf: string }
  /** One of these words. */
  | { readonly choice: readonly string[] }
  /** A whole number between two bounds, or its digits. */
  | { readonly whole: readonly [min: number, max: number] }
  /** A list of at most `max` items. */
  | { readonly listOf: Reader<unknown>; readonly max?: number }
  /** A type that only one feature has. */
  | { readonly read: Reader<unknown> };

export interface Types {
  readonly node: NodeId;
  readonly resource: ResourceId;
  readonly agent: string;
  /** Name of an attribute, and of an operation. */
  readonly attribute: string;
  readonly operation: string;
  readonly flag: boolean;
  /** A key without a value in a query. */
  readonly switch: boolean;
  readonly text: string;
  /** One line about a change of the configuration. */
  readonly change: string;
  readonly texts: Readonly<Record<string, string>>;
  readonly list: readonly unknown[];
  /** Absolute path on the asked node. */
  readonly path: string;
  /** Where an earlier page of a journal ended. */
  readonly place: string;
  /** Any whole number that is not negative. */
  readonly number: number;
  /** Any whole number of JSON. */
  readonly integer: number;
  /** A text that accompanies a request; a value of another type counts as none. */
  readonly remark: string | undefined;
}

type Value<A> = A extends { readonly type: infer Type extends keyof Types }
  ? Types[Type]
  : A extends { readonly choice: readonly (infer Word)[] }
    ? Word
    : A extends { readonly read: Reader<infer T> }
      ? T
      : A extends { readonly listOf: Reader<infer T> }
        ? readonly T[]
        : A extends { readonly nameOf: string }
          ? string
          : number;

type Missing<A> = A extends { readonly optional: true } ? undefined : never;

/** Arguments as the server has read them. */
export type Read<Args> = string extends keyof Args
  ? Values
  : { readonly [Name in keyof Args]: Value<Args[Name]> | Missing<Args[Name]> };

type MayBeMissing = { readonly optional: true } | { readonly default: unknown };
type Plain<A> = A extends { readonly type: 'node' | 'resource' } ? string : Value<A>;

/** Arguments as a client gives them. */
export type Given<Args> = {
  readonly [Name in keyof Args as Args[Name] extends MayBeMissing ? never : Name]: Plain<
    Args[Name]
  >;
} & {
  readonly [Name in keyof Args as Args[Name] extends MayBeMissing ? Name : never]?:
    | Plain<Args[Name]>
    | undefined;
};
