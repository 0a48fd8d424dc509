import { dirname } from 'node:path';
import type { AgentHooks } from '../../runtime/resources/agent-hooks.ts';
import { ocf } from '../../runtime/resources/result.ts';
import { UserPaths } from '../../runtime/user-paths/user-paths.ts';
import { pgsqlCopy } from './model/pgsql-agent.ts';

export const agentHooks: AgentHooks = {
  /**
   * The probe of a primary switches its replicas between synchronous and asynchronous, behind the back of the manager that
   * decides which may be promoted. So the agent is asked without replication, and the data directory gives the role.
   */
  readOnlyProbe(probe, perform) {
    const copy = pgsqlCopy(probe.agent, probe.parameters);
    if (copy === undefined) return undefined;
    const plain = { ...probe, parameters: { ...probe.parameters, rep_mode: 'none' } };
    return perform(plain).then(async (answer) => {
      if (answer.status !== 'done' || answer.exitCode !== ocf.ok) return answer;
      const names = await new UserPaths(probe.timeoutMs).list(copy.dataDirectory);
      const isReplica = names.includes('standby.signal') || names.includes('recovery.conf');
      return isReplica ? answer : { ...answer, exitCode: ocf.promoted };
    });
  },

  /**
   * Each action of the agent adds an include of recovery.conf to postgresql.conf, but only its start creates that file. Without it a
   * server that was started by hand ignores every reload, and the agent takes an asynchronous replica for a synchronous one.
   */
  beforeSeeking({ agent, parameters, timeoutMs }) {
    const copy = pgsqlCopy(agent, parameters);
    if (copy === undefined) return undefined;
    const { dataDirectory: data, lockFile } = copy;
    const script = `test -e "$1/postmaster.pid" && mkdir -p "$2" && set -C && umask 022 && : >"$2/recovery.conf"`;
    const argv = ['sh', '-c', script, 'sh', data, dirname(lockFile)] as const;
    // It fails if no server runs, or the file exists.
    return new UserPaths(timeoutMs).run(data, argv).catch(() => undefined);
  },
};
