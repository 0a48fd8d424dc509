import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import type { ProviderCalls } from './host/provider-calls.ts';
import { assignedAddresses, targetOf, testingNodes } from './model/assigned-addresses.ts';
import { type ProviderCall, providerProtocol } from './model/protocol.ts';

export const featurePort: FeaturePort = { open: providerPort };

/** Calls the APIs of providers. The code for that is loaded with the first call. */
function providerPort({ self, state, feed }: PortAround): Port<ProviderCall> {
  let loading: Promise<ProviderCalls> | undefined;
  const calls = (): Promise<ProviderCalls> => {
    loading ??= import('./host/provider-calls.ts').then(({ ProviderCalls }) => new ProviderCalls());
    return loading;
  };
  const test = async (): Promise<ApiResponse> => {
    const { config } = state();
    const members = state()
      .members()
      .map(({ node }) => node);
    const targets = assignedAddresses(config).flatMap((address) =>
      config !== undefined && testingNodes(config, address.id, members).includes(self)
        ? [targetOf(address, config, self)]
        : [],
    );
    const tests = await Promise.all(targets.map(async (target) => (await calls()).test(target)));
    return { kind: 'host', node: self, answer: { kind: 'provider-test', tests }, clock: undefined };
  };
  return {
    protocol: providerProtocol,
    perform({ id, target, call }): void {
      void calls()
        .then((loaded) => loaded.perform(target, call))
        .then((answer) => feed(providerProtocol.answer({ id, resource: target.resource, answer })));
    },
    answer: (request: NodeQuestion) =>
      request.kind === 'ask-host' && request.question.kind === 'provider-test' ? test() : undefined,
    close: async () => (await loading)?.close(),
  };
}
