import type { Declaration } from '../../../src/api/declared/declaration.ts';
import { declared } from '../../../src/api/declared/declared.ts';
import { declaredBySection } from '../../../src/api/declared/of-section.ts';
import type { Prng } from '../../../src/base/prng.ts';
import type { Values } from '../../../src/model/arguments/argument.ts';
import { registry } from '../../../src/sections/registry.ts';
import type { Feature } from './features.ts';

/** All requests of the control API by name, with those of the sections. */
export const declarations: ReadonlyMap<string, Declaration> = new Map([
  ...Object.entries<Declaration>(declared),
  ...registry.flatMap(declaredBySection),
]);

/** The names that a user can choose from, by the kind of the argument: `node`, `resource`, `task` and so on. */
export type Names = Readonly<Record<string, readonly string[]>>;

export interface UserCommand {
  /** It is drawn in seeds with one of these. */
  readonly of: readonly Feature[];
  /** Its share among the actions of a feature; 1 by default. */
  readonly share?: number;
  /** The arguments that do not follow from the declaration. */
  readonly args?: (prng: Prng, names: Names) => Values;
}

const word = (prng: Prng): string => `w${prng.uint32()}`;
const hash = (prng: Prng): string => String(prng.uint32()).padStart(64, '0');
const runner = (prng: Prng, { resource = [], task = [] }: Names): Values => ({
  name: prng.pick(['db', ...resource, ...task]),
  value: word(prng),
});
const program = (prng: Prng): Values => ({ id: prng.pick(['api1', 'api2']), service: 'api' });

/** The commands of the simulator and of the chaos test, by the names of their requests. */
export const userCommands: Readonly<Record<string, UserCommand>> = {
  move: { of: ['operate'], share: 3 },
  restart: { of: ['operate', 'updates'], share: 2, args: (it) => ({ together: it.chance(0.2) }) },
  cleanup: { of: ['operate', 'updates'] },
  refresh: { of: ['operate'] },
  'transfer-leadership': { of: ['operate'] },
  'set-attribute': { of: ['rules'], args: (it) => ({ name: 'rack', value: it.pick(['a', 'b']) }) },
  halt: { of: ['halt'], args: (it) => ({ on: it.chance(0.3) }) },
  leave: { of: ['nodes'] },
  'create-token': {
    of: ['nodes'],
    args: (it) => ({ tokenId: word(it), secretHash: hash(it), lifetimeMs: 5000 }),
  },
  'remove-node': { of: ['removal'] },
  fence: { of: ['fencing'] },
  'fence-confirm': { of: ['fencing'] },
  'fence-check': { of: ['fencing'] },
  override: { of: ['fencing'] },
  disarm: {
    of: ['disarm'],
    args: (it) => ({ forMs: it.chance(0.3) ? it.integer(1000, 10_000) : undefined }),
  },
  arm: { of: ['disarm'] },

  'files.push': { of: ['files'], share: 2, args: (it) => ({ id: word(it), digest: word(it) }) },
  'patch.begin': {
    of: ['patch'],
    share: 3,
    args: (it, { node: nodes }) => ({
      id: word(it),
      argv: ['true'],
      nodes,
      timeoutMs: 20_000,
      settleMs: 0,
    }),
  },
  'patch.postpone': { of: ['patch'] },
  'patch.resume': { of: ['patch'] },
  'patch.cancel': { of: ['patch'] },
  'positions.save': { of: ['positions'], share: 2, args: runner },
  'positions.reset': { of: ['positions'], args: runner },
  'secrets.set': { of: ['secrets'], share: 6, args: (it) => ({ id: word(it) }) },
  'secrets.remove': { of: ['secrets'] },
  'services.register': { of: ['services'], args: program },
  'services.deregister': { of: ['services'], args: program },
  'services.maintenance': { of: ['services'] },
  'sites.grant': { of: ['tickets'], share: 4 },
  'sites.move': { of: ['tickets'], share: 6 },
  'sites.revoke': { of: ['tickets'], share: 2 },
  'sites.seize': { of: ['tickets'] },
  ticket: { of: ['rules'], args: () => ({ ticket: 'local' }) },
  'tasks.run': { of: ['tasks'] },
  'tasks.resume': { of: ['tasks'] },
  'tasks.skip': { of: ['tasks'] },
  'tasks.stop': { of: ['tasks'] },
};

/** The changing requests that no user draws, by the reason. */
export const excusedRequests: Readonly<Record<string, readonly string[]>> = {
  'each change in edits.ts is one': ['configure-text'],
  'the simulated hosts send it': [
    ...['files.report', 'files.begin', 'files.end', 'patch.report', 'secrets.held'],
    ...['farms.report', 'sites.trust'],
  ],
  'it acts on a real host, outside the machines': [
    ...['alert-test', 'debug', 'power', 'measure-watchdog', 'run-command', 'upgrade-node'],
  ],
  'the simulated hosts have no certificates': ['replace-ca', 'authority.announce'],
  'all simulated nodes have the newest level': ['legacy.seen'],
  'scenarios/lower-level.test.ts draws these': ['raise-level', 'lower-level'],
  'the simulated hosts have no containers, and no DRBD that was set up by hand': [
    'place-data',
    'restore-data',
    'drbd-ban',
  ],
  'only commands hold the guard, and scenarios/last-copy.test.ts runs these': ['disruption'],
  'only a node without a quorum takes it, and scenarios/pair-storm.test.ts draws these': [
    'recover',
    'switch',
  ],
  'databases/database-faults.ts draws it': ['choose-data'],
  'scenarios/volumes.test.ts sends it': ['choose-copy'],
  'backups are not simulated': ['restore-section'],
  'the simulated hosts do not check registered programs': ['services.status', 'services.verdict'],
  'the sites of a run are joined once, without TLS': [
    'sites.invite',
    'sites.admit',
    'sites.remove',
  ],
  'the coordination service has a simulation of its own': [
    ...['coordination.report', 'coordination.members', 'coordination.release'],
    ...['coordination.restore', 'coordination.reset', 'mirrors.overwrite', 'mirrors.report'],
  ],
};

/** Draws each argument that the declaration has: a known name, a choice or a flag. */
export function drawArguments(request: string, prng: Prng, names: Names): Values {
  const given = userCommands[request]?.args?.(prng, names) ?? {};
  const drawn = Object.entries(declarations.get(request)?.args ?? {}).map(([key, argument]) => {
    if (key in given) return [key, given[key]];
    const { type, nameOf, choice, optional } = Object(argument);
    const values = choice ?? (type === 'flag' ? [false, true] : names[nameOf ?? type ?? key]) ?? [];
    const isLeftOut = values.length === 0 || (optional && prng.chance(0.5));
    return [key, isLeftOut ? undefined : prng.pick(values)];
  });
  return Object.fromEntries(drawn);
}
