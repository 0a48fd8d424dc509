import { type ClusterConfig, defaultNode } from '../../src/model/config.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import type { NodeId } from '../../src/model/ids.ts';

/** The primitive whose copies are promoted, and which are the back ends of the farm. */
export const promotable = 'pg';
export const farmName = 'shop';

/** The copy on a host, as a back end. */
export function backEndOf(host: number): string {
  return `10.0.0.${host + 1}:5432`;
}

/**
 * The configuration with a promotable clone, a farm, services and tasks. Its nodes are lost after 2 s of silence, as in a
 * wide-area cluster, so a quiet hour has a quarter of the heartbeats.
 */
export function withAllFeatures(config: ClusterConfig, names: readonly NodeId[]): ClusterConfig {
  const read = readConfig(`
cluster: ${config.name}
resources:
  ${promotable}:
    agent: ocf:pacemaker:Stateful
    start: { timeout: 5s }
    stop: { timeout: 5s }
    promote: { timeout: 5s }
    demote: { timeout: 5s }
    monitor: [{ every: 5s, timeout: 3s }, { every: 4s, timeout: 3s, role: promoted }]
clones:
  postgres: { of: ${promotable}, promotable: true }
farms:
  ${farmName}:
    on: [${names.slice(0, 2).join(', ')}]
    listen: [10.0.0.101/24:5432]
    to: [${names.map((_, host) => backEndOf(host)).join(', ')}]
    mode: tcp
services:
  primary: { of: promoted postgres, port: 5432 }
  replicas: { of: postgres, port: 5432 }
tasks:
  dump: { run: 'true', schedule: 2min }
`);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  const { resources, rules, farms = [], services = [], tasks = [] } = read.config;
  // A real agent sets its promotion scores itself.
  const attributes = { [`promotion-${promotable}`]: '10' };
  const nodes = names.map((name) => [name, { ...(config.nodes[name] ?? defaultNode), attributes }]);
  return {
    ...config,
    options: { ...config.options, detectMinMs: 2000 },
    nodes: Object.fromEntries(nodes),
    resources: [...config.resources, ...resources],
    rules: [...config.rules, ...rules],
    services: [...(config.services ?? []), ...services],
    farms,
    tasks,
  };
}
