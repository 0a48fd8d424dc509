import * as z from 'zod';
import type { ClusterConfig } from '../../config.ts';
import { isName } from '../../ids.ts';
import { describe, readFields } from '../fields.ts';
import type { Place } from '../findings.ts';
import type { Plain } from '../plain.ts';
import type { Shape } from '../shape-parts.ts';
import { nameWords, readNamed } from '../texts.ts';
import { listsOf, partLists, type Thing, thingsIn, thingText } from './things.ts';

export const partShape: Shape = Object.fromEntries(
  [...partLists.keys()].map((list) => [list, z.array(z.string())]),
);

/** Reads `part:`, the name of a file that has only a part of the configuration. */
export function readPartName(file: Plain, root: Place): string | undefined {
  const { part } = file;
  if (part === undefined) return undefined;
  if (file.parts !== undefined) {
    const hint = 'remove one of them; `apply` writes `parts:` itself';
    root.in('parts').addKey('is only for a whole configuration, and this file is a part', hint);
  }
  if (typeof part === 'string' && isName(part)) return part;
  root.in('part').add(`${describe(part)} is not a name`, nameWords);
  return '';
}

/**
 * Reads `parts:`, which says to which part each thing belongs. A name that the file no longer defines is dropped, so that an
 * editor can delete a resource in one place.
 */
export function readParts(file: Plain, root: Place): Pick<ClusterConfig, 'parts'> {
  if (file.parts === undefined) return {};
  const defined = new Map(thingsIn(file).map((thing) => [thingText(thing), thing]));
  const owners = new Map<Thing, string>();
  const parts = readNamed(file.parts, root.in('parts'), 'part', (value, place) => {
    const own: Thing[] = [];
    for (const [list, names] of Object.entries(readFields(value, place, partShape) ?? {})) {
      for (const [at, name] of [names ?? []].flat().entries()) {
        const thing = defined.get(thingText({ list, name: String(name) }));
        if (thing === undefined) continue;
        const owner = owners.get(thing);
        if (owner === undefined) own.push(thing);
        else place.in(list, at).add(`${thingText(thing)} is already in part ${owner}`);
        owners.set(thing, owner ?? place.key);
      }
    }
    return own.length === 0 ? undefined : listsOf(own);
  });
  return parts.length === 0 ? {} : { parts: Object.fromEntries(parts) };
}
