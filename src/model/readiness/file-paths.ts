import { nodeDirectories } from '../nodes/node-directories.ts';

const own = nodeDirectories({});

/** A path may not be one of these, nor lie above or below one. */
const reserved: readonly (readonly [reason: string, paths: readonly string[]])[] = [
  ['belongs to holdfast', [own.etc, own.state, '/usr/lib/holdfast', '/usr/libexec/holdfast']],
  ['belongs to the running system', ['/proc', '/sys', '/dev', '/run', '/var/run', '/boot']],
  [
    'makes a host what it is',
    [
      ...['passwd', 'shadow', 'group', 'gshadow', 'hostname', 'machine-id', 'fstab', 'crypttab'],
      ...['network', 'netplan', 'NetworkManager', 'systemd/network', 'sysconfig/network-scripts'],
    ].map((name) => `/etc/${name}`),
  ],
];
/** Only parts of these may be named. */
const tooWide = /^(?:\/usr)?\/(?:s?bin|lib|lib64|share)$|^\/(?:home|root|tmp)$/;

/** Whether a path is that directory, or below it. */
export function isWithin(path: string, directory: string): boolean {
  return directory === '/' || `${path}/`.startsWith(`${directory}/`);
}

/** Why `files` may not name this absolute path; undefined: it may. `more`: further directories of holdfast. */
export function reservedText(path: string, more: readonly string[] = []): string | undefined {
  if (tooWide.test(path)) return `${path} is a directory of the whole system`;
  for (const [reason, paths] of [...reserved, ['belongs to holdfast', more] as const]) {
    const found = paths.find((it) => isWithin(it, path) || isWithin(path, it));
    if (found === path) return `${path} ${reason}`;
    if (found === undefined) continue;
    return `${path} ${isWithin(found, path) ? 'contains' : 'is in'} ${found}, which ${reason}`;
  }
  return undefined;
}

/** `/etc/nginx/` is `/etc/nginx`. */
export function plainPath(path: string): string {
  return path.replace(/\/+/g, '/').replace(/(?<=.)\/$/, '');
}
