import { defined } from '../../../src/base/assert.ts';
import type { Prng } from '../../../src/base/prng.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import type { EventQueue } from '../event-queue.ts';
import { SimDisk } from './sim-disk.ts';
import type { SimGroup } from './sim-group.ts';
import type { SimServer } from './sim-server.ts';

export interface Fault {
  readonly name: string;
  /** Begins it, and returns how it ends. */
  readonly begin: (group: SimGroup, prng: Prng, queue: EventQueue) => () => void;
}

export const faults: readonly Fault[] = [
  { name: 'crash of the leader', begin: (group) => crash(group, leaderOf(group)) },
  { name: 'crash', begin: (group, prng) => crash(group, prng.pick([...group.servers])) },
  {
    name: 'power cut',
    begin: (group) => {
      for (const node of group.nodes) group.crash(node);
      return () => startAll(group);
    },
  },
  {
    name: 'power cut under load',
    begin: (group, prng) => {
      for (const server of group.servers) server.syncMs = prng.integer(20, 200);
      return () => {
        for (const server of group.servers) {
          group.crash(server.node);
          server.syncMs = 1;
        }
        startAll(group);
      };
    },
  },
  {
    name: 'division',
    begin: (group, prng) => {
      group.divide(new Map(group.nodes.map((node) => [node, prng.integer(0, 1)])));
      return () => group.divide(new Map<NodeId, number>());
    },
  },
  {
    name: 'leader cut off',
    begin: (group) => {
      group.divide(new Map([[leaderOf(group).node, 1]]));
      return () => group.divide(new Map<NodeId, number>());
    },
  },
  {
    name: 'slow disk',
    begin: (group, prng) => {
      const server = prng.pick([...group.servers]);
      server.syncMs = prng.integer(20, 1000);
      return () => {
        server.syncMs = 1;
      };
    },
  },
  {
    name: 'stalled process',
    begin: (group, prng) => {
      const server = prng.chance(0.5) ? leaderOf(group) : prng.pick([...group.servers]);
      server.stall(prng.integer(50, 3000));
      return () => {};
    },
  },
];

/** Faults of the files of a log. A flipped bit hides the writes from the beginning of the fault to its end. */
export const logFaults: readonly Fault[] = [
  {
    name: 'write error',
    begin: (group, prng, queue) => {
      const server = prng.pick([...group.servers]);
      server.onWriteError = () => queue.after(200, crash(group, server));
      return () => {
        server.onWriteError = undefined;
      };
    },
  },
  {
    name: 'flipped bit',
    begin: (group, prng) => {
      const server = prng.pick([...group.servers]);
      const before = server.disk.copy();
      return () => {
        damage(group, server, before);
        group.start(server.node);
      };
    },
  },
  {
    name: 'missing file',
    begin: (group, prng) => {
      const server = prng.pick([...group.servers]);
      damage(group, server, new SimDisk());
      return () => group.start(server.node);
    },
  },
  {
    name: 'flipped bit after a power cut',
    begin: (group, prng, queue) => {
      const [damaged, ...others] = prng.shuffle(group.nodes);
      const server = group.server(defined(damaged, 'a server'));
      const behind = others.slice(0, others.length / 2);
      const before = server.disk.copy();
      for (const node of behind) group.crash(node);
      return () => {
        for (const node of group.nodes) group.crash(node);
        damage(group, server, before);
        for (const node of [server.node, ...behind]) group.start(node);
        queue.after(prng.integer(500, 2000), () => startAll(group));
      };
    },
  },
];

/** Ends the server, and damages its log if all are whole: with more damage the group rightly waits for a person. */
function damage(group: SimGroup, server: SimServer, readable: SimDisk): void {
  group.crash(server.node);
  if ([...group.servers].every(({ disk }) => disk.isWhole)) server.disk.damage(readable);
}

/** Faults one after the other, sometimes together, until this time; then all are over. */
export function disturb(
  group: SimGroup,
  queue: EventQueue,
  prng: Prng,
  kinds: readonly Fault[],
  untilMs: number,
  log?: (line: string) => void,
): void {
  queue.after(prng.integer(100, 2500), () => {
    if (queue.now >= untilMs - 100) {
      startAll(group);
      group.divide(new Map<NodeId, number>());
      return;
    }
    const fault = prng.pick(kinds);
    log?.(`${Math.round(queue.now)} begin ${fault.name}`);
    const end = fault.begin(group, prng, queue);
    const ms = Math.min(prng.integer(20, 3000), untilMs - queue.now);
    queue.after(ms, () => {
      log?.(`${Math.round(queue.now)} end ${fault.name}`);
      end();
    });
    disturb(group, queue, prng, kinds, untilMs, log);
  });
}

function crash(group: SimGroup, { node }: SimServer): () => void {
  group.crash(node);
  return () => group.start(node);
}

function startAll(group: SimGroup): void {
  for (const node of group.nodes) group.start(node);
}

function leaderOf(group: SimGroup): SimServer {
  const servers = [...group.servers];
  const leader = servers.find(({ machine }) => machine?.state.raft.role === 'leader');
  return leader ?? (servers[0] as SimServer);
}
