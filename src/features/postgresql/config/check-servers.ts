import type { ClusterConfig } from '../../../model/config.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives, resourceById } from '../../../model/resources/resources.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import { partId } from '../model/database.ts';

/** Reports what else would start, stop or judge the servers of a database. */
export function checkServers(config: ClusterConfig, root: Place): void {
  for (const database of config.databases ?? []) {
    const { name, cluster } = database;
    for (const { id, agent } of allPrimitives(config)) {
      // `postgresql.service` and the init script act on all servers of a host.
      const [unit, instance] =
        /^postgresql(?:@(.+?))?(?:\.service)?$/.exec(kindOf(agent).service?.(agent) ?? '') ?? [];
      if (unit === undefined || kindOf(agent).watchesCopies) continue;
      if (instance && cluster && instance !== cluster.replace('/', '-')) continue;
      const hint = `remove ${id}; for a second server, use systemd:postgresql@VERSION-NAME and give ${name} its own \`cluster\``;
      root
        .in('resources', id, 'agent')
        .add(`${unit} may be the server of the database ${name}`, hint);
    }
    const server = partId(database, 'server');
    if (config.rules.some((it) => it.kind === 'ticket' && usersOf(config, it.ticket).has(server))) {
      const message = 'cannot depend on a ticket: it replicates only within one cluster';
      root.in('resources', name).addKey(message, 'between sites, use ocf:heartbeat:pgsql');
    }
    if (resourceById(config, server) === undefined || settingsOf(config, server).fit === undefined)
      continue;
    root
      .in('defaults')
      .addKey(`the database ${name} cannot have \`fit\``, 'set it on the resources that need it');
  }
}
