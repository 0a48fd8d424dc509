import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { peerSettings } from '../../src/features/bgp/config/settings.ts';
import { coordinationSettings } from '../../src/features/coordination/config/settings.ts';
import { farmSettings } from '../../src/features/farms/config/settings.ts';
import { syncSettings } from '../../src/features/gateways/model.ts';
import { mirrorSettings } from '../../src/features/mirrors/model.ts';
import { discoverySettings } from '../../src/features/services/config/discovery-settings.ts';
import { serviceSettings } from '../../src/features/services/config/settings.ts';
import { siteSettings, ticketSettings } from '../../src/features/sites/model.ts';
import { taskSettings } from '../../src/features/tasks/config/settings.ts';
import { clusterSettings } from '../../src/model/settings/cluster.ts';
import { cloneSettings, groupSettings } from '../../src/model/settings/copies.ts';
import { nodeSettings } from '../../src/model/settings/nodes.ts';
import { monitorSettings } from '../../src/model/settings/operations.ts';
import { resourceSettings } from '../../src/model/settings/resources.ts';
import {
  byKey,
  referenceText,
  type Setting,
  type Settings,
} from '../../src/model/settings/setting.ts';

const page = join(import.meta.dirname, '../../docs/reference/configuration.md');
/** A table of the page: the settings of which it is made. */
const tablePattern = /(<!-- settings: (.+?) -->\n)[\s\S]*?(<!-- end -->)/g;

const tables: Readonly<Record<string, Settings>> = {
  options: clusterSettings,
  nodes: nodeSettings,
  resources: resourceSettings,
  monitors: monitorSettings,
  groups: groupSettings,
  clones: cloneSettings,
  coordination: coordinationSettings,
  discovery: discoverySettings,
  services: serviceSettings,
  farms: farmSettings,
  tasks: taskSettings,
  sites: siteSettings,
  tickets: ticketSettings,
  mirrors: mirrorSettings,
  bgp: peerSettings,
  conntrackd: syncSettings,
};

function row([key, setting]: readonly [string, Setting]): string {
  const { default: value, otherwise } = setting;
  const isPlain = value !== undefined && typeof value !== 'object';
  const normal = otherwise ?? (isPlain ? `\`${value}\`` : '');
  return `| \`${key}\` |${normal === '' ? '' : ` ${normal}`} | ${referenceText(setting)} |`;
}

test('the reference has a table of each group of settings, made from their declarations', () => {
  const before = readFileSync(page, 'utf8');
  const found: string[] = [];
  const after = before.replaceAll(tablePattern, (_, begin: string, name: string, end: string) => {
    found.push(name);
    const rows = [...byKey(tables[name] ?? {})].map(row);
    const lines = ['| key | default | meaning |', '|---|---|---|', ...rows];
    return `${begin}\n${lines.join('\n')}\n\n${end}`;
  });
  expect(found.toSorted()).toEqual(Object.keys(tables).toSorted());
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(page, after);
  expect(readFileSync(page, 'utf8')).toBe(after);
});
