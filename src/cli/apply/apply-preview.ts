import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import {
  type ConfigChanges,
  type ConfigPart,
  configChanges,
} from '../../model/config-file/config-changes.ts';
import { counted } from '../../model/reason-text.ts';

/** The effects of a new configuration, found out before it is written. */
export interface ApplyPreview {
  readonly changes: ConfigChanges;
  /** Resources that run now and would run nowhere. */
  readonly stops: readonly string[];
}

export const noPreview: ApplyPreview = {
  changes: { added: [], changed: [], removed: [] },
  stops: [],
};

/** More names than these are counted only. */
const NAMES_MAX = 12;

export async function previewOf(
  client: ControlClient,
  before: ClusterConfig,
  after: ClusterConfig,
): Promise<ApplyPreview> {
  const changes = configChanges(before, after);
  if (Object.values(changes).every((parts) => parts.length === 0)) return noPreview;
  const { endedBy } = await import('../../forecast/preview-command.ts');
  return { changes, stops: endedBy(await client.state(), { config: after }) };
}

/** Parts that are lost by it, one line each. */
export function lossLines({ changes, stops }: ApplyPreview): readonly string[] {
  return [
    ...(changes.removed.length === 0 ? [] : [`removes ${partsText(changes.removed)}`]),
    ...(stops.length === 0 ? [] : [`stops ${namesText(stops)}`]),
  ];
}

/** Whether it removes more than rules, tags and templates, which come and go with every edit. */
export function removesThings({ changes }: ApplyPreview): boolean {
  const minor: readonly ConfigPart['kind'][] = ['rule', 'tag', 'template'];
  return changes.removed.some(({ kind }) => !minor.includes(kind));
}

/** `2 added (db, cache), 1 removed (web)`. */
export function changesText({ added, changed, removed }: ConfigChanges): string {
  const parts = Object.entries({ added, changed, removed }).flatMap(([verb, list]) =>
    list.length === 0 ? [] : [`${list.length} ${verb} (${partsText(list)})`],
  );
  return parts.length === 0 ? 'only comments or formatting differ' : parts.join(', ');
}

function partsText(parts: readonly ConfigPart[]): string {
  return namesText(parts.map(partText));
}

function partText({ kind, name }: ConfigPart): string {
  switch (kind) {
    case 'resource':
    case 'group':
    case 'clone':
    case 'bundle':
      return name;
    case 'node settings':
      return `settings of ${name}`;
    case 'defaults':
      return `defaults of ${name}`;
    default:
      return `${kind} ${name}`;
  }
}

function namesText(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  const shown = names.slice(0, NAMES_MAX).join(', ');
  return more <= 0 ? shown : `${shown} and ${counted(more, 'more', 'more')}`;
}
