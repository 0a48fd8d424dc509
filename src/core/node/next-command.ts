import type { ApiResponse, ErrorCode } from '../../api/requests.ts';
import type { Command } from '../../model/command.ts';
import { objectionTo } from '../store/objections.ts';
import type { Unstamped } from './context.ts';

/** What the leader does about a request: it appends a command to the log, or answers immediately. */
export type Next =
  | { readonly kind: 'append'; readonly command: Unstamped<Command> }
  | { readonly kind: 'answer'; readonly response: ApiResponse };

export function append(command: Unstamped<Command>): Next {
  return { kind: 'append', command };
}

export function refuse(code: ErrorCode, message: string, hint?: string): Next {
  return { kind: 'answer', response: errorResponse(code, message, hint) };
}

/** The refusal of a command that the store would object to. */
export function objected(...asked: Parameters<typeof objectionTo>): Next | undefined {
  const objection = objectionTo(...asked);
  return objection && refuse('unsafe', objection.text, objection.hint);
}

export function unchanged(index: number): Next {
  return { kind: 'answer', response: { kind: 'done', changed: false, index, plan: undefined } };
}

export function errorResponse(code: ErrorCode, message: string, hint?: string): ApiResponse {
  return { kind: 'error', code, message, hint };
}
