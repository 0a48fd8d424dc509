import { parseArgs } from 'node:util';
import { allKinds, type PlanWishes, type Profile } from './fault-plan.ts';
import { logDrills } from './log-drill.ts';
import type { Protection } from './simulation.ts';
import { type Sites, siteNames } from './sites.ts';
import { type Feature, type FeatureWishes, featureNames } from './users/features.ts';

export interface SimOptions extends PlanWishes, FeatureWishes {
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
  readonly hasStory: boolean;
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
                [--sites N,N,… [--rtt MS]] [--features NAME,NAME|none] [--without NAME,NAME] [--story]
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
  --features  storms whose users have exactly these features: ${featureNames.join(', ')};
             or databases: a replicated database under a writer, and some other users
             or volumes: the same with services that write to replicated directories
  --without  the features that each seed draws, but not these
  --updates  storms that have the feature updates, beside those that they draw
  --story    print the faults, commands, starts and stops of each seed that fails
  --screens  mean time between two comparisons of status, why, timeline, check and metrics with what really runs
  --hours    continue until this number of virtual hours is simulated
  --minutes  continue for this time
  --trace    print all events of each seed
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
        features: { type: 'string' },
        without: { type: 'string' },
        story: { type: 'boolean' },
      },
    });
    const sites = sitesOf(values.sites, values.rtt);
    if (sites !== undefined && values.nodes !== undefined)
      return 'give --sites or --nodes, not both';
    const nodes = sites?.sizes.reduce((sum, size) => sum + size) ?? numberOf(values.nodes, 'nodes');
    if (nodes !== undefined && (nodes < 1 || nodes > 50)) return '--nodes must be from 1 to 50';
    const screensEveryMs = numberOf(values.screens, 'screens') ?? 'usual';
    if (screensEveryMs !== 'usual' && screensEveryMs < 10) return '--screens must be at least 10';
    const needsStorm = values.updates || values.features !== undefined;
    const profile = values.profile ?? (needsStorm ? 'storm' : undefined);
    if (needsStorm && profile !== 'storm') return '--updates and --features need the profile storm';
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
      features: featuresOf(values.features) ?? 'drawn',
      forced: values.updates ? ['updates'] : undefined,
      without: featuresOf(values.without),
      hasStory: values.story ?? false,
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

function featuresOf(text: string | undefined): readonly Feature[] | undefined {
  if (text === 'none') return [];
  if (text === 'databases' || text === 'volumes') return [text];
  return text?.split(',').map((name) => {
    const feature = featureNames.find((it) => it === name.trim());
    if (feature === undefined) throw new RangeError(`no feature is called "${name}"`);
    return feature;
  });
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
