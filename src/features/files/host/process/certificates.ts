import { X509Certificate } from 'node:crypto';
import type { Certificate } from '../../model.ts';
import type { Links } from './links.ts';
import type { Scan } from './scan.ts';

const pemBlock = /-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----/g;
/** A file with more is a collection of authorities, and some of those have always expired. */
const CHAIN_MAX = 5;

/**
 * Of the certificates in use, the one whose warning begins first. Former ones often remain: of numbered files, as in certbot's
 * `archive`, only the targets of links count, and of several with the same names and type of key only the newest.
 */
export function firstCertificate(
  { entries, contents }: Scan,
  { inside, files }: Links,
  warningMs: number,
): Certificate | undefined {
  const seriesOf = (path: string): string => path.replace(/\d+(?=\.\w+$)/, '');
  const linked = new Set([...inside].map(seriesOf));
  const own = entries
    .filter(
      ({ kind, path }) => kind === 'file' && (inside.has(path) || !linked.has(seriesOf(path))),
    )
    .map(({ path, content }) => [path, contents.get(content)] as const);
  const found = [...own, ...files].flatMap(([path, bytes]) => {
    const leaf = bytes && leafIn(bytes);
    return leaf === undefined ? [] : { path, leaf, expiresMs: leaf.validToDate.getTime() };
  });
  const alike = Map.groupBy(found, ({ leaf }) =>
    JSON.stringify([leaf.subject, leaf.subjectAltName, leaf.publicKey.asymmetricKeyType]),
  );
  return [...alike.values()]
    .flatMap((group) => group.toSorted((a, b) => b.expiresMs - a.expiresMs).slice(0, 1))
    .map(({ path, leaf, expiresMs }): Certificate => {
      const quarterMs = Math.floor((expiresMs - leaf.validFromDate.getTime()) / 4);
      return { path, expiresMs, warnsFromMs: expiresMs - Math.min(warningMs, quarterMs) };
    })
    .filter(({ warnsFromMs }) => Number.isFinite(warnsFromMs))
    .toSorted((a, b) => a.warnsFromMs - b.warnsFromMs)[0];
}

function leafIn(bytes: Buffer): X509Certificate | undefined {
  const blocks = bytes.includes('BEGIN CERTIFICATE')
    ? bytes.toString('latin1').match(pemBlock)
    : null;
  if (blocks === null || blocks.length > CHAIN_MAX) return undefined;
  try {
    const leaf = new X509Certificate(blocks[0]);
    // These getters throw for an unknown type of key, and for malformed names.
    void [leaf.publicKey, leaf.subjectAltName];
    return leaf;
  } catch {
    return undefined; // The service's own test reports that.
  }
}
