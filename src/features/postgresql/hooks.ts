import { dirname } from 'node:path';
import { journal } from '../../runtime/journal.ts';
import type { AgentHooks } from '../../runtime/resources/agent-hooks.ts';
import { ocf, result } from '../../runtime/resources/result.ts';
import { UserPaths, unlessHanging } from '../../runtime/user-paths/user-paths.ts';
import { awaitsPrimaryText, needsReinitText } from './model/advice.ts';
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

  /** Removes the lock of a former primary if the present one has all its data. */
  async beforeStart({ instance, agent, parameters, timeoutMs }, signal) {
    const copy = pgsqlCopy(agent, parameters);
    if (copy === undefined) return false;
    const { lockFile } = copy;
    const paths = new UserPaths(timeoutMs, signal);
    if ((await paths.stat(lockFile).catch(unlessHanging)) === undefined) return false;
    const begun = performance.now();
    const { compareWithPrimary } = await import('./host/former-primary.ts');
    const found = await compareWithPrimary(copy, signal);
    if (found.kind !== 'contained') {
      const text = (found.kind === 'differs' ? needsReinitText : awaitsPrimaryText)(found.why);
      return result('not-installed', ocf.error, text, performance.now() - begun);
    }
    await paths.run(lockFile, ['rm', '-f', '--', lockFile]);
    const proof = `the primary at ${copy.primaryHost} has all its WAL, up to the shutdown at ${found.position}`;
    journal('notice', `${instance}: removed PGSQL.lock, because ${proof}`);
    return true;
  },
};
