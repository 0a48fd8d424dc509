import { clearanceFor, ownRoots } from '../model/access.ts';
import { code } from '../tree/operations.ts';

/** What a refusal means for a user. */
export type TreeReason =
  | 'no-node'
  | 'exists'
  | 'other-version'
  | 'has-children'
  | 'denied'
  | 'invalid'
  | 'full'
  | 'other';

type Refusal = readonly [reason: TreeReason, text: (path: string) => string];

function deniedText(path: string): string {
  const needed = clearanceFor(path);
  if (needed === 'keys')
    return `${path} holds keys of Consul or etcd, which only root may use here`;
  if (needed === 'locks') return `you may not use the locks in ${ownRoots.locks}`;
  return `the ACL of ${path} does not allow this, or you may only read`;
}

const refusals: ReadonlyMap<number, Refusal> = new Map<number, Refusal>([
  [code.noNode, ['no-node', (path) => `${path} does not exist`]],
  [code.exists, ['exists', (path) => `${path} exists already`]],
  [code.wrongVersion, ['other-version', (path) => `${path} was changed: it has another version`]],
  [code.hasChildren, ['has-children', (path) => `${path} has children`]],
  [code.notAllowed, ['denied', deniedText]],
  [
    code.readOnly,
    ['denied', (path) => `${path} is a read-only copy from another site: holdfast site status`],
  ],
  [
    code.authenticationFailed,
    [
      'denied',
      () => 'the user or password was refused, for example because it was sent without TLS',
    ],
  ],
  [code.badArguments, ['invalid', (path) => `'${path}' is not a valid path for this`]],
  [code.badAcl, ['invalid', (path) => `the ACL for ${path} is not valid`]],
  [
    code.parentIsEphemeral,
    ['invalid', (path) => `${path} cannot exist: its parent is ephemeral, and has no children`],
  ],
  [
    code.quotaExceeded,
    ['full', (path) => `${path} does not fit: a quota or the limit \`memory\` is reached`],
  ],
]);

/** A request that a server has refused. */
export class TreeError extends Error {
  override readonly name = 'TreeError';
  readonly reason: TreeReason;

  /** `error`: the code of the protocol. */
  constructor(error: number, path: string) {
    const [reason, text] = refusals.get(error) ?? ['other', undefined];
    super(text?.(path) ?? `the server refused ${path} with error ${error}`);
    this.reason = reason;
  }
}

/** The connection failed, or no server answered in time. Whether the last change was made is unknown. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
}
