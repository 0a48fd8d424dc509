import type { Question } from '../../forecast/question.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { isName, nodeId, resourceId } from '../../model/ids.ts';
import { parseDuration } from '../../model/text/duration.ts';
import { parseUtc } from '../../model/text/utc-time.ts';
import { UserError } from '../user-error.ts';

/** The flags of `simulate` that ask something. */
export interface QuestionFlags {
  readonly file: string | undefined;
  readonly fail: readonly string[] | undefined;
  readonly 'fail-resource': readonly string[] | undefined;
  readonly standby: readonly string[] | undefined;
  readonly grant: readonly string[] | undefined;
  readonly revoke: readonly string[] | undefined;
  readonly at: string | undefined;
}

/** The question that the flags ask. nowMs: the time of the state. config: the configuration of `file`. */
export function readQuestion(
  flags: QuestionFlags,
  nowMs: number,
  config: ClusterConfig | undefined,
): Question {
  const { fail = [], standby = [], grant = [], revoke = [], at } = flags;
  const both = grant.find((ticket) => revoke.includes(ticket));
  if (both !== undefined) {
    throw new UserError('bad-request', `ticket ${both} cannot be both granted and revoked`);
  }
  return {
    config,
    fail: fail.map((name) => nodeId(checked(name, '--fail', 'node'))),
    failResources: (flags['fail-resource'] ?? []).map(readFailure),
    standby: standby.map((name) => nodeId(checked(name, '--standby', 'node'))),
    tickets: [
      ...grant.map((name) => ({ ticket: checked(name, '--grant', 'ticket'), granted: true })),
      ...revoke.map((name) => ({ ticket: checked(name, '--revoke', 'ticket'), granted: false })),
    ],
    atMs: at === undefined ? undefined : readTime(at, nowMs),
  };
}

/** The assumption in words, such as `if bravo failed`; empty if there is none. */
export function questionText(flags: QuestionFlags): string {
  const { file, fail = [], standby = [], grant = [], revoke = [], at } = flags;
  const parts = [
    ...(file === undefined ? [] : [`the configuration were that of ${file}`]),
    ...standby.map((name) => `${name} were on standby`),
    ...grant.map((name) => `ticket ${name} were granted`),
    ...revoke.map((name) => `ticket ${name} were revoked`),
    ...(flags['fail-resource'] ?? []).map((text) => `${text.replace('@', ' on ')} failed`),
    ...fail.map((name) => `${name} lost its power`),
    ...(at === undefined ? [] : [`it were ${at.startsWith('+') ? `${at.slice(1)} later` : at}`]),
  ];
  return parts.length === 0 ? '' : `if ${parts.join(' and ')}`;
}

/** `web` or `web@bravo`. */
function readFailure(text: string): Question['failResources'][number] {
  const [resource = '', node, ...rest] = text.split('@');
  if (rest.length > 0) {
    throw new UserError('bad-request', `--fail-resource: '${text}' has more than one @`);
  }
  return {
    resource: resourceId(checked(resource, '--fail-resource', 'resource')),
    node: node === undefined ? undefined : nodeId(checked(node, '--fail-resource', 'node')),
  };
}

function checked(name: string, flag: string, what: string): string {
  if (isName(name)) return name;
  throw new UserError('bad-request', `${flag}: '${name}' is not a valid ${what} name`);
}

function readTime(text: string, nowMs: number): number {
  const spanMs = text.startsWith('+') ? parseDuration(text.slice(1)) : undefined;
  const ms = spanMs === undefined ? parseUtc(text) : nowMs + spanMs;
  if (ms !== undefined) return ms;
  const hint = '--at 2026-11-20T14:00:00Z, or --at +2h';
  throw new UserError('bad-request', `--at: '${text}' is not a time`, hint);
}
