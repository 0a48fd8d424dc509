import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { sortedTexts } from '../../../base/order.ts';
import { quoted } from '../../../model/text/shell-words.ts';
import type { RemoteHost } from '../../../provision/remote/remote-host.ts';
import type { OpenHost } from '../../../provision/remote/survey.ts';
import type { KeepalivedSource } from './former-manager.ts';

type Remote = Pick<RemoteHost, 'readOrThrow'>;

/** The command line of the daemon or else of its unit, the active services, and the unit behind each listening TCP port. */
const questions = `pid=$(systemctl show --value -p MainPID keepalived.service)
if [ "$pid" != 0 ]; then tr '\\0' '\\n' </proc/$pid/cmdline; else
  { systemctl show --value -p ExecStart keepalived.service; grep -shv '^#' /etc/default/keepalived /etc/sysconfig/keepalived; } | tr -s " =\\"'" '\\n'
fi | sed 's/^/word /'
systemctl list-units --type=service --state=running --no-legend --plain | sed 's/^/unit /'
ss -Hlntp | sed -n 's/^[^ ]* *[0-9]* *[0-9]* *[^ ]*:\\([0-9]*\\) .*pid=\\([0-9]*\\),.*/\\1 \\2/p' | while read -r port owner; do
  sed -n "s,.*:/system.slice/\\(.*/\\)\\?\\([^/]*\\)\\.service$,port \\2 $port,p" /proc/$owner/cgroup
done
true`;

/** Reads the files that the keepalived of a host reads. */
export async function readKeepalived({ remote, node }: OpenHost): Promise<KeepalivedSource> {
  const answer = await remote.readOrThrow('the questions about keepalived', questions);
  const all = (pattern: RegExp): readonly RegExpExecArray[] => [...answer.matchAll(pattern)];
  const words = all(/^word (.*)$/gm).map(([, word = '']) => word);
  const path = posix.resolve(
    '/',
    optionOf(words, 'f', 'use-file') ?? '/etc/keepalived/keepalived.conf',
  );
  const ports = all(/^port (\S+) (\d+)$/gm);
  return {
    node,
    configId: optionOf(words, 'i', 'config-id') ?? remote.hostname,
    path,
    files: await withIncluded(remote, path),
    services: all(/^unit (\S+)\.service /gm).map(([, unit = '']) => ({
      unit,
      ports: [...new Set(ports.filter((it) => it[1] === unit).map((it) => Number(it[2])))],
    })),
    readScripts: async (paths) => {
      const files = [...(await readFiles(remote, paths))];
      const texts = files.filter(([, bytes]) => !bytes.includes(0));
      return new Map(texts.map(([file, bytes]) => [file, bytes.toString()]));
    },
  };
}

/** The value of `-f FILE`, `-fFILE`, `--use-file FILE` or `--use-file=FILE`. */
export function optionOf(
  words: readonly string[],
  letter: string,
  name: string,
): string | undefined {
  // Letters of keepalived's switches, which may stand before it in the same word.
  const pattern = new RegExp(`^(?:--${name}(?:=|$)|-[PCBlDGnRdVIXxM]*${letter})(.*)$`);
  const at = words.findLastIndex((word) => pattern.test(word));
  return at < 0 ? undefined : pattern.exec(words[at] ?? '')?.[1] || words[at + 1];
}

/** A file, and all that it includes directly or indirectly. */
export async function withIncluded(
  remote: Remote,
  path: string,
): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>();
  for (let wanted = [path]; wanted.length > 0; ) {
    const read = await readFiles(remote, wanted);
    for (const [file, bytes] of read) files.set(file, bytes);
    const patterns = [...read].flatMap(([file, bytes]) => includesOf(file, bytes.toString()));
    wanted = (await matching(remote, patterns)).filter(
      (file) => !files.has(file) && !wanted.includes(file),
    );
  }
  return files;
}

function includesOf(file: string, text: string): readonly string[] {
  const lines = text.matchAll(
    /^[ \t]*include[rmwba]?[ \t]+(?:"([^"\n]+)"|'([^'\n]+)'|([^\s#!]+))/gm,
  );
  return [...lines].map(([, ...forms]) => posix.resolve(posix.dirname(file), forms.join('')));
}

/** The files of the host that match absolute patterns. sh(1) cannot match them, because it knows no braces. */
async function matching(remote: Remote, patterns: readonly string[]): Promise<readonly string[]> {
  if (patterns.length === 0) return [];
  const searches = patterns.map((pattern) => {
    const parts = pattern.split('/');
    const wild = parts.findIndex((part) => /[*?[{]/.test(part));
    const fixed = wild < 0 ? parts.length : wild;
    const root = quoted(parts.slice(0, fixed).join('/') || '/');
    return `find -L ${root} -maxdepth ${parts.length - fixed} -type f 2>/dev/null`;
  });
  const found = await remote.readOrThrow('the included files', `${searches.join('\n')}\ntrue`);
  return [...new Set(found.split('\n'))].filter((file) =>
    patterns.some((pattern) => posix.matchesGlob(file, pattern)),
  );
}

/** Those that exist and have less than a megabyte. */
async function readFiles(
  remote: Remote,
  paths: readonly string[],
): Promise<ReadonlyMap<string, Buffer>> {
  const reads = paths
    .map(quoted)
    .map(
      (path, index) =>
        `[ -z "$(find -L ${path} -maxdepth 0 -type f -size -1024k 2>/dev/null)" ] || echo ${index} "$(base64 -w 0 ${path})"`,
    );
  const answer = await remote.readOrThrow('the files of keepalived', reads.join('\n'));
  return new Map(
    [...answer.matchAll(/^(\d+) (.*)$/gm)].map(([, index, text = '']) => [
      paths[Number(index)] ?? '',
      Buffer.from(text, 'base64'),
    ]),
  );
}

export function digestOf(nodes: readonly KeepalivedSource[]): string {
  const hashes = nodes.flatMap(({ files }) =>
    [...files].map(([path, bytes]) =>
      createHash('sha256').update(path).update(bytes).digest('hex'),
    ),
  );
  return createHash('sha256').update(sortedTexts(hashes).join()).digest('hex');
}
