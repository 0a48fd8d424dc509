import { Prng } from '../../../src/base/prng.ts';
import type { ServiceSettings } from '../../../src/features/coordination/core/contract.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { EventQueue } from '../event-queue.ts';
import { disturb, faults, logFaults } from './group-faults.ts';
import { SimGroup } from './sim-group.ts';
import type { WrapMachine } from './sim-server.ts';
import { SimUser } from './sim-user.ts';
import { Witness } from './witness.ts';

export interface GroupResult {
  readonly seed: number;
  readonly failure: string | undefined;
  readonly answers: number;
  readonly disconnects: number;
  readonly expired: number;
  readonly virtualMs: number;
  /** Equal only for equal runs. */
  readonly hash: number;
}

const stormMs = 12_000;
/** After the last fault: all clients must be served again. */
const calmMs = 8000;
const lookEveryMs = 200;
const usersMax = 6;
/** One of this number of seeds also damages logs. */
const LOG_FAULTS_EVERY = 6;

const settings: Omit<ServiceSettings, 'members'> = {
  tree: { nodesMax: 100_000, bytesMax: 1 << 26, nodeBytesMax: 1 << 20, members: '' },
  sessionsMax: 1000,
  sessionMinMs: 2000,
  sessionMaxMs: 40_000,
};

/** A whole group with clients under one seed: faults for a while, then quiet. */
export function runGroup(
  seed: number,
  wrap: WrapMachine = (machine) => machine,
  log?: (line: string) => void,
): GroupResult {
  const queue = new EventQueue();
  const prng = new Prng(seed);
  const failures: string[] = [];
  const fail = (text: string): void => {
    failures.push(`${Math.round(queue.now)} ms: ${text}`);
    log?.(`${Math.round(queue.now)} FAILED ${text}`);
  };
  const nodes = ['alpha', 'bravo', 'charlie', 'delta', 'echo']
    .slice(0, prng.chance(0.2) ? 5 : 3)
    .map((name) => name as NodeId);
  const members = nodes.map((node) => ({ node, votes: true }));
  const group = new SimGroup(nodes, { ...settings, members }, queue, prng, wrap);
  for (const node of nodes) group.start(node);
  const witness = new Witness(fail);
  const users = Array.from(
    { length: prng.integer(2, usersMax) },
    (_, at) => new SimUser(`c${at}`, group, queue, new Prng(prng.uint32()), witness, fail),
  );
  const end = stormMs + calmMs;
  const kinds = seed % LOG_FAULTS_EVERY === 0 ? [...faults, ...logFaults, ...logFaults] : faults;
  disturb(group, queue, prng, kinds, stormMs, log);
  look(group, queue, witness, fail);
  let done = 0;
  queue.call(end - 2000, () => {
    done = Math.min(...users.map((user) => user.done));
  });
  const isOver = (): boolean => failures.length > 0;
  /** An assertion that fails in a server, or a file that it misses, also ends the run. */
  const runUntil = (at: number): void => {
    try {
      queue.runUntil(at, isOver);
    } catch (error) {
      fail(String(error));
    }
  };
  runUntil(end);
  for (const user of users) user.rest();
  if (!isOver()) runUntil(end + 2000);
  if (!isOver() && users.some((user) => user.done <= done)) fail('a client is not served any more');
  if (!isOver()) witness.judge();
  return {
    seed,
    failure: failures[0],
    answers: witness.answers,
    disconnects: users.reduce((sum, { client }) => sum + client.disconnects, 0),
    expired: users.reduce((sum, { client }) => sum + client.expired, 0),
    virtualMs: queue.now,
    hash: queue.hash,
  };
}

/** Looks into the servers from time to time. */
function look(
  group: SimGroup,
  queue: EventQueue,
  witness: Witness,
  fail: (text: string) => void,
): void {
  queue.after(lookEveryMs, () => {
    for (const { node, machine } of group.servers) {
      if (machine === undefined || machine.state.isLoading) continue;
      const { tree, applied } = machine.state;
      witness.hash(node, applied, tree.hash());
      for (const [session, paths] of tree.ephemerals()) {
        if (tree.session(session) !== undefined || paths.length === 0) continue;
        fail(`${node} has ${paths[0]} of session ${session}, which has ended`);
      }
    }
    look(group, queue, witness, fail);
  });
}
