import {
  chmodSync,
  copyFileSync,
  cpSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { outputOf } from '../../src/base/program-end.ts';
import { configJsonSchema } from '../../src/model/config-file/json-schema.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { bundle } from '../bundle.ts';
import { debianChangelog } from './changelog.ts';
import { copyrightFile } from './copyright.ts';
import { installedPage, manualPages } from './installed-page.ts';
import { manPages } from './man-pages.ts';
import { type Architecture, addKoffi, nodeFiles } from './node-files.ts';

const root: string = join(import.meta.dirname, '../..');
const library = 'usr/lib/holdfast';
/** The policy of SELinux lets systemd start a program in /usr/bin or here without confinement, unlike one in `library`. */
const helpers = 'usr/libexec/holdfast';
const documentation = 'usr/share/doc/holdfast';

export interface TreeOptions {
  /** An empty directory. */
  readonly directory: string;
  readonly version: { readonly upstream: string; readonly debian: string };
  readonly maintainer: string;
  /** Seconds since 1970: the time of everything in the tree. */
  readonly epoch: number;
}

/** Makes the files of all formats and architectures, as they lie below `/`. `addNode` completes them. */
export async function makeTree(options: TreeOptions): Promise<void> {
  const { directory } = options;
  const at = (path: string): string => madeFor(join(directory, path));
  const metafile = await bundle(at(`${library}/dist`));
  for (const [from, to] of Object.entries(programs)) copy(from, at(to), 0o755);
  for (const [from, to] of Object.entries(plainFiles)) copy(from, at(to), 0o644);
  for (const place of networkHooks) copy('packaging/before-network-down', at(place), 0o755);
  // Neither of the two is a link: an upgrade or a downgrade would make them point at each other for a moment.
  copy('bin/holdfast', at('usr/bin/holdfast'), 0o755);
  for (const name of linkedHelpers) {
    copy(`packaging/${name}`, at(`${helpers}/${name}`), 0o755);
    symlinkSync(`../../libexec/holdfast/${name}`, at(`${library}/${name}`));
  }
  symlinkSync('/var/cache/holdfast', at(`${library}/cache`));
  for (const [path, mode] of Object.entries(directories)) {
    mkdirSync(at(path), { recursive: true });
    chmodSync(at(path), mode);
  }
  const schema = `${JSON.stringify(configJsonSchema(), undefined, 2)}\n`;
  writeFileSync(at('usr/share/holdfast/holdfast.schema.json'), schema);
  cpSync(join(root, 'examples'), at(`${documentation}/examples`), { recursive: true });
  cpSync(join(root, 'packaging/cockpit'), at('usr/share/cockpit/holdfast'), { recursive: true });
  for (const name of globSync('*.xml', { cwd: join(root, 'packaging/firewall') })) {
    copy(`packaging/firewall/${name}`, at(`usr/lib/firewalld/services/${name}`), 0o644);
  }
  writePages(at);
  writeFileSync(
    at(`${documentation}/copyright`),
    copyrightFile(root, [...Object.keys(metafile.inputs), 'node_modules/koffi']),
  );
  await writeCompressed(at, options);
}

/** Puts Node.js and koffi into a tree, or replaces them: nothing else depends on the architecture. */
export async function addNode(directory: string, architecture: Architecture): Promise<void> {
  const node = await nodeFiles(architecture);
  await addKoffi(join(directory, library, 'dist'), architecture);
  const program = madeFor(join(directory, library, 'node/bin/node'));
  outputOf(await runProgram([node.strip, '-o', program, node.program]));
  chmodSync(program, 0o755);
  copyFileSync(node.license, join(directory, library, 'node/LICENSE'));
}

async function writeCompressed(at: (path: string) => string, options: TreeOptions): Promise<void> {
  const { version, maintainer, epoch } = options;
  const date = new Date(epoch * 1000);
  for (const { file, text } of await manPages(date.toISOString().slice(0, 10))) {
    writeFileSync(at(`usr/share/man/man${file.at(-1)}/${file}.gz`), gzip(text));
  }
  const changes = readFileSync(join(root, 'CHANGELOG.md'), 'utf8');
  writeFileSync(at(`${documentation}/changelog.gz`), gzip(changes));
  const rfc5322 = date.toUTCString().replace('GMT', '+0000');
  const debian = debianChangelog(changes, version.debian, maintainer, rfc5322);
  writeFileSync(at(`${documentation}/changelog.Debian.gz`), gzip(debian));
}

const programs: Readonly<Record<string, string>> = {
  'bin/holdfast': `${library}/bin/holdfast`,
  'bin/status-screen': `${library}/bin/status-screen`,
  'bin/stand-ins/pacemaker-command': `${library}/bin/stand-ins/pacemaker-command`,
  'bin/stand-ins/systemctl': `${library}/bin/stand-ins/systemctl`,
  'bin/stand-ins/systemd-run': `${library}/bin/stand-ins/systemd-run`,
  'packaging/check-downgrade': `${library}/check-downgrade`,
  'packaging/after-install': `${library}/after-install`,
  'packaging/before-remove': `${library}/before-remove`,
  'packaging/holdfast-generator': 'usr/lib/systemd/system-generators/holdfast-generator',
  'packaging/node': `${helpers}/node`,
};

/** Earlier releases had these in `library`, where loaded units and files of DRBD still name them. */
const linkedHelpers: readonly string[] = [
  'after-stop',
  'ask-start',
  'before-stop',
  'drbd-fence-peer',
  'drbd-unfence-peer',
];

/** Where ifupdown (interfaces(5)) and NetworkManager-dispatcher(8) look for what they run before an interface goes down. */
const networkHooks: readonly string[] = [
  'etc/network/if-down.d/holdfast',
  'usr/lib/NetworkManager/dispatcher.d/pre-down.d/holdfast',
];

const plainFiles: Readonly<Record<string, string>> = {
  'packaging/holdfast.service': 'usr/lib/systemd/system/holdfast.service',
  'packaging/before-holdfast.target': 'usr/lib/systemd/system/before-holdfast.target',
  'packaging/ask-holdfast@.service': 'usr/lib/systemd/system/ask-holdfast@.service',
  'packaging/holdfast-coordination.path': 'usr/lib/systemd/system/holdfast-coordination.path',
  'packaging/holdfast-coordination.service': 'usr/lib/systemd/system/holdfast-coordination.service',
  'packaging/holdfast-discovery.path': 'usr/lib/systemd/system/holdfast-discovery.path',
  'packaging/holdfast-discovery.service': 'usr/lib/systemd/system/holdfast-discovery.service',
  'packaging/holdfast-witness.service': 'usr/lib/systemd/system/holdfast-witness.service',
  'packaging/holdfast-arbiter.service': 'usr/lib/systemd/system/holdfast-arbiter.service',
  'packaging/rpm/dnf-plugin.py': `${library}/dnf-plugin.py`,
  'packaging/holdfast.sysusers': 'usr/lib/sysusers.d/holdfast.conf',
  'packaging/completion/holdfast.bash': 'usr/share/bash-completion/completions/holdfast',
  'packaging/completion/_holdfast': 'usr/share/zsh/vendor-completions/_holdfast',
  'packaging/completion/holdfast.fish': 'usr/share/fish/vendor_completions.d/holdfast.fish',
  'packaging/firewall/ufw': 'etc/ufw/applications.d/holdfast',
  'packaging/debian/apt.conf': 'etc/apt/apt.conf.d/50holdfast',
  'packaging/debian/lintian-overrides': 'usr/share/lintian/overrides/holdfast',
};

const directories: Readonly<Record<string, number>> = {
  'etc/holdfast': 0o700,
  'var/lib/holdfast': 0o700,
  'var/cache/holdfast': 0o755,
};

/** The manual; `docs/dev` is for developers. */
function writePages(at: (path: string) => string): void {
  const pages = [...manualPages(root), ...globSync('examples/**/*.md', { cwd: root })];
  for (const page of pages) {
    const to = at(`${documentation}/${page.replace(/^docs\//, '')}`);
    writeFileSync(to, installedPage(readFileSync(join(root, page), 'utf8')));
    chmodSync(to, 0o644);
  }
}

function madeFor(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

function copy(from: string, to: string, mode: number): void {
  copyFileSync(join(root, from), to);
  chmodSync(to, mode);
}

/** The same bytes for the same text: no name and no time inside. */
function gzip(text: string): Buffer {
  return gzipSync(text, { level: 9 });
}

/** All files below a directory, by their paths in it, sorted. */
export function filesBelow(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(directory.length + 1))
    .sort((a, b) => (a < b ? -1 : 1));
}
