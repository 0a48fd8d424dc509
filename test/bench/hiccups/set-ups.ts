import { sql } from '../../e2e/services/database-cluster.ts';
import { exampleFile, exampleHosts } from '../../e2e/services/example.ts';
import type { Host } from '../../lab/host.ts';
import { hostImage } from '../../machines/machine-podman.ts';
import { headings, readmeSection } from '../../machines/readme-section.ts';
import {
  application,
  applicationCommand,
  container,
  nginx,
  postgresql,
  redis,
  type Service,
} from './services.ts';

/** One cluster with default settings. Patience belongs to a node, so only services of the same cost share one. */
export interface SetUp {
  readonly hosts: readonly string[];
  /** All run on one node. If there are several, each is the group `NAME-site`. */
  readonly services: readonly Service[];
  readonly config: string;
  /** `warm`: a second server waits for the address. */
  readonly restart: 'warm' | 'cheap' | 'costly';
  /** No other node may run the services, so a takeover is never due. */
  readonly isPinned?: boolean;
  /** The state of holdfast is on a small file system in memory. */
  readonly hasSmallDisk?: boolean;
  /** Whether it can survive the next event, as far as the status of the cluster does not show that. */
  readonly isWhole?: (owner: Host) => Promise<boolean>;
  /** Its part of the catalogue: `EVENT` or `EVENT:SECONDS`, separated by blanks. */
  readonly events: string;
}

/** Each service behind its own address. The text is the definition of its resource. */
function sites(
  ...all: readonly (readonly [Service, string])[]
): Pick<SetUp, 'hosts' | 'services' | 'config'> {
  const resources = all.map(
    ([{ name, address }, text]) =>
      `  ${name}-ip: { agent: address, with: { ip: ${address}/24 } }\n  ${name}: { ${text} }\n`,
  );
  const groups = all.map(([{ name }]) => `  ${name}-site: { members: [${name}-ip, ${name}] }\n`);
  const config = `cluster: shop\nresources:\n${resources.join('')}groups:\n${groups.join('')}`;
  return { hosts: exampleHosts, services: all.map(([service]) => service), config };
}

const checked = application('checked', 102, 10);
const slowSites = sites(
  [application('slow', 101, 10), 'agent: "systemd:slow"'],
  [checked, `agent: "systemd:checked", health: ":${checked.port}/"`],
);
const redisSite = sites([redis, 'agent: "systemd:redis-server", data: disposable']);
const inContainer = `image: ${hostImage}, network: host, volumes: "/usr:/usr:ro", command: ${applicationCommand(container.port)}`;
const cutsOfAll = 'cut-all:0.7 cut-all:2 cut-all:8 cut-all:30 cut-all:60';
const replicas = "select string_agg(sync_state, ' ' order by sync_state) from pg_stat_replication";

export const setUps = {
  pair: {
    hosts: exampleHosts.slice(0, 2),
    services: [nginx],
    config: readmeSection(headings.webServer).yaml.replace(/192\.0\.2\.\d+/, nginx.address),
    restart: 'warm',
    events: `cut-all:0.7 cut-all:2 cut-all:5 cut-nodes:2 cut-owner:0.7 cut-client-path:2 cut-second-path:2 switch-restart:5
      freeze-owner:1 freeze-others:1 pause:1.5 pause:3 back-end:3 back-end-bad-file:3 reload restart stop-start:2 reconfigure
      reexec networkd nftables hang power-off`,
  },
  application: {
    ...slowSites,
    restart: 'costly',
    events: `${cutsOfAll} cut-all:1 cut-all:5 cut-nodes:2 cut-owner:0.7 cut-owner:4 cut-client-path:2 cut-second-path:2
      switch-restart:5 freeze-owner:1 freeze-owner:1.5 freeze-owner:4 freeze-one-other:1 freeze-others:1 pause:1.5 pause:3 pause:8
      busy:3 busy:8 slow-page:5 slow-page:8 fsfreeze:3 snapshot:1 cut-and-stall:0.6 reload restart stop-start:2 reexec networkd
      nftables full-run:5 reboot-others large-cut-all:8 large-cut-owner:10 power-off`,
  },
  'small-disk': { ...slowSites, restart: 'costly', hasSmallDisk: true, events: 'full-state:12' },
  cheap: {
    ...sites(
      [application('quick', 103, 0), 'agent: "systemd:quick"'],
      [container, `agent: container, with: { ${inContainer} }`],
    ),
    restart: 'cheap',
    events: `${cutsOfAll} cut-nodes:2 freeze-others:1 cut-and-stall:0.6 fsfreeze-and-cut:2 snapshot:1 cut-owner:4 power-off`,
  },
  redis: {
    ...redisSite,
    config: `${redisSite.config}rules:\n  - only: { resource: redis-site, nodes: [alpha] }\n`,
    restart: 'costly',
    isPinned: true,
    events: `${cutsOfAll} cut-all:3 cut-all:10 cut-and-restart:8 cut-owner:4 freeze-owner:4 pause:8 cut-owner:10`,
  },
  postgresql: {
    hosts: exampleHosts,
    services: [postgresql],
    config: exampleFile('postgresql-ocf', 'cluster.yaml'),
    restart: 'costly',
    isWhole: async (owner: Host) => (await sql(owner, replicas)).trim() === 'async sync',
    events: `${cutsOfAll} cut-owner:4 cut-second-path:2 freeze-owner:1 freeze-owner:4 freeze-others:8 pause:3 pause:8 reexec
      power-off`,
  },
} as const satisfies Record<string, SetUp>;
