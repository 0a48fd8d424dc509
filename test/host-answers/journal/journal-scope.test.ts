import { expect, test } from 'vitest';
import { journalScope } from '../../../src/host-answers/journal/journal-scope.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { configOf, siteText } from '../../cli/support/status-fixture.ts';

const instances = ['ip', 'web', 'haproxy:0', 'haproxy:1', 'gone'].map(instanceId);

test('all that the cluster runs belongs to its journal', () => {
  const scope = journalScope(configOf(siteText), instances, undefined);
  expect(scope.units).toEqual(['backup.service', 'haproxy.service']);
  expect(scope.identifiers).toContain('holdfast/haproxy:1');
  expect(scope.identifiers).not.toContain('holdfast/gone');
  expect(scope.names).toBeUndefined();
});

test('of one resource: its unit, its processes, and where the node names it or its parts', () => {
  const proxy = journalScope(configOf(siteText), instances, resourceId('proxy'));
  expect(proxy).toEqual({
    units: ['haproxy.service'],
    identifiers: ['holdfast/haproxy', 'holdfast/haproxy:0', 'holdfast/haproxy:1'],
    names: ['proxy', 'haproxy'],
  });
});

test('a unit with a version in its name is a service', () => {
  const config = configOf('cluster: shop\nresources:\n  php: { agent: "systemd:php8.2-fpm" }\n');
  expect(journalScope(config, [], resourceId('php')).units).toEqual(['php8.2-fpm.service']);
});
