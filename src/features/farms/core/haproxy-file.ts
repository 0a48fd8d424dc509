import { textHash } from '../../../base/text-hash.ts';
import { readStatuses } from '../../../model/health/health-form.ts';
import { isName } from '../../../model/ids.ts';
import { readAddressPort } from '../../../model/network/address-port.ts';
import { usualValues } from '../../../model/settings/setting.ts';
import { durationText, TIMER_MAX_MS } from '../../../model/text/duration.ts';
import { farmSettings } from '../config/settings.ts';
import { checkedPath, type FarmConfig, farmPlace, readListener } from '../model.ts';
import { peersLines, type TablePeers, tableLine } from './shared-table.ts';
import { type FarmServer, serverName } from './wanted-servers.ts';

/** What a balancer must know in addition to the configuration of its farm. */
export interface FarmSurroundings {
  readonly cluster: string;
  readonly clusterId: string;
  /** Changes with the certificates and the page: the name of the directory with their copies. */
  readonly filesDigest: string;
  /** Undefined: the balancer shares no table. */
  readonly peers?: TablePeers | undefined;
}

/** A back end stands below this line in each section that uses it. Everything else needs a reload. */
const MARK = '    # Back ends. They also change while HAProxy runs.\n';
const FALLBACK = 'fallback-';

export type CopiedFile = 'certificate' | 'page' | 'ca';

/**
 * The file names copies of the certificates and the page. The originals may be replaced by bad ones at any time, and HAProxy
 * must still be able to start.
 */
export function copyPath(copies: string, filesDigest: string, of: CopiedFile): string {
  return `${copies}/${filesDigest}/${of}`;
}

/** HAProxy's file without its back ends. */
export function settingsText(farm: FarmConfig, around: FarmSurroundings): string {
  const { name } = farm;
  const body = [
    ...(around.peers === undefined ? [] : peersLines(farm, around.peers)),
    ...defaultsLines(farm),
    ...frontendLines(farm, around),
    ...backendLines(farm, around),
    '',
    '# Here holdfast asks whether HAProxy works.',
    'frontend holdfast:health',
    '    mode http',
    `    bind ${farmPlace(name).health} mode 600`,
    '    monitor-uri /',
    '',
  ].join('\n');
  const version = textHash(`${body} ${farm.connections} ${around.filesDigest}`).toString(36);
  return [...globalLines(farm, around, version), body].join('\n');
}

function globalLines(
  { name, connections }: FarmConfig,
  { cluster, peers }: FarmSurroundings,
  version: string,
): readonly string[] {
  const { admin, file, serverStates } = farmPlace(name);
  return [
    `# Load balancer of the farm ${name} in the cluster ${cluster}. holdfast replaces this file: change the configuration`,
    `# of the cluster instead (farms: ${name}:). It also works without holdfast, once the directory of its sockets exists:`,
    `#   haproxy -W -db -f ${file}`,
    'global',
    `    description ${version}`,
    '    user haproxy',
    '    group haproxy',
    '    chroot /var/lib/haproxy',
    `    maxconn ${connections}`,
    '    # With fewer file descriptors it serves fewer clients, instead of none.',
    '    no strict-limits',
    `    stats socket ${admin} mode 600 level admin expose-fd listeners`,
    `    server-state-file ${serverStates}`,
    ...(peers === undefined ? [] : [`    localpeer ${peers.own.node}`]),
    '',
  ];
}

function defaultsLines(farm: FarmConfig): readonly string[] {
  const { mode, connectMs, answerMs, idleMs, connections } = farm;
  const answer = time(answerMs);
  return [
    'defaults',
    `    mode ${mode}`,
    `    maxconn ${connections}`,
    `    timeout connect ${time(connectMs)}`,
    `    timeout client ${answer}`,
    `    timeout server ${answer}`,
    '    # Websockets, and connections that are only passed on.',
    `    timeout tunnel ${time(idleMs)}`,
    '    timeout client-fin 30s',
    '    # A back end that has just died costs no request: another one gets it.',
    '    retries 3',
    '    option redispatch 1',
    '    # A back end that is down stays down after a reload.',
    '    load-server-state-from-file global',
    ...(mode === 'http'
      ? [`    timeout http-request ${answer}`, '    retry-on conn-failure empty-response']
      : []),
    '',
  ];
}

function frontendLines(farm: FarmConfig, { filesDigest }: FarmSurroundings): readonly string[] {
  const { name, mode, listen, tls } = farm;
  const isHttp = mode === 'http';
  const certificate = copyPath(farmPlace(name).copies, filesDigest, 'certificate');
  const secure =
    tls === undefined ? '' : ` ssl crt ${certificate}${isHttp ? ' alpn h2,http/1.1' : ''}`;
  // The floating addresses come and go while HAProxy runs.
  const binds = listen.flatMap((text) => {
    const listener = readListener(text);
    if (listener === undefined) return [];
    const { host, port } = listener;
    return [`    bind ${host}:${port} transparent${port === tls?.port ? secure : ''}`];
  });
  return [
    // From 3.3 on, HAProxy refuses a frontend with the name of a backend.
    `frontend ${name}:clients`,
    ...(tls === undefined ? [] : [`    # With a copy of ${tls.certificate}.`]),
    ...binds,
    ...(tls?.redirect === true ? [redirectLine(tls.port)] : []),
    ...(isHttp && farm.clientAddress !== 'off' && farm.clientAddress !== 'proxy-protocol'
      ? ['    option forwardfor']
      : []),
    ...(isHttp && tls !== undefined
      ? ['    http-request set-header X-Forwarded-Proto https if { ssl_fc }']
      : []),
    ...(isHttp
      ? [
          '    # Only a request that changes nothing may be sent a second time.',
          '    http-request disable-l7-retry unless { method GET HEAD OPTIONS }',
        ]
      : []),
    ...(hasUnchecked(farm)
      ? [
          '    # If the check fails everywhere, it is probably the check that is wrong.',
          `    use_backend ${uncheckedName(name)} if { nbsrv(${name}) eq 0 }`,
        ]
      : []),
    `    default_backend ${name}`,
    '',
  ];
}

function redirectLine(port: number): string {
  const target = `https://%[req.hdr(host),host_only]${port === 443 ? '' : `:${port}`}%[pathq]`;
  return `    http-request redirect code 308 location ${target} unless { ssl_fc }`;
}

/**
 * Whether the back ends get clients although all of them fail the check by HTTP. With a fallback, clients get that instead:
 * it was made for this case.
 */
function hasUnchecked({ check, fallback, page, mode }: FarmConfig): boolean {
  const hasPath = checkedPath({ check }) !== undefined;
  return mode === 'http' && hasPath && fallback.length === 0 && page === undefined;
}

function uncheckedName(farm: string): string {
  return `${farm}-unchecked`;
}

function backendLines(
  farm: FarmConfig,
  { clusterId, filesDigest, peers }: FarmSurroundings,
): readonly string[] {
  const { name, check, page, fallback, sticky } = farm;
  const { https, host, port, everyMs, fall, rise } = check;
  const proxy = farm.clientAddress === 'proxy-protocol' ? ' send-proxy-v2' : '';
  const fast = time(Math.min(everyMs, 200));
  const serverNameOption = host === undefined ? '' : ` check-sni ${host.split(':')[0]}`;
  const caFile = copyPath(farmPlace(name).copies, filesDigest, 'ca');
  const verify = check.ca === undefined ? 'none' : `required ca-file ${caFile}`;
  const secure = https === undefined ? '' : ` check-ssl verify ${verify}${serverNameOption}`;
  const { stickyMs = 0 } = { ...usualValues(farmSettings), ...farm };
  const shared = [...balanceLines(farm), ...stickyLines(farm, clusterId)];
  const watched =
    `check${port === undefined ? '' : ` port ${port}`}${secure} inter ${time(everyMs)} fastinter ${fast} fall ${fall} rise ${rise} ` +
    `observe layer4 error-limit 1 on-error mark-down${proxy}`;
  return [
    `backend ${name}`,
    ...(sticky === 'address' ? [tableLine(time(stickyMs), peers !== undefined)] : []),
    ...shared,
    ...requestLines(farm),
    ...(check.timeoutMs === undefined ? [] : [`    timeout check ${time(check.timeoutMs)}`]),
    ...(page === undefined
      ? []
      : [
          `    # A copy of ${page}.`,
          `    http-error status 503 content-type text/html file ${copyPath(farmPlace(name).copies, filesDigest, 'page')}`,
        ]),
    ...(fallback.length > 1 ? ['    option allbackups'] : []),
    `    default-server ${watched}`,
    ...fallback.flatMap((text, i) => {
      const address = readAddressPort(text);
      return address === undefined
        ? []
        : [
            `    server ${FALLBACK}${i + 1} ${serverName(address)} backup${sticky === 'address' ? ' non-stick' : ''}`,
          ];
    }),
    MARK.trimEnd(),
    ...(hasUnchecked(farm)
      ? [
          '',
          `backend ${uncheckedName(name)}`,
          ...shared,
          ...(proxy === '' ? [] : [`    default-server${proxy}`]),
          MARK.trimEnd(),
        ]
      : []),
  ];
}

function requestLines({ check }: FarmConfig): readonly string[] {
  const path = checkedPath({ check });
  const { host, status, smtp } = check;
  if (path === undefined) return smtp === undefined ? [] : [`    option smtpchk HELO ${smtp}`];
  const ranges = (status === undefined ? undefined : readStatuses(status))?.map(
    ([first, last]) => `${first}-${last}`,
  );
  return [
    '    option httpchk',
    `    http-check send meth GET uri ${escaped(path)}${host === undefined ? '' : ` ver HTTP/1.1 hdr Host ${host}`}`,
    ...(ranges === undefined ? [] : [`    http-check expect status ${ranges.join()}`]),
  ];
}

function balanceLines({ algorithm }: FarmConfig): readonly string[] {
  // Only with consistent hashes can back ends be added while HAProxy runs.
  return algorithm === 'hash'
    ? ['    balance source', '    hash-type consistent']
    : [`    balance ${algorithm}`];
}

/** A cookie is made of address, port and key, and the table has the name of the back end: both are the same on each balancer. */
function stickyLines({ name, sticky, tls }: FarmConfig, clusterId: string): readonly string[] {
  if (sticky === undefined) return [];
  if (sticky === 'address') return [`    stick on src table ${name}`];
  const secure = tls?.redirect === true ? ' secure' : '';
  return [
    `    cookie SRV insert indirect nocache httponly${secure} dynamic`,
    `    dynamic-cookie-key ${clusterId}-${name}`,
  ];
}

/** HAProxy reads these characters as quotes, a comment or an escape. */
function escaped(word: string): string {
  return word.replaceAll(/['"#\\]/g, '\\$&');
}

function time(ms: number): string {
  return durationText(Math.min(ms, TIMER_MAX_MS)).replace('min', 'm');
}

/** The whole file. */
export function fileText(settings: string, servers: readonly FarmServer[]): string {
  const lines = servers.map(({ name, share, note }) => {
    const words = note?.split(' ') ?? [];
    const comment = note === undefined || !words.every(isName) ? '' : ` # ${note}`;
    return `    server ${name} ${name} weight ${share}${comment}\n`;
  });
  return settings.replaceAll(MARK, () => `${MARK}${lines.join('')}`);
}

/** The parts of a file that `fileText` has made, perhaps in an earlier run of the agent. */
export function readFileText(text: string): {
  readonly settings: string;
  readonly servers: readonly FarmServer[];
} {
  const pattern = /^ {4}server ([\da-f.:]+) \1 weight (\d+)(?: # ([\w .-]+))?\n/gm;
  const found = new Map<string, FarmServer>();
  for (const [, name = '', share, note] of text.matchAll(pattern)) {
    found.set(name, { name, share: Number(share), note });
  }
  return { settings: text.replaceAll(pattern, ''), servers: [...found.values()] };
}

/** What `readSettings` finds in a file: enough to compare it with a process, and to add back ends to that. */
export interface BalancerSettings {
  /** HAProxy shows it as the description of a process that has read this file. */
  readonly version: string;
  readonly sections: readonly BackEndSection[];
}

export interface BackEndSection {
  readonly name: string;
  /** HAProxy ignores `default-server` for back ends that are added later. */
  readonly options: string;
  readonly hasCookie: boolean;
}

export function readSettings(settings: string): BalancerSettings {
  const sections = settings.split(/^backend /m).slice(1);
  return {
    version: /^ {4}description (\S+)$/m.exec(settings)?.[1] ?? '',
    sections: sections.map((body) => ({
      name: /^\S+/.exec(body)?.[0] ?? '',
      options: /^ {4}default-server (.*)$/m.exec(body)?.[1] ?? '',
      hasCookie: /^ {4}cookie /m.test(body),
    })),
  };
}

/** Servers of the file that no command adds or removes. */
export function isFallback(server: string): boolean {
  return server.startsWith(FALLBACK);
}
