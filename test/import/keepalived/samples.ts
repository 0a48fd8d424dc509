import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ImportedKeepalived,
  importKeepalived,
  type KeepalivedFile,
} from '../../../src/import/keepalived/import-keepalived.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

export const testdata: string = join(import.meta.dirname, 'testdata');

/** The files of each sample by node; '' stands for a file without a node. */
export const samples: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  pair: pairOf('pair'),
  nopreempt: pairOf('nopreempt'),
  'sync-group': pairOf('sync-group'),
  haproxy: pairOf('haproxy'),
  nginx: pairOf('nginx'),
  ipv6: pairOf('ipv6'),
  'active-active': pairOf('active-active'),
  cloud: { alpha: 'cloud.conf', bravo: 'cloud.conf', charlie: 'cloud.conf' },
  'track-interface': pairOf('track-interface'),
  includes: { alpha: 'includes/keepalived.conf' },
  lvs: pairOf('lvs'),
  firewall: { alpha: 'firewall.conf', bravo: 'firewall.conf' },
  old: { '': 'old.conf' },
};

function pairOf(name: string): Readonly<Record<string, string>> {
  return { alpha: `${name}-alpha.conf`, bravo: `${name}-bravo.conf` };
}

export function sampleFiles(name: string): readonly KeepalivedFile[] {
  return Object.entries(samples[name] ?? {}).map(([node, file]) => {
    const path = join(testdata, file);
    return { node: node === '' ? undefined : node, path, bytes: readFileSync(path) };
  });
}

/** The configuration that the printed text contains. */
export function configOf({ text }: ImportedKeepalived): ClusterConfig {
  const read = readConfig(text);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  return read.config;
}

export function importSample(name: string): ImportedKeepalived {
  return importKeepalived(sampleFiles(name));
}

/** A file with this text, for the node alpha. */
export function textFile(text: string, path: string = 'keepalived.conf'): KeepalivedFile {
  return { node: 'alpha', path, bytes: Buffer.from(text) };
}
