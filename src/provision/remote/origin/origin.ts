/** A cluster that begins with one running server, its origin. The other servers are made like it (docs/dev/adr/0169). */

import type { ClusterConfig } from '../../../model/config.ts';
import { apt } from '../../../model/package-manager/apt.ts';
import { managerOf } from '../../../model/package-manager/managers.ts';
import type { Fault } from '../fault.ts';
import type { HostFacts } from '../host-facts.ts';
import type { OpenHost } from '../survey.ts';
import { accountFaults, accountsOf, isAmong } from './accounts.ts';
import { type Application, applicationOf } from './application.ts';
import { fileWarnings, gapWarnings, jobWarnings, uncoveredPaths } from './gaps.ts';
import { digestsOf, type Inventory, inventoryOf } from './inventory.ts';
import { extensionsOf, packagesToAdd } from './packages.ts';
import { passwordWarnings } from './people.ts';
import { type Account, type ServerFacts, serverFacts } from './server-facts.ts';

/** What a server gets to be like the origin. */
export interface Likeness {
  /** The node of the origin. */
  readonly origin: string;
  /** An earlier run was interrupted on this server, perhaps in the middle of an installation. */
  readonly isContinued: boolean;
  /** What the server had before the set-up, and the `files` of the origin will replace. */
  readonly replaced: readonly string[];
  readonly accounts: readonly Account[];
  readonly packages: readonly string[];
  /** The units that these packages bring, and so start. */
  readonly units: Application['units'];
  /** The missing things of the server that no package has. */
  readonly unpackaged: readonly string[];
}

export interface Origin {
  readonly node: string;
  /** By the name of each other host that runs resources. */
  readonly followers: ReadonlyMap<string, Likeness>;
  readonly faults: readonly Fault[];
}

type Asked = OpenHost & { readonly facts: HostFacts };
type Server = Asked & { readonly server: ServerFacts };

/** Undefined: no single server has the application, or the others have been set up. */
export async function findOrigin(
  hosts: readonly Asked[],
  config: ClusterConfig,
): Promise<Origin | undefined> {
  const application = applicationOf(config);
  const workers = hosts.filter(({ node }) => config.nodes[node]?.role !== 'witness');
  const hasApt = workers.every(({ facts }) => managerOf(facts.distribution) === apt);
  if (
    !hasApt ||
    workers.length < 2 ||
    application.units.length + application.replicated.length === 0
  )
    return undefined;
  const servers = await Promise.all(
    workers.map(async (it) => ({ ...it, server: await serverFacts(it.remote, application) })),
  );
  const origin = originAmong(servers);
  const followers = servers.filter(
    (it) => it !== origin && (it.server.isMarked || it.facts.member === undefined),
  );
  if (origin === undefined || followers.length === 0) return undefined;
  const inventory = await inventoryOf(origin.remote, application);
  const uncovered = uncoveredPaths(inventory, application);
  const paths = [...application.files, ...application.replicated];
  const digests = await digestsOf(origin.remote, [...uncovered, ...paths]);
  const absent = [
    ...application.units
      .map(({ thing }) => thing)
      .filter((it) => origin.facts.missing.includes(it)),
    ...paths.filter((it) => !digests.has(it)),
  ];
  const own = new Map([...digests].filter(([path]) => uncovered.includes(path)));
  const gaps = await Promise.all(
    followers.map(async ({ remote, host }) =>
      gapWarnings(inventory, [own, await digestsOf(remote, uncovered)], host, origin.host),
    ),
  );
  const accounts = accountsOf(inventory, origin.server.accounts);
  const likenesses = new Map(
    followers.map((it) => [it.host, likenessOf(it, origin, inventory, application)]),
  );
  return {
    node: origin.node,
    followers: likenesses,
    faults: [
      ...followers.flatMap((it) => releaseWarning(it, origin) ?? []),
      ...(application.replicated.length === 0
        ? []
        : servers.flatMap((it) => moduleFault(it, servers) ?? [])),
      ...followers.flatMap(({ host, server }) =>
        accountFaults(accounts, server.accounts, host, origin.host),
      ),
      ...[...likenesses].flatMap(([host, it]) =>
        inventory.hasLogins
          ? passwordWarnings(it.isContinued ? accounts : it.accounts, host, origin.host)
          : [],
      ),
      ...gaps.flat(),
      ...fileWarnings(inventory, absent, origin.host),
      ...jobWarnings(inventory, application, origin.host),
    ],
  };
}

/** Debian starts what it installs, so a server that an interrupted run has left may run the units too. */
function originAmong(servers: readonly Server[]): Server | undefined {
  const unmarked = servers.filter(({ server }) => !server.isMarked);
  const running = unmarked.filter(({ server }) => server.runsUnits);
  const [first, second] =
    running.length > 0 ? running : unmarked.filter(({ server }) => server.hasData);
  return second === undefined ? first : undefined;
}

function likenessOf(
  follower: Server,
  origin: Server,
  inventory: Inventory,
  { units }: Application,
): Likeness {
  const isPackaged = ({ unit }: Application['units'][number]): boolean =>
    inventory.packagedUnits.includes(unit);
  const isAlike = releaseWarning(follower, origin) === undefined;
  const installed = origin.server.packages;
  const wanted = [...inventory.packages, ...extensionsOf(inventory.servers, installed)];
  return {
    origin: origin.node,
    isContinued: follower.server.isMarked,
    replaced: follower.server.isMarked ? [] : follower.server.files,
    accounts: accountsOf(inventory, origin.server.accounts).filter(
      (it) => !isAmong(follower.server.accounts, it),
    ),
    packages: isAlike ? packagesToAdd(wanted, installed, follower.server.packages) : [],
    units: isAlike ? units.filter(isPackaged) : [],
    unpackaged: units
      .filter((it) => !isPackaged(it) && !origin.facts.missing.includes(it.thing))
      .map(({ thing }) => thing),
  };
}

function releaseWarning({ host, facts }: Server, origin: Server): Fault | undefined {
  const [own, theirs] = [facts, origin.facts].map(
    ({ distribution: it }) => `${it.id} ${it.version}`,
  );
  const text = `runs ${own}, and ${origin.host} runs ${theirs}, so it gets only the main package of each unit`;
  const fix =
    'use the same release, because a newer server may convert data that the older one cannot read';
  return own === theirs
    ? undefined
    : { host, severity: 'warning', topic: 'application', text, fix };
}

/** Of more than two servers, two are enough. */
function moduleFault({ host, server }: Server, all: readonly Server[]): Fault | undefined {
  if (server.hasModule) return undefined;
  const fix =
    "boot the distribution's own kernel; on Ubuntu install linux-modules-extra-$(uname -r)";
  const severity = all.length > 2 ? 'warning' : 'fault';
  return {
    host,
    severity,
    topic: 'application',
    text: 'has no kernel module drbd, which `replicate` needs',
    fix,
  };
}
