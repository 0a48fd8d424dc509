import { integerIn, textLike } from '../../../model/arguments/readers.ts';
import { DETAILS_LEVEL } from '../../../model/levels.ts';
import {
  readRequest,
  type SectionRequest,
  writeRequest,
} from '../../../sections/section-request.ts';
import type { ServicesCommand } from './apply-services.ts';
import {
  checksOf,
  hostOf,
  idOf,
  LIST_MAX,
  outputOf,
  plainText,
  registrationOf,
  sizeFault,
  statuses,
  textsOf,
  weightsOf,
  withoutDetails,
} from './read-registration.ts';
import {
  deregistered,
  judged,
  maintained,
  maintenanceFault,
  maintenanceText,
  registered,
  reported,
} from './service-writes.ts';
import type { ServicesState } from './services-state.ts';

const node = { type: 'node' } as const;
const id = { read: idOf };
const service = { nameOf: 'service' };
const status = { choice: statuses };
const output = { read: outputOf, default: '' };

export const requests: Readonly<Record<string, SectionRequest<ServicesState, ServicesCommand>>> = {
  registrations: readRequest({
    role: 'register',
    args: { node },
    means: 'the registrations on a node, each with its checks',
    read: ({ registrations }, args) =>
      [...registrations.values()]
        .map(({ registration }) => registration)
        .filter((registration) => registration.node === args.node),
  }),
  'in-maintenance': readRequest({
    role: 'view',
    means: 'what `maintenance` has taken off the list, with the `reason`',
    read: ({ maintenance }) => [...maintenance.values()],
  }),
  register: writeRequest({
    role: 'register',
    args: {
      node,
      id,
      service,
      address: {
        read: (value: unknown, key: string) => (value === '' ? undefined : hostOf(value, key)),
        optional: true,
      },
      port: { read: integerIn(0, 65_535), default: 0 },
      tags: { listOf: plainText, max: LIST_MAX, default: [] },
      meta: { read: textsOf, default: {} },
      weights: { read: weightsOf, default: {} },
      checks: { read: checksOf, default: [] },
      tagOverride: { type: 'flag', default: false },
    },
    means: '`done`. It replaces the registration with the same `node` and `id`',
    check: (args) => sizeFault(registrationOf(args)),
    text: () => undefined,
    write(state, args, { config, level }) {
      const given = registrationOf(args);
      return registered(state, level < DETAILS_LEVEL ? withoutDetails(given) : given, config);
    },
  }),
  deregister: writeRequest({
    role: 'register',
    args: { node, id },
    text: () => undefined,
    write: deregistered,
  }),
  status: writeRequest({
    role: 'register',
    args: { node, id, check: { type: 'text' }, status, output, incarnation: { type: 'integer' } },
    means: '`done`. For changes of a check only: equal reports are no log entry',
    text: () => undefined,
    write: reported,
  }),
  verdict: writeRequest({
    role: 'register',
    args: { node, service, address: { type: 'text' }, status, output },
    means: '`done`. What a node has found out about an address in `services:`',
    text: () => undefined,
    write: judged,
  }),
  maintenance: writeRequest({
    role: 'operate',
    args: {
      service: { ...service, optional: true },
      node: { ...node, optional: true },
      id: { read: textLike('that of an instance', /^\S{0,300}$/), optional: true },
      reason: { type: 'remark', optional: true },
      off: { type: 'flag', default: false },
    },
    means:
      '`done`. Clients do not get these instances until the same request with `off: true`. `id` is that of an instance',
    check: maintenanceFault,
    text: (args) =>
      args.off
        ? `end the maintenance of ${maintenanceText(args)}`
        : `put ${maintenanceText(args)} into maintenance`,
    write: maintained,
  }),
};
