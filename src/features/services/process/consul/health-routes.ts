import type { NodeId } from '../../../../model/ids.ts';
import { Refusal } from '../http/refusal.ts';
import { chosen, listOf } from './catalog-routes.ts';
import type { ConsulContext } from './context.ts';
import { type Route, read } from './routes.ts';
import type { Row } from './rows.ts';

const states = ['any', 'passing', 'warning', 'critical'];

/** `/v1/health`: the same instances, with their checks. */
export function healthRoutes(context: ConsulContext): readonly Route[] {
  const { copy, reads, rows } = context;
  const checksOn = (node: NodeId): readonly Row[] => [
    ...rows.nodeChecks(node),
    ...(copy.catalog?.instances ?? [])
      .filter((instance) => instance.node === node)
      .flatMap((instance) => rows.serviceChecks(instance)),
  ];
  return [
    read('/v1/health/service/*', (call, service) => {
      const passing = call.query.get('passing');
      const isPassing = passing !== null && passing !== 'false' && passing !== '0';
      return reads.answer(
        call,
        listOf(call, () =>
          chosen(call, service, context)
            .filter(({ status }) => !isPassing || status === 'passing')
            .map((instance) => rows.health(instance)),
        ),
      );
    }),
    read('/v1/health/checks/*', (call, service) =>
      reads.answer(
        call,
        listOf(call, () =>
          copy.instancesOf(service).flatMap((instance) => rows.serviceChecks(instance)),
        ),
      ),
    ),
    read('/v1/health/node/*', (call, node) =>
      reads.answer(
        call,
        listOf(call, () => checksOn(node as NodeId)),
      ),
    ),
    read('/v1/health/state/*', (call, state) => {
      if (!states.includes(state))
        throw new Refusal(400, `the state is one of ${states.join(', ')}`);
      return reads.answer(
        call,
        listOf(call, () => {
          const { nodes = [], instances = [] } = copy.catalog ?? {};
          const all = [
            ...nodes.flatMap(({ node }) => rows.nodeChecks(node)),
            ...instances.flatMap((instance) => rows.serviceChecks(instance)),
          ];
          return state === 'any' ? all : all.filter(({ Status }) => Status === state);
        }),
      );
    }),
  ];
}
