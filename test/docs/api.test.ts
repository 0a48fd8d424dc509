import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandRequests } from '../../src/api/declared/commands.ts';
import { configurationRequests } from '../../src/api/declared/configuration.ts';
import { dataRequests } from '../../src/api/declared/data.ts';
import type { Declarations } from '../../src/api/declared/declaration.ts';
import { declared, featureRequests } from '../../src/api/declared/declared.ts';
import { fencingRequests } from '../../src/api/declared/fencing.ts';
import { hostRequests } from '../../src/api/declared/hosts.ts';
import { nodeRequests } from '../../src/api/declared/nodes.ts';
import { declaredBySection } from '../../src/api/declared/of-section.ts';
import { resourceRequests } from '../../src/api/declared/resources.ts';
import { sectionRequests } from '../../src/api/declared/sections.ts';
import { statusRequests } from '../../src/api/declared/status.ts';
import { registry } from '../../src/sections/registry.ts';
import { requestRows } from './request-rows.ts';

const page = join(import.meta.dirname, '../../docs/reference/api.md');
/** A table of the page: the requests of which it is made. */
const tablePattern = /(<!-- requests: (.+?) -->\n)[\s\S]*?(<!-- end -->)/g;

const ofSections = Object.fromEntries(registry.flatMap(declaredBySection));
const tables: Readonly<Record<string, Declarations>> = {
  status: statusRequests,
  configuration: configurationRequests,
  resources: { ...resourceRequests, ...dataRequests },
  nodes: nodeRequests,
  hosts: hostRequests,
  commands: commandRequests,
  sections: { ...sectionRequests, ...ofSections },
  fencing: fencingRequests,
  features: featureRequests,
};

test('the page about the API lists every request, made from its declaration', () => {
  const before = readFileSync(page, 'utf8');
  const found: string[] = [];
  const after = before.replaceAll(tablePattern, (_, begin: string, name: string, end: string) => {
    found.push(...Object.keys(tables[name] ?? {}));
    const head = ['| request | role | query or body | answer |', '|---|---|---|---|'];
    const rows = requestRows(Object.values(tables[name] ?? {}));
    return `${begin}\n${[...head, ...rows].join('\n')}\n\n${end}`;
  });
  expect(found.toSorted()).toEqual(Object.keys({ ...declared, ...ofSections }).toSorted());
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(page, after);
  expect(readFileSync(page, 'utf8')).toBe(after);
});
