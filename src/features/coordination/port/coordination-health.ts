import {
  type CoordinationMembers,
  type CoordinationState,
  NO_LEADER,
} from '../model/coordination-status.ts';

export interface CoordinationHealth {
  readonly state: CoordinationState;
  /** The group whose log the server has begun; undefined: none yet. */
  readonly group: number | undefined;
  readonly reason: string | undefined;
  /** Its program is older than the certificates of coordination processes. */
  readonly isOutdated?: boolean;
  /** Only a leader reports them. */
  readonly members?: CoordinationMembers | undefined;
  /** The unknown host names under which its `admin-port` has answered in the last minute. */
  readonly legacyHosts?: readonly string[] | undefined;
}

const ANSWER_MS = 2000;
const ANSWER_MAX_CHARS = 100_000;
const silent: CoordinationHealth = { state: 'silent', group: undefined, reason: undefined };

/** Asks the process of the coordination service on this node how it is. */
export async function coordinationHealth(socketPath: string): Promise<CoordinationHealth> {
  const answer = await monitored(socketPath);
  if (answer === undefined) return silent;
  const { server_state: mode, group, trouble, members, legacyHosts } = answer;
  const state =
    mode === 'leader' || mode === 'standalone'
      ? 'leads'
      : mode === 'follower' || mode === 'observer'
        ? 'follows'
        : 'waits';
  const usual = state === 'waits' ? NO_LEADER : undefined;
  return {
    state,
    group: typeof group === 'number' ? group : undefined,
    reason: typeof trouble === 'string' ? trouble : usual,
    isOutdated: answer.readsCredentials !== true,
    members: isMembers(members) ? members : undefined,
    legacyHosts: Array.isArray(legacyHosts) ? legacyHosts.map(String) : undefined,
  };
}

function isMembers(value: unknown): value is CoordinationMembers {
  const { voters, learners } = (value ?? {}) as Partial<CoordinationMembers>;
  return Array.isArray(voters) && Array.isArray(learners);
}

/** Undefined: the process does not run, or does not answer in time. */
function monitored(socketPath: string): Promise<Readonly<Record<string, unknown>> | undefined> {
  // Loaded when needed: most clusters have no such service.
  const http = process.getBuiltinModule('node:http');
  return new Promise((resolve) => {
    const request = http.get(
      { socketPath, path: '/commands/monitor', signal: AbortSignal.timeout(ANSWER_MS) },
      (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', (piece: string) => {
          text += piece;
          if (text.length > ANSWER_MAX_CHARS) request.destroy();
        });
        response.on('end', () => resolve(parsed(text)));
        response.on('error', () => resolve(undefined));
      },
    );
    request.on('error', () => resolve(undefined));
  });
}

function parsed(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null
      ? (value as Readonly<Record<string, unknown>>)
      : undefined;
  } catch {
    return undefined;
  }
}
