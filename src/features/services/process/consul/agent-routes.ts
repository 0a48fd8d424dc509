import type { CheckResult } from '../../core/watched-check.ts';
import { isSameName, type ServiceInstance, type ServiceStatus } from '../../model/catalog.ts';
import type { HttpAnswer, HttpCall } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import { type ConsulContext, needRole } from './context.ts';
import { fieldsOf } from './fields.ts';
import { readFilter } from './filter.ts';
import { flagIn } from './query-flags.ts';
import { readCheck, readService } from './read-service.ts';
import { type Handler, type Route, read, write } from './routes.ts';
import type { Row } from './rows.ts';

/** The version of Consul whose API this is like: some clients ask for it. */
const API_VERSION = '1.10.0';
const NOTE_MAX = 500;

const done: HttpAnswer = { status: 200 };

/** `/v1/agent`: what runs on this node, and how its programs register. */
export function agentRoutes(context: ConsulContext): readonly Route[] {
  const { registrar } = context;
  const change =
    (act: (call: HttpCall, rest: string) => Promise<void>): Handler =>
    async (call, rest) => {
      needRole(call, 'register');
      await act(call, rest);
      return done;
    };
  return [
    ...beatRoutes(context),
    write(
      '/v1/agent/service/register',
      change(({ body }) => registrar.register(readService(fieldsOf(body)))),
    ),
    write(
      '/v1/agent/service/deregister/*',
      change((_, id) => registrar.deregister(id)),
    ),
    write(
      '/v1/agent/service/maintenance/*',
      change(({ query }, id) => {
        const isOn = flagIn(query, 'enable');
        if (isOn === undefined) throw new Refusal(400, 'Missing value for enable: true or false');
        return registrar.maintain(id, isOn ? query.get('reason') || 'no reason given' : undefined);
      }),
    ),
    write(
      '/v1/agent/check/register',
      change(({ body }) => {
        const fields = fieldsOf(body);
        const service = fields.text('ServiceID');
        const name = fields.text('Name');
        if (name === undefined) throw new Refusal(400, 'Missing check name');
        if (service === undefined) {
          throw new Refusal(
            400,
            'ServiceID is missing: a check belongs to a service, and the cluster itself watches the nodes',
          );
        }
        return registrar.addCheck(service, readCheck(fields, name, name));
      }),
    ),
    write(
      '/v1/agent/check/deregister/*',
      change((_, check) => registrar.removeCheck(holderOf(context, check), check)),
    ),
    write('/v1/agent/maintenance', () => {
      throw new Refusal(
        403,
        'for a whole node use: holdfast service maintenance, or holdfast node standby',
      );
    }),
    // Last: their paths begin like those of changes, which old clients also ask with GET.
    ...readRoutes(context),
  ];
}

function readRoutes({ copy, node, rows, own }: ConsulContext): readonly Route[] {
  const here = (): readonly ServiceInstance[] => {
    if (copy.catalog === undefined)
      throw new Refusal(500, 'this node does not know the services yet');
    return copy.catalog.instances.filter((instance) => instance.node === node);
  };
  const mapOf = (call: HttpCall, entries: readonly (readonly [string, Row])[]): HttpAnswer => {
    const filter = readFilter(call.query);
    const found = filter === undefined ? entries : entries.filter(([, row]) => filter(row));
    return { status: 200, body: Object.fromEntries(found) };
  };
  const checksOf = (instance: ServiceInstance): readonly (readonly [string, Row])[] =>
    instance.checks.map((check) => {
      // A program that has just reported wants to see it.
      const { status, output }: CheckResult = own.resultOf(instance, check.id) ?? check;
      return [check.id, rows.check(instance, { ...check, status, output })];
    });
  const healthRow = (instance: ServiceInstance): Row => ({
    AggregatedStatus: instance.status,
    Service: rows.service(instance),
    Checks: rows.serviceChecks(instance),
  });
  return [
    read('/v1/agent/self', () => {
      const found = copy.nodeOf(node);
      if (found === undefined) throw new Refusal(500, 'this node does not know the cluster yet');
      const { ID, Address, Datacenter } = rows.node(found);
      const name = { Datacenter, PrimaryDatacenter: Datacenter, NodeName: node, NodeID: ID };
      return {
        status: 200,
        body: {
          Config: { ...name, Server: true, Revision: '', Version: API_VERSION },
          DebugConfig: { ...name, ServerMode: true, Version: API_VERSION },
          // As with Consul's `disable_coordinates`.
          Coord: null,
          Member: { Name: node, Addr: Address, Port: 8301, Tags: {}, Status: 1 },
          Stats: {},
          Meta: found.attributes,
        },
      };
    }),
    read('/v1/agent/members', () => {
      const members = (copy.catalog?.nodes ?? []).map(
        ({ node: Name, address: Addr, isMember }) => ({
          Name,
          Addr,
          Port: 8301,
          Tags: {},
          // Alive, or failed.
          Status: isMember ? 1 : 4,
        }),
      );
      return { status: 200, body: members };
    }),
    read('/v1/agent/services', (call) =>
      mapOf(
        call,
        here().map((instance) => [instance.id, rows.service(instance)]),
      ),
    ),
    read('/v1/agent/checks', (call) => mapOf(call, here().flatMap(checksOf))),
    read('/v1/agent/health/service/id/*', (call, id) => {
      const found = here().filter((item) => item.id === id);
      const none = { AggregatedStatus: 'critical', Service: null, Checks: null };
      return healthOf(call, found, found.map(healthRow)[0] ?? none);
    }),
    read('/v1/agent/health/service/name/*', (call, service) => {
      const found = here().filter((item) => isSameName(item.service, service));
      return healthOf(call, found, found.map(healthRow));
    }),
    read('/v1/agent/service/*', (_, id) => {
      const found = here().find((instance) => instance.id === id);
      if (found !== undefined) return { status: 200, body: rows.service(found) };
      throw new Refusal(404, `unknown service ID: ${id.slice(0, 100)}`);
    }),
  ];
}

/** The worst status as a code, for load balancers that look at nothing else, with `json` or as a word. */
function healthOf(call: HttpCall, instances: readonly ServiceInstance[], json: object): HttpAnswer {
  const isText = wantsText(call);
  const answer = (status: number, text: string): HttpAnswer => ({
    status,
    body: isText ? text : json,
  });
  if (instances.length === 0) return answer(404, 'no such service on this node');
  const has = (status: ServiceStatus): boolean => instances.some((item) => item.status === status);
  if (has('critical')) return answer(503, 'critical');
  return has('warning') ? answer(429, 'warning') : answer(200, 'passing');
}

/** Consul answers JSON to a client that names no format, and older releases answered text. */
function wantsText({ query, headers, acceptsLegacy }: HttpCall): boolean {
  const accept = String(headers.accept);
  if (query.get('format') === 'text' || accept.startsWith('text/plain')) return true;
  if (query.has('format') || accept.includes('json')) return false;
  return acceptsLegacy?.({ kind: 'health-text', name: '' }) === true;
}

/** Heartbeats. They end in this process, whatever comes of them. */
function beatRoutes(context: ConsulContext): readonly Route[] {
  const beat = (check: string, result: CheckResult): HttpAnswer => {
    const { own } = context;
    const holder = own.registration(holderOf(context, check));
    const kind = holder?.checks.find(({ id }) => id === check)?.kind.kind;
    if (kind !== 'heartbeat')
      throw new Refusal(400, `CheckID "${check}" does not have associated TTL`);
    own.beat(check, { ...result, output: result.output.slice(0, NOTE_MAX) });
    return done;
  };
  const words = { pass: 'passing', warn: 'warning', fail: 'critical' } as const;
  return [
    ...Object.entries(words).map(([verb, status]) =>
      write(`/v1/agent/check/${verb}/*`, (call, check) => {
        needRole(call, 'register');
        return beat(check, { status, output: call.query.get('note') ?? '' });
      }),
    ),
    write('/v1/agent/check/update/*', (call, check) => {
      needRole(call, 'register');
      const fields = fieldsOf(call.body);
      const status = Object.values(words).find((word) => word === fields.text('Status'));
      if (status === undefined)
        throw new Refusal(400, 'Status must be passing, warning or critical');
      return beat(check, { status, output: fields.text('Output') ?? '' });
    }),
  ];
}

function holderOf({ own, node }: ConsulContext, check: string): string {
  const holder = own.holderOf(check);
  if (holder !== undefined) return holder.id;
  const message = `Unknown check ID "${check.slice(0, 100)}": no program on ${node} has registered it. It is the ID, not the name`;
  throw new Refusal(404, message);
}
