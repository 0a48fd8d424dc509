import type { Expanded } from '../../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf, isRecord } from '../../../model/config-file/fields.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import type { Plain } from '../../../model/config-file/plain.ts';
import { isName } from '../../../model/ids.ts';
import { type DatabaseConfig, partsOfDatabase } from '../model/database.ts';
import { databaseParts, ruleNamesOf } from './database-parts.ts';
import { readDatabase } from './read-database.ts';

/** The keys of other resources that a database cannot have, with the reasons. */
const refusedKeys: Readonly<Record<string, string>> = {
  fit: 'holdfast decides by the state of replication which copies are fit',
  reinit: 'a previous primary becomes a replica by itself',
  template: 'write its settings in the resource',
  variants: 'all copies have the same settings',
  drain: 'a switchover ends all sessions',
  migrate: 'it moves by a switchover',
  guest: 'it is not a machine',
  inside: 'it runs directly on the nodes',
};

const sections = ['resources', 'groups', 'clones', 'bundles', 'templates', 'tags'] as const;

/** Replaces each resource with `agent: postgresql` by its parts. */
export function expandDatabases(written: Plain, root: Place): Expanded {
  refuseOtherUses(written, root);
  const databases: DatabaseConfig[] = [];
  let file = written;
  for (const [name, body] of entriesOf(written.resources)) {
    if (!isRecord(body) || body.agent !== 'postgresql' || !isName(name)) continue;
    const place = root.in('resources', name);
    const database = readDatabase(body.with, place);
    const keys = acceptedKeys(body, place);
    const obstacles = [...takenNames(written, database, root), ...holders(written, database, root)];
    for (const [at, message, hint] of obstacles) at.addKey(message, hint);
    const clones = file.clones ?? {};
    const rules = file.rules ?? [];
    if (obstacles.length > 0 || !isRecord(clones) || !Array.isArray(rules)) {
      // The file is refused. As a plain resource it causes no further messages.
      file = withResources(file, name, { [name]: keys });
      continue;
    }
    const parts = databaseParts(database, keys);
    databases.push(database);
    file = {
      ...withResources(file, name, parts.resources),
      clones: { ...clones, ...parts.clones },
      rules: [...rules, ...parts.rules],
    };
  }
  checkDistinct(databases, root);
  return { file, config: databases.length === 0 ? {} : { databases } };
}

function withResources(file: Plain, replaced: string, resources: Plain): Plain {
  const all = entriesOf(file.resources).flatMap((entry) =>
    entry[0] === replaced ? entriesOf(resources) : [entry],
  );
  return { ...file, resources: Object.fromEntries(all) };
}

function acceptedKeys(body: Plain, place: Place): Plain {
  const refused = Object.keys(refusedKeys).filter((key) => Object.hasOwn(body, key));
  for (const key of refused) {
    place.in(key).addKey(`postgresql cannot have \`${key}\`: ${refusedKeys[key]}`, 'remove it');
  }
  if (body['on-lease-lost'] === 'demote')
    place
      .in('on-lease-lost')
      .add('postgresql cannot be demoted without a lease', 'use pause or stop');
  return Object.fromEntries(
    Object.entries(body).filter(([key]) => key !== 'with' && !refused.includes(key)),
  );
}

/** A server without its `DatabaseConfig` would not be replicated. */
function refuseOtherUses(file: Plain, root: Place): void {
  for (const section of ['resources', 'templates']) {
    for (const [name, body] of entriesOf(file[section])) {
      const agent = fieldOf(body, 'agent');
      const place = root.in(section, name, 'agent');
      if (typeof agent !== 'string' || !/^postgresql(:|$)/.test(agent)) continue;
      if (section === 'templates') {
        place.add('a template cannot have the agent postgresql', 'write it in the resource');
      } else if (agent !== 'postgresql') {
        const hint = 'write `agent: postgresql` and `with: { cluster: 15/main }`';
        place.add('the parameter `cluster` chooses the server', hint);
      }
    }
  }
}

type Obstacle = readonly [place: Place, message: string, hint: string];

function takenNames(file: Plain, database: DatabaseConfig, root: Place): readonly Obstacle[] {
  const { name } = database;
  const primitives = partsOfDatabase(database);
  const long = [...primitives, ...ruleNamesOf(database)].find((part) => !isName(part));
  if (long !== undefined) {
    const message = `is too long for the name of its part ${long}`;
    return [[root.in('resources', name), message, 'use a shorter name']];
  }
  return sections.flatMap((section) =>
    [...primitives, ...(section === 'clones' ? [name] : [])]
      .filter((part) => fieldOf(file[section], part) !== undefined)
      .map((part): Obstacle => {
        const message = `'${part}' belongs to the database ${name}`;
        return [root.in(section, part), message, 'use another name'];
      }),
  );
}

function holders(file: Plain, database: DatabaseConfig, root: Place): readonly Obstacle[] {
  const { name } = database;
  const names: readonly unknown[] = [name, ...partsOfDatabase(database)];
  const message = `the database ${name} places its copies and addresses itself, and cannot be part of something else`;
  const hint = `a rule keeps a resource with the primary: together: { dependent: NAME, with: promoted ${name} }`;
  return Object.entries({ groups: 'members', clones: 'of', bundles: 'of' }).flatMap(
    ([section, key]) =>
      entriesOf(file[section])
        .filter(([, body]) => [fieldOf(body, key)].flat().some((it) => names.includes(it)))
        .map(([holder]): Obstacle => [root.in(section, holder, key), message, hint]),
  );
}

function checkDistinct(databases: readonly DatabaseConfig[], root: Place): void {
  for (const [i, { name, cluster }] of databases.entries()) {
    const other = databases
      .slice(0, i)
      .find((it) => !cluster || !it.cluster || it.cluster === cluster);
    if (other === undefined) continue;
    const hint = 'give each its own `cluster`, such as 15/main and 15/shop';
    root.in('resources', name).addKey(`would use the same server as ${other.name}`, hint);
  }
}
