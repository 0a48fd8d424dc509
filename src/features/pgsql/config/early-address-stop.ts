import type { ClusterConfig, OrderRule, ResourceConfig } from '../../../model/config.ts';
import type { LateProblem } from '../../../model/config-file/problem-at.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { pgsqlCopy } from '../model/pgsql-agent.ts';

/**
 * Orders that take the address of a PostgreSQL primary away before its demotion. The replicas are connected to that
 * address, so the shutdown waits for them until `wal_sender_timeout`, and they never get its last records.
 */
export function earlyAddressStops(config: ClusterConfig): readonly LateProblem[] {
  const primitives = allPrimitives(config);
  const namesOf = ({ id }: ResourceConfig): readonly string[] =>
    chainTo(config.resources, id).map((item) => item.id);
  return primitives.flatMap((database) => {
    const host = pgsqlCopy(database.agent, database.parameters)?.primaryHost;
    if (host === undefined) return [];
    const address = primitives.find(({ parameters }) => parameters.ip?.split('/')[0] === host);
    if (address === undefined) return [];
    const isEarly = ({ first, then, firstAction, thenAction, symmetrical }: OrderRule): boolean =>
      symmetrical &&
      firstAction === 'promote' &&
      (thenAction ?? 'start') === 'start' &&
      namesOf(database).includes(first) &&
      namesOf(address).includes(then);
    return config.rules.flatMap((rule, index) => {
      if (rule.kind !== 'order' || !isEarly(rule)) return [];
      const { first, then } = rule;
      const message = `${then} stops before ${first} is demoted, which cuts off the replicas: a planned switchover is slow, and the former primary needs a new copy of the data`;
      const hint = `give this order \`symmetrical: false\`, and add \`order: { first: demote ${first}, then: stop ${then}, optional: true, symmetrical: false }\``;
      return [{ path: ['rules', index], message, hint }];
    });
  });
}
