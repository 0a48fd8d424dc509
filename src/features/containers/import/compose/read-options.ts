import { resolve } from 'node:path';
import type { Place } from '../../../../import/notes.ts';
import type { Project } from './project.ts';
import type { Value } from './value.ts';

/** Keys of a service that are an option of `podman run`, once for each value. */
const listed: Readonly<Record<string, string>> = {
  cap_add: 'cap-add',
  cap_drop: 'cap-drop',
  cgroup: 'cgroupns',
  dns: 'dns',
  dns_opt: 'dns-option',
  dns_search: 'dns-search',
  group_add: 'group-add',
  hostname: 'hostname',
  mac_address: 'mac-address',
  oom_score_adj: 'oom-score-adj',
  platform: 'platform',
  shm_size: 'shm-size',
  tmpfs: 'tmpfs',
  userns_mode: 'userns',
  uts: 'uts',
};
const switches: Readonly<Record<string, string>> = {
  init: 'init',
  privileged: 'privileged',
  read_only: 'read-only',
  stdin_open: 'interactive',
  tty: 'tty',
};
const paired: Readonly<Record<string, string>> = {
  annotations: 'annotation',
  labels: 'label',
  sysctls: 'sysctl',
};

/** The settings of a service that become `options`. */
export function readOptions(service: Value, project: Project, place: Place): readonly string[] {
  const each = (
    table: typeof listed,
    read: (value: Value) => readonly string[],
  ): readonly string[] =>
    Object.entries(table).flatMap(([key, option]) => {
      const value = service.take(key);
      return value === undefined ? [] : read(value).map((end) => `--${option}${end}`);
    });
  const namespace = (value: Value): readonly string[] => {
    const mode = value.text();
    if (!mode.includes(':')) return [`=${mode}`];
    place.from(value).decide(`${value.key}: ${mode}: containers share no namespaces`, 'left-out');
    return [];
  };
  const mounted = service.take('volumes_from');
  if (mounted !== undefined) {
    place.from(mounted).decide('volumes_from: name the volumes themselves', 'left-out');
  }
  return [
    ...each(listed, (value) => value.texts().map((text) => `=${text}`)),
    ...each({ security_opt: 'security-opt' }, (value) =>
      value.texts().map((text) => `=${securityOption(text, project, place.from(value))}`),
    ),
    ...each(switches, (value) => (value.flag() ? [''] : [])),
    ...each(paired, (value) => value.pairs().map(([name, text = '']) => `=${name}=${text}`)),
    ...each({ ipc: 'ipc', pid: 'pid' }, namespace),
    ...each({ devices: 'device' }, (value) => value.items().map((item) => `=${deviceOf(item)}`)),
    ...each({ ulimits: 'ulimit' }, (value) =>
      value.entries().map((item) => `=${item.key}=${limitOf(item)}`),
    ),
    ...each({ extra_hosts: 'add-host' }, (value) =>
      hostsOf(value, place).map((text) => `=${text}`),
    ),
  ];
}

/** The path of a profile counts from the directory of the Compose file. */
function securityOption(text: string, project: Project, place: Place): string {
  const [, file] = /^seccomp[:=](?!unconfined$)(.+)/.exec(text) ?? [];
  if (file === undefined) return text;
  const path = resolve(project.directory, file);
  place.decide(`${path} must be on each node`);
  return `seccomp=${path}`;
}

function deviceOf(item: Value): string {
  if (item.kind !== 'map') return item.text();
  return ['source', 'target', 'permissions']
    .flatMap((key) => item.take(key)?.text() ?? [])
    .join(':');
}

function limitOf(item: Value): string {
  if (item.kind !== 'map') return item.text();
  return ['soft', 'hard'].flatMap((key) => item.take(key)?.text() ?? []).join(':');
}

function hostsOf(value: Value, place: Place): readonly string[] {
  const hosts =
    value.kind === 'map'
      ? value.entries().flatMap((item) => item.texts().map((text) => `${item.key}:${text}`))
      : value.texts().map((text) => text.replace('=', ':'));
  return hosts.flatMap((host) => {
    if (!host.endsWith(':host-gateway')) return host.replace(/[[\]]/g, '');
    place.from(value).decide(`${host}: podman calls the host host.containers.internal`, 'left-out');
    return [];
  });
}

const limits = /^(?:mem|cpu|blkio_|oom_kill|cgroup_parent)/;
const reasons: Readonly<Record<string, string>> = {
  expose: 'it has no effect: the containers of a network reach all ports of each other',
  logging: 'the output goes to the journal: holdfast logs --resource',
};

/** Why a key of a service is left out; undefined: there is nothing more to say. */
export function reasonOf(key: string): string | undefined {
  if (limits.test(key)) return 'containers have only the limits memory, cpus and processes';
  return Object.hasOwn(reasons, key) ? reasons[key] : undefined;
}
