import type { NodeId } from '../../../../model/ids.ts';
import type { ServiceInstance } from '../../model/catalog.ts';
import { Refusal } from '../http/refusal.ts';
import { chosen, listOf, onAskedNodes, servingSite } from './catalog-routes.ts';
import type { ReadContext } from './context.ts';
import { flagIn } from './query-flags.ts';
import { type Route, read } from './routes.ts';
import type { Row } from './rows.ts';

const states = ['any', 'passing', 'warning', 'critical'];

const passes = ({ status }: ServiceInstance): boolean => status === 'passing';

/** `/v1/health`: the same instances, with their checks. */
export function healthRoutes(context: ReadContext): readonly Route[] {
  const { copy, reads, rows } = context;
  const checksOn = (node: NodeId): readonly Row[] => [
    ...rows.nodeChecks(node),
    ...(copy.catalog?.instances ?? [])
      .filter((instance) => instance.node === node)
      .flatMap((instance) => rows.serviceChecks(instance)),
  ];
  return [
    read('/v1/health/service/*', (call, service) => {
      const isPassing = flagIn(call.query, 'passing', true) ?? false;
      return reads.answer(
        call,
        listOf(call, () => {
          const site = servingSite(call, service, context, isPassing ? passes : undefined);
          return chosen(call, service, site)
            .filter((instance) => !isPassing || passes(instance))
            .map((instance) => site.rows.health(instance));
        }),
      );
    }),
    read('/v1/health/checks/*', (call, service) =>
      reads.answer(
        call,
        listOf(call, () =>
          onAskedNodes(call, copy.instancesOf(service), copy).flatMap((instance) =>
            rows.serviceChecks(instance),
          ),
        ),
      ),
    ),
    read('/v1/health/node/*', (call, node) =>
      reads.answer(
        call,
        listOf(call, () => {
          const found = copy.nodeNamed(node);
          return found === undefined ? [] : checksOn(found.node);
        }),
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
            ...onAskedNodes(call, nodes, copy).flatMap(({ node }) => rows.nodeChecks(node)),
            ...onAskedNodes(call, instances, copy).flatMap((instance) =>
              rows.serviceChecks(instance),
            ),
          ];
          return state === 'any' ? all : all.filter(({ Status }) => Status === state);
        }),
      );
    }),
  ];
}
