import { homedir, userInfo } from 'node:os';
import { join } from 'node:path';
import { outputOf } from '../../base/program-end.ts';
import { isIpv6 } from '../../model/network/ip-address.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';

/** A host on the command line: `root@alpha`, `admin@[2001:db8::1]:2222`, or a name of `~/.ssh/config`. */
export interface SshTarget {
  readonly user: string | undefined;
  readonly host: string;
  readonly port: number | undefined;
}

/** How a host is reached, after ssh_config(5). */
export interface SshSettings {
  /** The name as the user gave it, for ssh(1). */
  readonly asked: string;
  readonly user: string;
  readonly host: string;
  readonly port: number;
  /** The name under which its key is known. */
  readonly hostKeyAlias: string | undefined;
  readonly identityFiles: readonly string[];
  readonly certificateFiles: readonly string[];
  /** No other key is offered, whatever the agent holds. */
  readonly identitiesOnly: boolean;
  /** Socket of the agent that holds keys. */
  readonly agent: string | undefined;
  /** Hosts to go through, in this order. */
  readonly jumps: readonly SshTarget[];
  readonly proxyCommand: string | undefined;
  /** The first one is written to. */
  readonly knownHostsFiles: readonly string[];
  readonly hashKnownHosts: boolean;
}

const questionMs = 10_000;

export function parseSshTarget(text: string): SshTarget | undefined {
  const match =
    /^(?:([^@\s]+)@)?(?:\[([^\]\s]+)\]|([^:@\s[\]]+))(?::(\d{1,5}))?$/.exec(text) ??
    /^(?:([^@\s]+)@)?()([^@\s[\]]+)()$/.exec(text);
  const [, user, bracketed, plain, digits] = match ?? [];
  const host = bracketed || plain;
  if (host === undefined || host.startsWith('-') || user?.startsWith('-')) return undefined;
  if (host.includes(':') && !isIpv6(host)) return undefined;
  const port = digits ? Number(digits) : undefined;
  if (port !== undefined && !(port > 0 && port < 65_536)) return undefined;
  return { user, host, port };
}

export function sshTargetText({ user, host, port }: SshTarget): string {
  const place = host.includes(':') ? `[${host}]` : host;
  return `${user === undefined ? '' : `${user}@`}${place}${port === undefined ? '' : `:${port}`}`;
}

/**
 * The settings of ssh(1) on this machine: it alone knows `Include`, `Match` and all tokens. Where there is no ssh(1),
 * its defaults. `configFile`: in place of the user's, as `ssh -F`.
 */
export async function readSshSettings(
  target: SshTarget,
  configFile: string | undefined,
): Promise<SshSettings> {
  const limits = { timeoutMs: questionMs };
  const end = await runProgram(['ssh', '-G', ...sshArguments(target, configFile)], limits);
  return parseSshSettings(end.kind === 'missing' ? '' : outputOf(end), target);
}

/** The last arguments of ssh(1) before the command. */
export function sshArguments(target: SshTarget, configFile: string | undefined): readonly string[] {
  return [
    ...(configFile === undefined ? [] : ['-F', configFile]),
    ...(target.user === undefined ? [] : ['-l', target.user]),
    ...(target.port === undefined ? [] : ['-p', String(target.port)]),
    ...['--', target.host],
  ];
}

/** Reads what `ssh -G` prints: a keyword and its value on each line. */
export function parseSshSettings(text: string, target: SshTarget): SshSettings {
  const values = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const [, keyword, value] = /^(\S+) (.*)$/.exec(line.trim()) ?? [];
    if (keyword === undefined || value === undefined) continue;
    values.set(keyword, [...(values.get(keyword) ?? []), value]);
  }
  const one = (keyword: string): string | undefined => {
    const value = values.get(keyword)?.[0];
    return value === 'none' || value === '' ? undefined : value;
  };
  const files = (keyword: string): readonly string[] =>
    (one(keyword)?.split(' ') ?? []).filter((file) => file !== '').map(atHome);
  const user = one('user') ?? target.user ?? userInfo().username;
  const host = one('hostname') ?? target.host;
  const port = Number(one('port') ?? target.port ?? 22);
  // ssh -G prints tokens as they are written (TOKENS in ssh_config(5)).
  const tokens: Readonly<Record<string, string>> = {
    '%%': '%',
    '%d': homedir(),
    '%h': host,
    '%n': target.host,
    '%p': String(port),
    '%r': user,
    '%u': userInfo().username,
  };
  const expanded = (file: string): string => file.replace(/%./g, (token) => tokens[token] ?? token);
  const hostKeys = [...files('userknownhostsfile'), ...files('globalknownhostsfile')];
  return {
    asked: target.host,
    user,
    host,
    port,
    hostKeyAlias: one('hostkeyalias'),
    identityFiles: (values.get('identityfile') ?? defaultIdentities).map(expanded).map(atHome),
    certificateFiles: (values.get('certificatefile') ?? []).map(expanded).map(atHome),
    identitiesOnly: one('identitiesonly') === 'yes',
    agent: agentSocket(values.get('identityagent')?.[0]),
    jumps: (one('proxyjump')?.split(',') ?? []).flatMap((jump) => parseSshTarget(jump) ?? []),
    proxyCommand: one('proxycommand'),
    knownHostsFiles: hostKeys.length > 0 ? hostKeys : defaultKnownHosts.map(atHome),
    hashKnownHosts: one('hashknownhosts') === 'yes',
  };
}

const defaultIdentities: readonly string[] = ['id_ed25519', 'id_ecdsa', 'id_rsa'].map(
  (name) => `~/.ssh/${name}`,
);
const defaultKnownHosts: readonly string[] = [
  '~/.ssh/known_hosts',
  '~/.ssh/known_hosts2',
  '/etc/ssh/ssh_known_hosts',
];

function agentSocket(setting: string | undefined): string | undefined {
  if (setting === 'none') return undefined;
  const isDefault = setting === undefined || setting === 'SSH_AUTH_SOCK';
  if (isDefault) return process.env.SSH_AUTH_SOCK;
  return setting.startsWith('$') ? process.env[setting.slice(1)] : atHome(setting);
}

function atHome(path: string): string {
  return path.startsWith('~/') ? join(homedir(), path.slice(2)) : path;
}
