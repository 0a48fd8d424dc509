import type { ErrorCode } from './requests.ts';

/** Exit code of the command for each error of the API (sysexits where they fit, and Pacemaker's). */
export const exitCodes: Readonly<Record<ErrorCode, number>> = {
  'bad-request': 64,
  'invalid-config': 65,
  'not-found': 105,
  exists: 108,
  conflict: 75,
  'no-quorum': 106,
  'no-leader': 114,
  unsafe: 107,
  timeout: 124,
  unavailable: 69,
  denied: 77,
  disk: 74,
  'bad-token': 110,
  internal: 70,
};

/** Exit codes beside those of the errors. */
export const otherExitCodes = {
  ok: 0,
  /** `config diff`: the file and the cluster differ. `replay`: today it is decided otherwise. */
  differs: 1,
  /** `query`: it is not so. */
  no: 2,
  /** `query`: the answer is unknown. */
  cannotSay: 1,
  noInput: 66,
  /** Hosts that were to become nodes lack something; nothing was changed. */
  unfit: 111,
  /** Some of the hosts failed; they are clean again, and the others are whole. */
  incomplete: 112,
  /** The write was made and everything has settled, but what was asked for is not so. */
  unsatisfied: 113,
  /** The command was ended by a signal, such as that of Ctrl-C. */
  interrupted: 130,
} as const;

/** The table that `holdfast help exit-codes` prints; held against `docs/reference/commands.md` by a test. */
export const exitCodeTable: readonly (readonly [code: number, meaning: string])[] = [
  [0, 'done, or nothing to do'],
  [1, 'config diff, replay: different; query: unknown; check, doctor: a warning'],
  [2, 'query: no; check: critical; doctor: a fault'],
  [3, 'check: unknown'],
  [64, 'the command line is wrong'],
  [65, 'the configuration is invalid'],
  [66, 'an input file cannot be read'],
  [69, 'the agent is not running on this node, or does not answer'],
  [70, 'a bug in holdfast'],
  [74, 'the disk of the node is faulty or full'],
  [
    75,
    'the configuration was changed at the same time, or the file is for another cluster; lock: lost',
  ],
  [77, 'no permission'],
  [105, 'no such node, resource or rule'],
  [106, 'no quorum: too few voters are reachable'],
  [107, 'refused because it is unsafe, or --yes is missing'],
  [108, 'it already exists with other settings'],
  [110, 'the join token is invalid, used or expired'],
  [
    111,
    'cluster create, node add, adopt: a host does not meet the requirements; nothing was changed',
  ],
  [
    112,
    'some hosts failed, the others succeeded: run the same command again; run: the nodes differ',
  ],
  [113, 'the cluster has settled, but the requested state was not reached'],
  [114, 'no leader: an election is in progress'],
  [124, 'not finished in time'],
  [130, 'run: interrupted'],
];

export const httpStatuses: Readonly<Record<ErrorCode, number>> = {
  'bad-request': 400,
  'invalid-config': 422,
  'not-found': 404,
  exists: 409,
  conflict: 412,
  'no-quorum': 503,
  'no-leader': 503,
  unsafe: 409,
  timeout: 504,
  unavailable: 503,
  denied: 403,
  disk: 507,
  'bad-token': 403,
  internal: 500,
};
