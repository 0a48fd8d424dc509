import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { shellWord } from '../../src/model/text/shell-words.ts';
import { floatingIp } from '../e2e/cluster.ts';
import { type ConfigPart, exampleHosts, examplePart } from '../e2e/services/example.ts';
import { filesAddress, sharedDiskPart } from '../e2e/services/shared-disk.ts';
import { PowerController } from '../lab/power-controller.ts';
import { projectRoot } from '../lab/project.ts';
import { webCommand, webConfiguration } from '../lab/web.ts';

/** What decides what the hosts run. */
export interface Load {
  readonly hosts: number;
  readonly fencing: boolean;
  /** Whether the services of the examples run as well; the disk that moves only with fence devices. */
  readonly services: boolean;
  /** A directory of the machine for what is outside the hosts. */
  readonly directory: string;
}

/** A program that exists once in the whole lab, or the promise of one owner is broken. */
export interface Single {
  readonly resource: string;
  /** What `ProcessWatch` finds it by. */
  readonly argument: string;
}

/** Programs of the lab's own. */
export const sleepers: readonly Single[] = [1, 2, 3].map((number) => ({
  resource: `single-${number}`,
  argument: String(900_000 + number),
}));
/** On each host one copy of this runs. */
export const copyArgument = '800000';
/** The web server behind the balancers, one on each host. */
export const backendConfiguration = '/etc/nginx/backend.conf';
/** Addresses of the balancers, and the port that is theirs here: the site has 80. */
export const balancerAddresses: readonly string[] = ['10.77.0.101', '10.77.0.102'];
export const balancerPort = '8000';
const balancerHosts = 2;

/** Names as in the examples, which count on the first three. */
export function chaosHosts(count: number): readonly string[] {
  return [...exampleHosts, 'delta', 'echo', 'foxtrot', 'golf'].slice(0, count);
}

export function ledgerPath(directory: string): string {
  return join(directory, 'ledger');
}

/** Whether a file system moves between the hosts: without fence devices that would destroy it. */
export function hasDisk({ services, fencing }: Load): boolean {
  return services && fencing;
}

/** Every program that may run once. */
export function singlesOf(load: Load): readonly Single[] {
  const site = load.services ? '/etc/nginx/nginx.conf' : webConfiguration;
  const server = { resource: 'server', argument: '/etc/nginx/file-server.conf' };
  return [
    ...sleepers,
    { resource: 'ledger', argument: 'ledger' },
    { resource: 'web', argument: site },
    ...(hasDisk(load) ? [server] : []),
  ];
}

/** Programs of which every host has one. */
export function everywhereOf({ services }: Load): readonly string[] {
  return services ? [copyArgument, backendConfiguration] : [copyArgument];
}

/** Every address that may be on one host. */
export function addressesOf(load: Load): readonly string[] {
  return [
    floatingIp,
    ...manyAddresses(load),
    ...(load.services ? balancerAddresses : []),
    ...(hasDisk(load) ? [filesAddress] : []),
  ];
}

/** How many of each primitive are active when all is well. */
export function expectedCopies(load: Load): ReadonlyMap<string, number> {
  const { hosts, services } = load;
  const once = ['ip', 'web', 'many', 'dummy', 'ledger', ...sleepers.map((one) => one.resource)];
  if (services) once.push('address-1', 'address-2');
  if (hasDisk(load)) once.push('disk', 'files-ip', 'server');
  return new Map([
    ...once.map((name): [string, number] => [name, 1]),
    ['copy', hosts],
    ['state', hosts],
    ...(services
      ? ([
          ['shop-web', hosts],
          ['haproxy', balancerHosts],
        ] as const)
      : []),
  ]);
}

/** What operators move and restart. */
export function movable(load: Load): readonly string[] {
  const always = ['site', 'pile', 'ledger', 'single-1', 'single-2'];
  return [
    ...always,
    ...(load.services ? ['address-1', 'address-2'] : []),
    ...(hasDisk(load) ? ['files'] : []),
  ];
}

/** On the path that the observer does not ask about: its questions need many as well. */
function manyAddresses({ services }: Load): readonly string[] {
  const length = services ? 100 : 50;
  return Array.from({ length }, (_, index) => `10.77.1.${110 + index}`);
}

/** The configuration of the cluster, as text. */
export function chaosConfig(load: Load): string {
  const parts = [ownPart(load), ...(load.services ? exampleParts(load) : [plainSite])];
  const { fencing, hosts } = load;
  const devices = parse(PowerController.devices(chaosHosts(hosts)));
  return stringify(
    {
      cluster: 'chaos',
      // Hosts are lost again and again here, and are to take their part all the same.
      options: { takeover: fencing ? 'fencing' : 'lease', 'loss-limit': 0 },
      resources: Object.assign({}, ...parts.map(({ resources }) => resources)),
      groups: Object.assign({}, ...parts.map(({ groups }) => groups)),
      clones: Object.assign({}, ...parts.map(({ clones }) => clones)),
      rules: parts.flatMap(({ rules }) => rules),
      tasks: { chore: { run: 'sleep 3' } },
      ...(fencing ? { fencing: { 'retry-after': '10s', devices } } : {}),
    },
    { lineWidth: 0 },
  );
}

/** Addresses, programs, copies, OCF agents, and one writer of data. */
function ownPart(load: Load): ConfigPart {
  const many = manyAddresses(load);
  const script = join(projectRoot, 'test/chaos/ledger.pl');
  const writer = ['perl', script, ledgerPath(load.directory)].map(shellWord).join(' ');
  const program = (command: string): unknown => ({ agent: 'process', with: { command } });
  return {
    resources: {
      many: { agent: 'address', with: { ip: `${many[0]}-${many.at(-1)}/24` } },
      dummy: { agent: 'ocf:heartbeat:Dummy', with: { fake: '0' } },
      copy: program(`sleep ${copyArgument}`),
      ledger: program(writer),
      ...Object.fromEntries(
        sleepers.map(({ resource, argument }) => [resource, program(`sleep ${argument}`)]),
      ),
      state: {
        agent: 'ocf:pacemaker:Stateful',
        monitor: [{ every: '10s' }, { every: '7s', role: 'promoted' }],
      },
    },
    groups: { pile: { members: ['many', 'single-3', 'dummy'] } },
    clones: { copies: { of: 'copy' }, states: { of: 'state', promotable: true } },
    rules: [],
  };
}

/** A web site without any agent of others. */
const plainSite: ConfigPart = {
  resources: {
    ip: { agent: 'address', with: { ip: `${floatingIp}/24` } },
    web: {
      agent: 'process',
      with: { command: `nginx -g 'daemon off;' -c ${webCommand[4]}` },
    },
  },
  groups: { site: { members: ['ip', 'web'] } },
  clones: {},
  rules: [],
};

function exampleParts(load: Load): readonly ConfigPart[] {
  const otherPort = (text: string): string =>
    text.replace('ready: "80"', `ready: "${balancerPort}"`);
  const shop = examplePart('haproxy-pair', otherPort, { web: 'shop-web', webs: 'shop-webs' });
  const files = sharedDiskPart({ ip: 'files-ip' });
  return [examplePart('nginx-pair'), shop, ...(hasDisk(load) ? [files] : [])];
}
