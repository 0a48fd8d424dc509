import { canonicalJson } from '../../base/canonical-json.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { BackupContent } from './backup-file.ts';

type Items = readonly unknown[];

/** Characters of items that go into one entry of the log. */
const PIECE_MAX = 1_000_000;

export async function savedSections(
  client: ControlClient,
): Promise<Readonly<Record<string, Items>>> {
  try {
    return (await client.ask('save-sections', {})).sections;
  } catch (error) {
    // An agent of a version without sections.
    if (error instanceof ClusterError && error.code === 'not-found') return {};
    throw error;
  }
}

/** The sections of a backup that hold something else now. */
export async function changedSections(
  client: ControlClient,
  { sections = {} }: BackupContent,
): Promise<readonly (readonly [name: string, items: Items])[]> {
  if (Object.keys(sections).length === 0) return [];
  const present = await savedSections(client);
  return Object.entries(sections).filter(
    ([name, items]) => canonicalJson(items) !== canonicalJson(present[name] ?? []),
  );
}

/** Puts items in place of all that a section holds, in pieces that fit into the log. */
export async function restoreSection(
  client: ControlClient,
  name: string,
  items: Items,
): Promise<void> {
  let piece: unknown[] = [];
  let size = 0;
  let isFirst = true;
  for (const item of items) {
    const { length } = JSON.stringify(item);
    if (piece.length > 0 && size + length > PIECE_MAX) {
      await client.ask('restore-section', { section: name, items: piece, isFirst });
      [piece, size, isFirst] = [[], 0, false];
    }
    piece.push(item);
    size += length;
  }
  await client.ask('restore-section', { section: name, items: piece, isFirst });
}
