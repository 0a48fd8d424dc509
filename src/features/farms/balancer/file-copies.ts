import { createHash } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isDirectory, isFile, UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import { type CopiedFile, copyPath } from '../core/haproxy-file.ts';
import type { FarmConfig } from '../model.ts';

type Named = Pick<FarmConfig, 'tls' | 'page' | 'check'>;

/** Beside `NAME` HAProxy looks for these files by itself: see `ssl-load-extra-files` in its manual. */
const companions: readonly string[] = ['', '.rsa', '.dsa', '.ecdsa'].flatMap((type) =>
  ['', '.key', '.issuer', '.ocsp', '.sctl'].map((ending) => `${type}${ending}`),
);
/** New back ends of the farm wait this long for a mount that hangs. */
const DIGEST_MS = 2000;
const COPY_MS = 5000;

/** A file that HAProxy reads together with its own. Its copy is at the path for `of`, followed by `rest`. */
interface Original {
  readonly path: string;
  readonly of: CopiedFile;
  readonly rest: string;
}

/** Changes whenever the certificates or the page change. Empty: the farm has neither. */
export async function filesDigest(farm: Named): Promise<string> {
  if ((farm.tls ?? farm.page ?? farm.check.ca) === undefined) return '';
  const hash = createHash('sha256');
  try {
    const paths = new UserPaths(DIGEST_MS);
    for (const { path, of } of await originals(farm, paths)) {
      const found = await paths.stat(path);
      hash.update(`${of} ${path} ${found?.ino}:${found?.size}:${found?.mtimeMs}\n`);
    }
  } catch (error) {
    // The copy fails for the same reason, and reports it.
    hash.update(String(error));
  }
  return hash.digest('hex').slice(0, 16);
}

/** Makes the copies for this digest unless they exist. HAProxy reports a missing file; other errors are thrown. */
export async function copyFiles(copies: string, digest: string, farm: Named): Promise<void> {
  if (digest === '' || existsSync(join(copies, digest))) return;
  const fresh = `${digest}.new`;
  await rm(join(copies, fresh), { recursive: true, force: true });
  await mkdir(join(copies, fresh), { recursive: true, mode: 0o700 });
  const paths = new UserPaths(COPY_MS);
  for (const { path, of, rest } of await originals(farm, paths)) {
    const found = await paths.stat(path);
    if (found !== undefined && !isFile(found)) continue;
    const target = `${copyPath(copies, fresh, of)}${rest}`;
    await mkdir(dirname(target), { recursive: true, mode: 0o700 });
    await writeFile(target, await paths.read(path), { mode: 0o600 });
  }
  await rename(join(copies, fresh), join(copies, digest));
}

/** Removes the copies that this text of HAProxy's file does not name. */
export function removeOtherCopies(copies: string, text: string): void {
  if (!existsSync(copies)) return;
  for (const path of readdirSync(copies).map((name) => join(copies, name))) {
    if (!text.includes(`${path}/`)) rmSync(path, { recursive: true, force: true });
  }
}

/** A message of HAProxy with the paths that the administrator knows. */
export function withOriginals(text: string, copies: string, digest: string, farm: Named): string {
  return text
    .replaceAll(copyPath(copies, digest, 'certificate'), farm.tls?.certificate ?? '')
    .replaceAll(copyPath(copies, digest, 'ca'), farm.check.ca ?? '')
    .replaceAll(copyPath(copies, digest, 'page'), farm.page ?? '');
}

async function originals(
  { tls, page, check }: Named,
  paths: UserPaths,
): Promise<readonly Original[]> {
  const single = async (of: CopiedFile, path?: string): Promise<readonly Original[]> =>
    path !== undefined && (await paths.stat(path)) !== undefined ? [{ path, of, rest: '' }] : [];
  const singles = [...(await single('page', page)), ...(await single('ca', check.ca))];
  if (tls === undefined) return singles;
  const { certificate } = tls;
  const namesIn = async (directory: string): Promise<readonly string[]> =>
    (await paths.stat(directory)) === undefined ? [] : await paths.list(directory);
  let rests: readonly string[];
  if (isDirectory(await paths.stat(certificate))) {
    const names = (await namesIn(certificate)).filter((name) => !name.startsWith('.'));
    rests = names.toSorted().map((name) => `/${name}`);
  } else {
    const names = await namesIn(dirname(certificate));
    rests = companions.filter((rest) => names.includes(`${basename(certificate)}${rest}`));
  }
  const of = 'certificate';
  return [
    ...rests.map((rest): Original => ({ path: `${certificate}${rest}`, of, rest })),
    ...singles,
  ];
}
