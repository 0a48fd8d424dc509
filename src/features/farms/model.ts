import type { FeatureModel } from '../../model/feature-model.ts';
import { resourceId } from '../../model/ids.ts';
import { addressText } from '../../model/network/address-port.ts';
import { isIpv4, isIpv6 } from '../../model/network/ip-address.ts';
import type { Complete } from '../../model/settings/setting.ts';
import { farmSettings } from './config/settings.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Load balancer farms. Their resources and rules are among the others (`farmParts`). */
    readonly farms?: readonly FarmConfig[];
  }
}

/** A load balancer farm: one entry of `farms:`, with its defaults. */
export interface FarmConfig extends Complete<typeof farmSettings> {
  readonly name: string;
}

/** A floating address of a farm, and the port at which clients reach it. */
export interface FarmListener {
  /** The address with the prefix length of its network, if that was written: `192.0.2.101/24`. */
  readonly address: string;
  /** The address alone. */
  readonly host: string;
  readonly port: number;
}

/** Reads `192.0.2.101/24:80`, `192.0.2.101:80` or `[2001:db8::101]/64:80`. Undefined: it is something else. */
export function readListener(text: string): FarmListener | undefined {
  const match =
    /^\[([\da-fA-F:.]+)(?:\/(\d{1,3}))?\](?:\/(\d{1,3}))?:(\d{1,5})$/.exec(text) ??
    /^([\d.]+)(?:\/(\d{1,2}))?():(\d{1,5})$/.exec(text);
  if (match === null) return undefined;
  const [, host = '', inner, outer, port = ''] = match;
  const prefix = inner ?? (outer === '' ? undefined : outer);
  const bits = isIpv4(host) ? 32 : isIpv6(host) ? 128 : 0;
  if (bits === 0 || Number(prefix ?? 0) > bits || !isPort(Number(port))) return undefined;
  const address = prefix === undefined ? host : `${host}/${prefix}`;
  return { address, host: host.toLowerCase(), port: Number(port) };
}

function isPort(port: number): boolean {
  return port >= 1 && port <= 65_535;
}

/** The floating addresses of a farm: one for all listeners that differ in the port only. */
export function farmAddresses({ listen }: Pick<FarmConfig, 'listen'>): readonly FarmListener[] {
  const listeners = listen.map(readListener).filter((item) => item !== undefined);
  return listeners.filter(({ host }, i) => listeners.findIndex((it) => it.host === host) === i);
}

/** Those of its addresses for which the farm makes resources. */
export function ownAddresses(
  farm: Pick<FarmConfig, 'listen' | 'ownAddresses'>,
): readonly FarmListener[] {
  return farm.ownAddresses === false ? [] : farmAddresses(farm);
}

/** For `mode: udp`: whether a back end counts as working if it does not refuse a datagram, because no check is configured. */
export function isCheckedBySilence({ check }: Pick<FarmConfig, 'check'>): boolean {
  return (check.dns ?? checkedPath({ check }) ?? check.port) === undefined;
}

/** The path that the check asks for, by HTTP or HTTPS. */
export function checkedPath({ check }: Pick<FarmConfig, 'check'>): string | undefined {
  return check.http ?? check.https;
}

export function stickyPortOf({ stickyPort }: Pick<FarmConfig, 'stickyPort'>): number {
  return stickyPort ?? farmSettings.stickyPort.default;
}

/** Names of the resources that a farm consists of. The clone of its balancers has the name of the farm. */
export function balancerName(farm: string): string {
  return `${farm}-balancer`;
}

export function addressName(farm: string, { host }: Pick<FarmListener, 'host'>): string {
  return `${farm}-${host.replaceAll(':', '-')}`;
}

/** The id of a rule that a farm makes itself. */
export function farmRuleId(farm: string, ...words: readonly (string | number)[]): string {
  return ['farm', farm, ...words].join('-');
}

/** The farm whose `on:` this rule about the resource stands for: it cannot be deleted. Undefined: it is another rule. */
function farmOfOnRule(id: string, resource: string): string | undefined {
  const farm = /^farm-(.+)-on$/.exec(id)?.[1];
  return resource === farm || resource.startsWith(`${farm}-`) ? farm : undefined;
}

/** The farm to which a resource belongs, and what it is there; undefined: it is part of none. */
export function farmOf(
  farms: readonly FarmConfig[] | undefined,
  resource: string,
): { readonly farm: FarmConfig; readonly part: 'farm' | 'balancer' | 'address' } | undefined {
  for (const farm of farms ?? []) {
    const { name } = farm;
    if (resource === name) return { farm, part: 'farm' };
    if (resource === balancerName(name)) return { farm, part: 'balancer' };
    if (ownAddresses(farm).some((item) => addressName(name, item) === resource)) {
      return { farm, part: 'address' };
    }
  }
  return undefined;
}

/** Where the balancer of a farm has its files. These paths are the same on every node, because the configuration has them. */
export interface FarmPlace {
  readonly directory: string;
  /** The configuration of HAProxy. It can be used without holdfast. */
  readonly file: string;
  /** Has a directory with copies of the certificates and the page with which HAProxy has accepted its file. */
  readonly copies: string;
  /** Sockets, on each of which only root may connect: for commands, for the main process, and for the check of its life. */
  readonly socketDirectory: string;
  readonly admin: string;
  readonly main: string;
  readonly health: string;
  /** The back ends that are down, for the process that a reload starts. */
  readonly serverStates: string;
  /** For `sticky: address`: the key and certificate of this balancer, and the certificates that it accepts. */
  readonly tableKey: string;
  readonly tableTrust: string;
  /** For `mode: udp`: the shell script that starts the balancer, the file that it follows, and its rules for nft. */
  readonly script: string;
  readonly plan: string;
  readonly table: string;
}

export function farmPlace(farm: string): FarmPlace {
  const directory = `/var/lib/holdfast/farms/${farm}`;
  const socketDirectory = `/run/holdfast/farms/${farm}`;
  return {
    directory,
    file: `${directory}/haproxy.cfg`,
    copies: `${directory}/copies`,
    socketDirectory,
    admin: `${socketDirectory}/admin.sock`,
    main: `${socketDirectory}/main.sock`,
    health: `${socketDirectory}/health.sock`,
    serverStates: `${socketDirectory}/server-states`,
    tableKey: `${directory}/balancer.pem`,
    tableTrust: `${directory}/trusted.pem`,
    script: `${directory}/balancer.sh`,
    plan: `${directory}/balancer.json`,
    table: `${socketDirectory}/table.nft`,
  };
}

export const featureModel: FeatureModel = {
  switched: ({ farms }, resource, stopped) =>
    farms && {
      farms: farms.map((farm) =>
        farm.name === resource ? { ...farm, stopped: stopped || undefined } : farm,
      ),
    },
  drainMs: ({ farms }, resource) => farmOf(farms, resource)?.farm.drainMs,
  ownerOf({ farms }, resource) {
    const found = farmOf(farms, resource);
    if (found === undefined || found.part === 'farm') return undefined;
    return { kind: 'farm', key: 'farms', name: found.farm.name };
  },
  settingOfRule(id, resource) {
    const farm = farmOfOnRule(id, resource);
    return farm === undefined ? undefined : `farms.${farm}.on`;
  },
  ports: ({ farms = [] }) =>
    farms.map(({ name, listen, mode, watchPorts }) => [
      resourceId(balancerName(name)),
      (mode === 'udp' || watchPorts === false ? [] : listen)
        .flatMap((text) => readListener(text) ?? [])
        .map(({ host: address, port }) => addressText({ address, port })),
    ]),
  hostNeeds({ config: { farms = [] }, primitive }) {
    const farm = farms.find(({ name }) => balancerName(name) === primitive.id);
    if (farm === undefined || farm.mode === 'udp') return [];
    const ports = new Set(farm.listen.flatMap((text) => readListener(text)?.port ?? []));
    const open = {
      kind: 'open-port',
      protocol: 'tcp',
      grade: 'risk',
      effect: 'clients do not reach the farm there',
    } as const;
    const effect = 'the farm may not follow its back ends';
    return [
      { kind: 'version', program: 'haproxy', flag: '-v', lowest: '2.6', grade: 'risk', effect },
      ...[...ports].map((port) => ({ ...open, port })),
    ];
  },
  programs: ({ farms = [] }, resource) => {
    const farm = farms.find(({ name }) => balancerName(name) === resource);
    if (farm?.mode !== 'udp') return [];
    return ['nft', 'conntrack', ...(isCheckedBySilence(farm) ? ['ping'] : [])];
  },
};
