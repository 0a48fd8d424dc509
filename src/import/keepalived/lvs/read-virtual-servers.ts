import { type Plain, some, unless } from '../../../model/config-file/plain.ts';
import { addressText, readAddressPort } from '../../../model/network/address-port.ts';
import { durationText } from '../../../model/text/duration.ts';
import type { VirtualServer } from '../node-settings.ts';
import type { Statement } from '../parse.ts';
import type { Remarks } from '../remarks.ts';
import type { ScriptFiles } from '../scripts/script-files.ts';
import { readChecker } from './read-checker.ts';
import { readListeners } from './read-listeners.ts';
import { Settings } from './settings.ts';

export const lvsBlocks: readonly string[] = ['virtual_server', 'virtual_server_group'];

/** The algorithms of farms, each with the schedulers of LVS that do the same. */
const algorithms: Readonly<Record<string, readonly string[]>> = {
  roundrobin: ['rr', 'wrr'],
  leastconn: ['lc', 'wlc', 'sed', 'nq'],
  hash: ['sh', 'mh'],
  first: ['fo'],
  random: ['twos'],
};
/** To these schedulers every weight above 0 is the same. */
const unweighted: readonly string[] = ['rr', 'lc', 'fo'];

const PERSISTENCE_S = 360;
const WEEK_S = 604_800;

/** What the parts of one virtual server need to know. */
interface Around {
  readonly isUdp: boolean;
  readonly port: number;
  readonly scriptFiles: ScriptFiles;
  readonly path: readonly string[];
  readonly remarks: Remarks;
}

interface RealServer {
  readonly address: string;
  readonly weight: number;
  readonly isNat: boolean;
  readonly check: Plain | undefined;
  readonly block: Statement;
}

export function readVirtualServers(
  statements: readonly Statement[],
  scriptFiles: ScriptFiles,
  remarks: Remarks,
): readonly VirtualServer[] {
  const groups = statements.filter(({ name }) => name === 'virtual_server_group');
  const servers = statements.filter(({ name }) => name === 'virtual_server');
  for (const { name, values, at } of groups) {
    if (servers.some((server) => server.values.join(' ') === `group ${values[0]}`)) continue;
    remarks.leftOut([], at, `${name} ${values[0]}: no virtual_server uses it`);
  }
  return servers.flatMap((block) => readVirtualServer(block, groups, scriptFiles, remarks));
}

/** One farm for each port, because a back end may get its clients at the port at which they have come. */
function readVirtualServer(
  block: Statement,
  groups: readonly Statement[],
  scriptFiles: ScriptFiles,
  remarks: Remarks,
): readonly VirtualServer[] {
  const { name: word, values, at } = block;
  const protocol = new Settings(block).values('protocol')?.[0]?.toUpperCase() ?? 'TCP';
  const title = [word, ...values].join(' ');
  if (protocol !== 'TCP' && protocol !== 'UDP') {
    remarks.decide([], at, `protocol of ${title}: farms have only TCP and UDP`, 'left-out');
    return [];
  }
  const isUdp = protocol === 'UDP';
  const listeners = readListeners(block, groups, remarks);
  return [...Map.groupBy(listeners, ({ port }) => port)].map(([port, endpoints]) => {
    const isGroup = values[0] === 'group';
    const origin = [title, ...(isGroup ? [port] : []), protocol].join(' ');
    const settings = new Settings(block);
    settings.values('protocol');
    const listen = [...new Set(endpoints.map(addressText))];
    const farm = farmOf(settings, listen, { isUdp, port, scriptFiles, path: [origin], remarks });
    settings.noteRest([origin], remarks);
    const start = isGroup ? values[1] : `lvs-${endpoints[0]?.address.replaceAll(/:+/g, '-')}`;
    return { origin, name: `${start}-${port}${isUdp ? '-udp' : ''}`, listen, farm, at };
  });
}

function farmOf(settings: Settings, listen: readonly string[], around: Around): Plain {
  const { isUdp, path, remarks } = around;
  const { at } = settings.block;
  const scheduler = settings.values('lvs_sched', 'lb_algo')?.[0] ?? 'wlc';
  const algorithm = Object.keys(algorithms).find((name) => algorithms[name]?.includes(scheduler));
  if (algorithm === undefined) {
    remarks.adapted(
      path,
      at,
      `farms have no scheduler ${scheduler}: the fewest connections decide`,
    );
  }
  const all = settings
    .blocks(/^real_server$/)
    .flatMap((it) => readServer(settings.enter(it), around));
  const servers = all
    .filter((server, i) => all.findIndex(({ address }) => address === server.address) === i)
    .toSorted((a, b) => (scheduler === 'fo' ? b.weight - a.weight : 0));
  for (const { block } of all.filter((it) => !servers.includes(it)))
    remarks.without(path, block, 'the first one with this address counts');
  const weighted = unweighted.includes(scheduler) ? [] : servers.filter(({ weight }) => weight > 1);
  // Only with NAT do the answers pass the balancer.
  const keepsClient = isUdp && servers.every(({ isNat }) => isNat);
  if (!keepsClient) noteProxy(settings.block, servers, around);
  const sorry = settings.values('sorry_server');
  return {
    listen,
    to: servers.map(({ address }) => address),
    mode: isUdp ? 'udp' : 'tcp',
    algorithm: algorithm ?? 'leastconn',
    ...persistenceOf(settings, isUdp),
    ...unless('check', commonCheck(servers, around), undefined),
    ...some('weights', Object.fromEntries(weighted.map((it) => [it.address, it.weight]))),
    drained: servers.filter(({ weight }) => weight === 0).map(({ address }) => address),
    fallback: sorry === undefined ? [] : [backEnd(sorry, isNatIn(settings), around.port)],
    ...(keepsClient ? { 'client-address': 'source' } : {}),
  };
}

function isNatIn(settings: Settings): boolean {
  return (settings.values('lvs_method', 'lb_kind')?.[0]?.toUpperCase() ?? 'NAT') === 'NAT';
}

/** Without NAT, packets keep their port. */
function backEnd([address = '', own]: readonly string[], isNat: boolean, port: number): string {
  return addressText({ address, port: (isNat && Number(own)) || port });
}

function readServer(settings: Settings, around: Around): readonly RealServer[] {
  const { block } = settings;
  const isNat = isNatIn(settings);
  const address = backEnd(block.values, isNat, around.port);
  const found = readAddressPort(address);
  if (found === undefined) {
    around.remarks.without(around.path, block, 'it has no valid IP address and port');
    settings.blocks(/./);
    return [];
  }
  const weight = Math.round(settings.number(['weight'], 1, 0, 65_535));
  const check = readChecker(settings, { ...around, host: found.address, port: found.port });
  return [{ address, weight, isNat, check, block }];
}

function commonCheck(servers: readonly RealServer[], { path, remarks }: Around): Plain | undefined {
  const first = servers.find(({ check }) => check !== undefined);
  for (const { check, block } of servers) {
    if (first === undefined || JSON.stringify(check) === JSON.stringify(first.check)) continue;
    const text = `a farm has one check for all back ends: that of ${first.address} counts`;
    remarks.adapted(path, block.at, text);
  }
  return first?.check;
}

function persistenceOf(settings: Settings, isUdp: boolean): Plain {
  const written = settings.values('persistence_timeout');
  if (written === undefined || written[0] === '0') return {};
  if (isUdp) return { algorithm: 'hash' };
  const seconds = settings.number(['persistence_timeout'], PERSISTENCE_S, 1, WEEK_S);
  return { sticky: 'address', 'sticky-for': durationText(Math.round(seconds) * 1000) };
}

function noteProxy({ at }: Statement, servers: readonly RealServer[], around: Around): void {
  const { path, remarks } = around;
  const direct = servers.every(({ isNat }) => isNat)
    ? ''
    : '. Without direct routing they must listen at their own address, and their answers pass the balancer';
  // The file does not say which addresses the balancers have.
  const hasSamePort = servers.some(({ address }) => readAddressPort(address)?.port === around.port);
  const conflict =
    hasSamePort && !around.isUdp
      ? `. A back end on a balancer itself must not listen on all addresses at port ${around.port}, because the farm needs that port`
      : '';
  const text = `the back ends of a farm see the address of the balancer, not that of the client${direct}${conflict} (docs/start/coming-from-keepalived.md#virtual-servers)`;
  remarks.decide(path, at, text);
}
