import { entriesOf, fieldOf, isRecord } from './fields.ts';
import type { Place } from './findings.ts';
import type { Plain } from './plain.ts';

/** A program that a feature runs on the nodes, as people would write it: a clone of one process. */
export interface MadeClone {
  /** The key or setting that makes it, for messages. */
  readonly maker: string;
  readonly clone: string;
  readonly primitive: string;
  readonly body: Plain;
  /** Undefined: it runs on all nodes. */
  readonly nodes: readonly string[] | undefined;
  readonly rules?: readonly Plain[] | undefined;
}

const sections = ['resources', 'groups', 'clones', 'bundles', 'templates', 'tags'] as const;

/** The id of the rule that keeps such a clone on its nodes. */
export function nodesRuleId(clone: string): string {
  return `${clone}-on`;
}

/** The parsed file with that clone. Reports names that something else has already. */
export function withMadeClone(file: Plain, made: MadeClone, root: Place): Plain {
  const { maker, clone, primitive, body, nodes, rules = [] } = made;
  const taken = sections.flatMap((section) =>
    [clone, primitive]
      .filter((name) => fieldOf(file[section], name) !== undefined)
      .map((name) => root.in(section, name)),
  );
  for (const place of taken) place.addKey(`this name belongs to \`${maker}\``, 'use another name');
  const written = file.rules ?? [];
  const isSound = [file.resources ?? {}, file.clones ?? {}].every(isRecord);
  if (taken.length > 0 || !isSound || !Array.isArray(written)) return file;
  const only = { only: { id: nodesRuleId(clone), resource: clone, nodes } };
  return {
    ...file,
    resources: { ...Object(file.resources), [primitive]: body },
    clones: {
      ...Object(file.clones),
      [clone]: {
        of: primitive,
        ...(nodes === undefined ? {} : { max: nodes.length }),
        // One node of a pair that continues alone starts only what may overlap.
        ...(allowsOverlap(file) ? { overlap: 'allowed', needs: 'quorum' } : {}),
      },
    },
    rules: [...written, ...(nodes === undefined ? [] : [only]), ...rules],
  };
}

/** The maps of a file in which the settings of resources stand. */
export function resourceBodies(file: Plain): readonly unknown[] {
  return sections.flatMap((section) => entriesOf(file[section]).map(([, body]) => body));
}

function allowsOverlap(file: Plain): boolean {
  return resourceBodies(file).some((body) => fieldOf(body, 'overlap') === 'allowed');
}
