import { ArgumentFault } from '../../../model/arguments/argument.ts';
import { isName, type NodeId, nodeId } from '../../../model/ids.ts';
import type { Base } from '../model/tree.ts';
import type { FileCheck, TurnEnd } from '../model.ts';

/** No entry of the log grows beyond this. */
const VALUE_MAX_CHARS = 16_000;

const isTexts = (...values: readonly unknown[]): boolean =>
  values.every((value) => value === undefined || typeof value === 'string');

function checked<T>(value: unknown, key: string, isValid: boolean): T {
  const isRecord = typeof value === 'object' && value !== null && !Array.isArray(value);
  if (isRecord && isValid && JSON.stringify(value).length <= VALUE_MAX_CHARS) return value as T;
  throw new ArgumentFault(`${key} is not as an agent writes it`);
}

export function readNodeName(value: unknown, key: string): NodeId {
  if (typeof value === 'string' && isName(value)) return nodeId(value);
  throw new ArgumentFault(`${key} must be names of nodes`);
}

export function readBase(value: unknown, key: string): Base {
  const { digest, index, former = [] } = Object(value);
  const hasFormer = Array.isArray(former) && isTexts(...former);
  return checked(
    value,
    key,
    typeof digest === 'string' && Number.isSafeInteger(index) && hasFormer,
  );
}

export function readCheck(value: unknown, key: string): FileCheck {
  const { digest, unreadable, linked, failure, packages, certificate } = Object(value);
  const { path, expiresMs, warnsFromMs } = Object(certificate);
  const hasTimes = certificate === undefined || [expiresMs, warnsFromMs].every(Number.isFinite);
  const hasTexts = isTexts(digest, unreadable, linked, failure, packages, path);
  return checked(value, key, hasTimes && hasTexts);
}

export function readTurnEnd(value: unknown, key: string): TurnEnd {
  const { kind, changed, service, savedIn, text } = Object(value);
  const isValid =
    kind === 'done'
      ? Number.isSafeInteger(changed) &&
        ['reloaded', 'not-running', 'not-reloaded'].includes(service) &&
        isTexts(savedIn)
      : ['waits', 'refused', 'harmed'].includes(kind) && typeof text === 'string';
  return checked(value, key, isValid);
}
