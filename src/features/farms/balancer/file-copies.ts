import { createHash } from 'node:crypto';
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { copyFile, mkdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { copyPath } from '../core/haproxy-file.ts';
import type { FarmConfig } from '../model.ts';

type Named = Pick<FarmConfig, 'tls' | 'page'>;

/** Beside `NAME` HAProxy looks for these files by itself: see `ssl-load-extra-files` in its manual. */
const companions: readonly string[] = ['', '.rsa', '.dsa', '.ecdsa'].flatMap((type) =>
  ['', '.key', '.issuer', '.ocsp', '.sctl'].map((ending) => `${type}${ending}`),
);
/** No certificate or page is that large. */
const FILE_MAX_BYTES = 16 << 20;

/** A file that HAProxy reads together with its own. Its copy is at the path for `of`, followed by `rest`. */
interface Original {
  readonly path: string;
  readonly of: 'certificate' | 'page';
  readonly rest: string;
}

/** Changes whenever the certificates or the page change. Empty: the farm has neither. */
export function filesDigest(farm: Named): string {
  if (farm.tls === undefined && farm.page === undefined) return '';
  const hash = createHash('sha256');
  try {
    for (const { path, of } of originals(farm)) {
      const found = statSync(path, { throwIfNoEntry: false });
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
  for (const { path, of, rest } of originals(farm)) {
    const found = await stat(path);
    if (!found.isFile()) continue;
    if (found.size > FILE_MAX_BYTES) throw new Error(`${path} is larger than 16 MiB`);
    const target = `${copyPath(copies, fresh, of)}${rest}`;
    await mkdir(dirname(target), { recursive: true, mode: 0o700 });
    await copyFile(path, target);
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
    .replaceAll(copyPath(copies, digest, 'page'), farm.page ?? '');
}

function originals({ tls, page }: Named): readonly Original[] {
  const pages: readonly Original[] =
    page !== undefined && existsSync(page) ? [{ path: page, of: 'page', rest: '' }] : [];
  if (tls === undefined) return pages;
  const { certificate } = tls;
  const rests = statSync(certificate, { throwIfNoEntry: false })?.isDirectory()
    ? readdirSync(certificate)
        .filter((name) => !name.startsWith('.'))
        .toSorted()
        .map((name) => `/${name}`)
    : companions.filter((rest) => existsSync(`${certificate}${rest}`));
  const of = 'certificate';
  return [
    ...rests.map((rest): Original => ({ path: `${certificate}${rest}`, of, rest })),
    ...pages,
  ];
}
