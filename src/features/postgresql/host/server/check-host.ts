import { linesOf } from '../../../../runtime/resources/command.ts';
import { checkedSettings, type HostCheck, type ServerCheck } from '../../model/host-check.ts';
import { layoutScript } from './copy-scripts.ts';
import { readDisk } from './disk-state.ts';
import { hiddenRule } from './hidden-rule.ts';
import { findInstallation, type Installation, output } from './installation.ts';
import { placeFault } from './places.ts';
import { type Facts, factsQuery, type Live, liveQuery } from './queries.ts';
import { RiskFinder } from './risk-finder.ts';
import { measureDisks } from './room.ts';
import { REPLICA_ROLE, Session, sqlList } from './session.ts';
import { hasUnloggedTables } from './unlogged.ts';

const usageQuery = `select json_build_object(
  'settings', (select json_object_agg(name, setting::int) from pg_settings where name = any(${sqlList(checkedSettings)})),
  'otherSenders', (select count(*) from pg_stat_replication where usename <> '${REPLICA_ROLE}'),
  'otherSlots', (select count(*) from pg_replication_slots where slot_name !~ '^holdfast_'),
  'plainSlots', array(select slot_name from pg_replication_slots it
    where slot_name !~ '^holdfast_' and not temporary and not to_jsonb(it) @> '{"failover": true}' order by 1))`;

/** Changes nothing, and needs no resource yet. Undefined: this host has no such server. */
export async function checkHost(cluster: string | undefined): Promise<HostCheck | undefined> {
  const installation = await findInstallation(cluster);
  if (installation === undefined) return undefined;
  const session = new Session(installation);
  const answered = await checkServer(installation, session)
    .then(
      (server) => ({ server }),
      async ({ message }: Error) => {
        const isUp = (await readDisk(installation)).pid !== undefined;
        return isUp && /authentication|password|pg_hba/.test(message)
          ? { loginFault: message }
          : {};
      },
    )
    .finally(() => session.close());
  return {
    ...answered,
    disks: await measureDisks(installation),
    placeFault: await placeFault(installation, 'diverged'),
    layoutFault: await installation.sh(layoutScript).then(
      () => undefined,
      ({ message }: Error) => message.replace(/^error: /, ''),
    ),
    installedLocales: linesOf(await output(['locale', '-a'])),
    hasUnloggedTables: await hasUnloggedTables(installation),
    hiddenRule: await hiddenRule(installation),
  };
}

async function checkServer({ version }: Installation, session: Session): Promise<ServerCheck> {
  const live = await session.ask<Live>(liveQuery);
  const facts = await session.ask<Facts>(factsQuery);
  return {
    ...(await session.ask<
      Pick<ServerCheck, 'settings' | 'otherSenders' | 'otherSlots' | 'plainSlots'>
    >(usageQuery)),
    version,
    isPrimary: live.timeline !== null,
    locales: facts.locales,
    risks: await new RiskFinder(session).find(live, facts),
  };
}
