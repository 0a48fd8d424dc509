import { parseArgs } from 'node:util';
import { allKinds, type PlanWishes, type Profile } from './fault-plan.ts';
import { logDrills } from './log-drill.ts';
import type { Protection } from './simulation.ts';
import { type Sites, siteNames } from './sites.ts';

export interface SimOptions extends PlanWishes {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly nodes: number | undefined;
  readonly sites: Sites | undefined;
  /** Virtual hours to simulate, with as many seeds as that needs; undefined: `seeds` seeds. */
  readonly hours: number | undefined;
  /** The same for minutes of real time. */
  readonly minutes: number | undefined;
  /** Mean time between two looks at the screens of all nodes, in ms. */
  readonly screensEveryMs: number | 'usual';
  readonly hasUpdates: boolean;
  readonly jobs: number;
  readonly json: boolean;
  readonly trace: boolean;
  readonly freeze: boolean;
  readonly bugs: boolean;
  /** Only every third deliberate bug. */
  readonly isSample: boolean;
  /** Only this deliberate bug. */
  readonly bug: string | undefined;
  /** Stop at the first failure. */
  readonly stop: boolean;
}

export const usage = `npm run sim -- [--seeds N] [--seed FIRST] [--nodes 1..50] [--profile storm|calm|loss|night]
                [--hours H] [--minutes M] [--kinds NAME,NAME] [--protection none|lease|fencing|keep|watchdog]
                [--sites N,N,… [--rtt MS]]
                [--witness] [--updates] [--screens MS] [--jobs J] [--json] [--trace] [--freeze] [--stop] [--bugs [--sample]] [--bug NAME]
                coordination [--seeds N] [--seed FIRST] [--trace] [--bugs]
                tasks [--seeds N | --dues N] [--seed FIRST] [--jobs J] [--trace]

Runs whole clusters in virtual time, each under one seed. A failing seed prints one line that replays it.
  --profile  night: an hour of a cluster with all features, with short storms between quiet times
  --sites    the number of nodes on each site, in place of --nodes
  --rtt      the round trip between the sites (default: 80)
  --kinds    only these kinds of faults, in a storm
  --protection  what take-overs need: time, or fence devices; keep: a lost lease stops nothing;
             watchdog: time, and watchdogs that reset their hosts
  --witness  the last of three nodes is a witness (otherwise in every other seed)
  --updates  storms in which users change and restart clones, also to broken versions
  --screens  mean time between two comparisons of status, why, timeline, check and metrics with what really runs
  --hours    continue until this number of virtual hours is simulated
  --minutes  continue for this time
  --trace    print the story of each seed
  --freeze   make every message immutable (slow)
  --bugs     put deliberate bugs into the machines and report after how many seeds each is found; with --sample every third
With "coordination" it runs groups of the coordination service with their clients instead, with "tasks" clusters with many
tasks around the days on which clocks are changed.
Exit codes: 0 nothing found, 2 wrong use, 3 liveness, 4 safety, 5 crash.`;

/** Reads the command line; a text is what is wrong with it. */
export function readOptions(args: readonly string[]): SimOptions | string {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        seeds: { type: 'string' },
        seed: { type: 'string' },
        nodes: { type: 'string' },
        sites: { type: 'string' },
        rtt: { type: 'string' },
        profile: { type: 'string' },
        protection: { type: 'string' },
        kinds: { type: 'string' },
        hours: { type: 'string' },
        minutes: { type: 'string' },
        screens: { type: 'string' },
        jobs: { type: 'string' },
        json: { type: 'boolean' },
        trace: { type: 'boolean' },
        freeze: { type: 'boolean' },
        stop: { type: 'boolean' },
        bugs: { type: 'boolean' },
        sample: { type: 'boolean' },
        bug: { type: 'string' },
        witness: { type: 'boolean' },
        updates: { type: 'boolean' },
      },
    });
    const sites = sitesOf(values.sites, values.rtt);
    if (sites !== undefined && values.nodes !== undefined)
      return 'give --sites or --nodes, not both';
    const nodes = sites?.sizes.reduce((sum, size) => sum + size) ?? numberOf(values.nodes, 'nodes');
    if (nodes !== undefined && (nodes < 1 || nodes > 50)) return '--nodes must be from 1 to 50';
    const screensEveryMs = numberOf(values.screens, 'screens') ?? 'usual';
    if (screensEveryMs !== 'usual' && screensEveryMs < 10) return '--screens must be at least 10';
    const profile = values.profile ?? (values.updates ? 'storm' : undefined);
    if (values.updates && profile !== 'storm') return '--updates needs the profile storm';
    if (profile !== undefined && !isProfile(profile)) return `no profile ${profile}`;
    const protection = values.protection;
    if (protection !== undefined && !isProtection(protection)) {
      return `no protection ${protection}`;
    }
    const kinds = values.kinds?.split(',').map((name) => name.trim());
    const unknown = kinds?.find((name) => !kindNames.includes(name));
    if (unknown !== undefined) return `no kind of fault is called "${unknown}"`;
    return {
      firstSeed: numberOf(values.seed, 'seed') ?? 1,
      seeds: numberOf(values.seeds, 'seeds') ?? (values.seed === undefined ? 100 : 1),
      nodes,
      sites,
      profile,
      protection,
      witness: values.witness,
      hasUpdates: values.updates ?? false,
      kinds,
      hours: numberOf(values.hours, 'hours'),
      minutes: numberOf(values.minutes, 'minutes'),
      screensEveryMs,
      jobs: numberOf(values.jobs, 'jobs') ?? 1,
      json: values.json ?? false,
      trace: values.trace ?? false,
      freeze: values.freeze ?? false,
      stop: values.stop ?? false,
      bugs: (values.bugs ?? false) || values.bug !== undefined,
      isSample: values.sample ?? false,
      bug: values.bug,
    };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function sitesOf(text: string | undefined, rtt: string | undefined): Sites | undefined {
  if (text === undefined && rtt === undefined) return undefined;
  const sizes = text?.split(',').map(Number) ?? [];
  const isSound = sizes.every((size) => Number.isInteger(size) && size > 0);
  if (!isSound || sizes.length < 2 || sizes.length > siteNames.length) {
    throw new RangeError(
      `--sites must be 2 to ${siteNames.length} numbers of nodes, such as 2,2,1`,
    );
  }
  return { sizes, roundTripMs: numberOf(rtt, 'rtt') ?? 80 };
}

function numberOf(text: string | undefined, name: string): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (!Number.isFinite(value) || value < 0) throw new RangeError(`--${name} must be a number`);
  return value;
}

const kindNames: readonly string[] = [...allKinds.map(({ name }) => name), ...logDrills];
const protections: readonly Protection[] = ['none', 'lease', 'fencing', 'keep', 'watchdog', 'pair'];

function isProtection(text: string): text is Protection {
  return protections.includes(text as Protection);
}

function isProfile(text: string): text is Profile {
  return text === 'storm' || text === 'calm' || text === 'loss' || text === 'night';
}
