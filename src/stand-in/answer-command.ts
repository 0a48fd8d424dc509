import { type ArgumentsOf, declared, type RequestName } from '../api/declared/declared.ts';
import { routed } from '../api/declared/declared-route.ts';
import type { ApiRequest, ApiResponse, LocalReport } from '../api/requests.ts';
import { ClusterError } from '../client/cluster-error.ts';
import type { AttributeAccess } from '../client/stored-attribute.ts';
import { setForAgent } from './confirmed-attribute.ts';
import { type CommandAnswer, type CommandLine, runStandIn } from './run-stand-in.ts';

/** Runs a stand-in inside the agent of this node, which `request` reaches without a socket. */
export function answerCommand(
  line: CommandLine,
  by: string,
  request: (request: ApiRequest, change: string | undefined) => Promise<ApiResponse>,
): Promise<CommandAnswer> {
  const ask = async <Name extends RequestName>(
    name: Name,
    args: ArgumentsOf<Name>,
  ): Promise<ApiResponse> => {
    const route = routed(name, declared[name], args, by);
    if (route.kind === 'error') throw new ClusterError('bad-request', route.error.message);
    if (route.kind !== 'request') throw new ClusterError('bad-request', `not for agents: ${name}`);
    const answer = await request(route.request, route.change);
    if (answer.kind !== 'error') return answer;
    throw new ClusterError(answer.code, answer.message, answer.hint ?? undefined);
  };
  const cluster: AttributeAccess = {
    local: async (): Promise<LocalReport> => {
      const answer = await ask('local', {});
      if (answer.kind === 'local') return answer.local;
      throw new ClusterError('internal', `the agent answered '${answer.kind}'`);
    },
    setAttribute: (what) => ask('set-attribute', what),
  };
  return runStandIn(line, {
    local: cluster.local,
    setAttribute: (what) => setForAgent(what, cluster),
    cleanup: (resource, node) => ask('cleanup', { resource, node }),
    refresh: (resource, node) => ask('refresh', { resource, node }),
  });
}
