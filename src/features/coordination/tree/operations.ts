/** Operations of the client protocol, by the numbers that clients send. */
export const op = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  setAcl: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  createTtl: 21,
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  closeSession: -11,
} as const;

/**
 * How a server answers an operation:
 * - `write`: it goes into the log, and `Tree.apply` gives the answer
 * - `read`: `Tree.read` gives the answer, after all earlier writes of the same client
 * - `connection`: the server of the connection answers; some of these need the log as well
 * - `unknown`: with error -6, then it closes the connection
 */
export type OperationWay = 'write' | 'read' | 'connection' | 'unknown';

const ways: ReadonlyMap<number, OperationWay> = new Map<number, OperationWay>([
  ...[op.create, op.create2, op.createContainer, op.createTtl].map((o) => [o, 'write'] as const),
  ...[op.delete, op.setData, op.setAcl, op.multi].map((o) => [o, 'write'] as const),
  ...[op.exists, op.getData, op.getAcl, op.getChildren].map((o) => [o, 'read'] as const),
  ...[op.getChildren2, op.multiRead, op.getEphemerals].map((o) => [o, 'read'] as const),
  ...[op.getAllChildrenNumber, op.whoAmI, op.addWatch].map((o) => [o, 'read'] as const),
  ...[op.setWatches, op.setWatches2, op.checkWatches].map((o) => [o, 'read'] as const),
  [op.removeWatches, 'read'],
  ...[op.sync, op.ping, op.auth, op.sasl, op.reconfig].map((o) => [o, 'connection'] as const),
  [op.closeSession, 'connection'],
]);

export function wayOf(operation: number): OperationWay {
  return ways.get(operation) ?? 'unknown';
}

/** Error codes of the client protocol. */
export const code = {
  ok: 0,
  /** An operation of a `multi` after the one that failed. */
  notTried: -2,
  unreadable: -5,
  unknownOperation: -6,
  badArguments: -8,
  noNode: -101,
  notAllowed: -102,
  wrongVersion: -103,
  parentIsEphemeral: -108,
  exists: -110,
  hasChildren: -111,
  sessionExpired: -112,
  badAcl: -114,
  authenticationFailed: -115,
  sessionMoved: -118,
  readOnly: -119,
  noWatch: -121,
  reconfigDisabled: -123,
  /** Past the quota of a path, or past the limits of the whole tree. */
  quotaExceeded: -125,
  overloaded: -127,
} as const;
