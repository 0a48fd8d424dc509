import { journal } from '../../runtime/journal.ts';
import type { AgentHooks } from '../../runtime/resources/agent-hooks.ts';
import { ocf, result } from '../../runtime/resources/result.ts';
import { UserPaths, unlessHanging } from '../../runtime/user-paths/user-paths.ts';
import { awaitsPrimaryText, needsReinitText } from './model/advice.ts';
import { pgsqlCopy } from './model/pgsql-agent.ts';

export const agentHooks: AgentHooks = {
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
