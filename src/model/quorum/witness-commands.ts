import type { Command } from '../command.ts';
import { isName } from '../ids.ts';

type Check = (value: unknown) => boolean;
type Shape = Readonly<Record<string, Check>>;

const isNumber: Check = (value) => typeof value === 'number' && Number.isFinite(value);
const isNodeName: Check = (value) => typeof value === 'string' && isName(value);
const isFlag: Check = (value) => typeof value === 'boolean';
const isLine: Check = (value) => typeof value === 'string' && /^\P{Cc}{0,2000}$/u.test(value);
const isHost: Check = (value) =>
  typeof value === 'string' && /^\w[\w.:%-]*$|^:[\w.:%]+$/.test(value);

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every(check);
}

/** An object with these fields and no others. */
function objectOf(shape: Shape): Check {
  return (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.keys(value).every((key) => Object.hasOwn(shape, key)) &&
    Object.entries(shape).every(([key, check]) => check((value as Record<string, unknown>)[key]));
}

type Common = 'kind' | 'node' | 'atMs' | 'passedOn';
type FieldOf<Kind> = Exclude<keyof Extract<Command, { readonly kind: Kind }>, Common>;

/** The type names every field, so that a new one cannot be forgotten here. */
function commandOf<Kind extends Command['kind']>(
  kind: Kind,
  fields: Readonly<Record<FieldOf<Kind>, Check>>,
): readonly [Kind, Check] {
  return [kind, objectOf({ kind: isLine, node: isNodeName, atMs: optional(isNumber), ...fields })];
}

const isAddress = objectOf({
  link: isNodeName,
  host: isHost,
  port: isNumber,
  number: optional(isNumber),
});

const shapes = new Map<unknown, Check>([
  commandOf('lead', { term: isNumber }),
  commandOf('join', {
    previous: isNumber,
    putDown: optional(isNumber),
    isAfterBoot: optional(isFlag),
    isAfterCrash: optional(isFlag),
    alone: (value) => value === undefined,
    isPaused: optional(isFlag),
    addresses: listOf(isAddress),
    selfStopMs: isNumber,
    watchdogMs: optional(isNumber),
    watchdogResetMs: optional(isNumber),
    version: isLine,
    level: optional(isNumber),
  }),
  commandOf('program', { version: isLine, level: isNumber, diskTrouble: optional(isLine) }),
  commandOf('shared-witness', {}),
  commandOf('leaving', { incarnation: isNumber, on: isFlag, keepsReleased: optional(isFlag) }),
  commandOf('leave', { incarnation: isNumber }),
  commandOf('lost', {
    incarnation: isNumber,
    silentMs: optional((value) => value === 'unknown' || isNumber(value)),
  }),
  commandOf('down', {
    incarnation: isNumber,
    proof: (value) => value === 'lease',
    by: (value) => value === undefined,
  }),
]);

/** A command about one member. */
export type WitnessCommand = Command & { readonly node: string };

/**
 * Whether a shared witness may write this command while it leads: it says who is a member, and contains nothing that a
 * node executes. The value may come from an attacker, so every field is checked.
 */
export function isWitnessCommand(value: unknown): value is WitnessCommand {
  return shapes.get((value as Partial<Command> | undefined)?.kind)?.(value) ?? false;
}

/** The same for a voter set. */
export const isVoterSet: Check = objectOf({
  voters: listOf(isNodeName),
  learners: listOf(isNodeName),
  atMs: optional(isNumber),
});
