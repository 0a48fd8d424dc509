import { basename, join } from 'node:path';
import { findUnifiedMount, processesBelow } from './control-group.ts';
import { allProcesses, hasEnded, type ProcessStat, processStat, readText } from './proc.ts';

/** Programs that wait for a service, and may start it again: they belong to it. */
const supervisors: readonly string[] = ['mysqld_safe', 'mariadbd-safe'];

/** These processes as far as they live, with their supervisors and all descendants. */
export function withDescendants(roots: readonly number[]): readonly number[] {
  const living = allProcesses()
    .flatMap((pid) => processStat(pid) ?? [])
    .filter((it) => !hasEnded(it));
  const byPid = new Map(living.map((stat) => [stat.pid, stat]));
  const children = Map.groupBy(living, ({ parent }) => parent);
  const top = (stat: ProcessStat): number => {
    const parent = byPid.get(stat.parent);
    return parent !== undefined && supervisors.includes(parent.name) ? parent.pid : stat.pid;
  };
  const found = new Set(roots.flatMap((pid) => byPid.get(pid) ?? []).map(top));
  for (const pid of found) for (const child of children.get(pid) ?? []) found.add(child.pid);
  return [...found];
}

/** The processes that a start by another cluster manager has left, as far as they have kept their environment. */
export function startedAs(resource: string): readonly number[] {
  const name = `OCF_RESOURCE_INSTANCE=${resource}`;
  return allProcesses().filter((pid) => {
    const variables = (readText(`/proc/${pid}/environ`) ?? '').split('\0');
    if (!variables.some((item) => item === name || item.startsWith(`${name}:`))) return false;
    const isCheck = (item: string): boolean =>
      /^OCF_RESKEY_CRM_meta_(?:name=(?:monitor|notify)|op_target_rc=7|interval=[1-9].*)$/.test(
        item,
      );
    return !variables.some(isCheck);
  });
}

/** The systemd service that consists of nothing but some of these processes. */
export function serviceOf(pids: readonly number[]): string | undefined {
  const mount = findUnifiedMount();
  const groups = pids.flatMap(
    (pid) => /^0::(.*\.service)$/m.exec(readText(`/proc/${pid}/cgroup`) ?? '')?.[1] ?? [],
  );
  const own = [...new Set(groups)].find((group) =>
    processesBelow(join(mount ?? '', group)).every((pid) => pids.includes(pid)),
  );
  return mount === undefined || own === undefined ? undefined : basename(own);
}
