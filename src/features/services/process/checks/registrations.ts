import { rareQuestion, targetText } from '../../../../model/health/health-checks.ts';
import type { NodeId } from '../../../../model/ids.ts';
import { addressText } from '../../../../model/network/address-port.ts';
import type { CheckOrder } from '../../core/watched-check.ts';
import { addressForm } from '../../model/address-form.ts';
import type { AddressProbe, Catalog } from '../../model/catalog.ts';
import type { RegisteredCheck, Registration } from '../../model/registration.ts';

/** A check that this node performs, and what it is about. */
export interface OwnCheck {
  readonly order: CheckOrder;
  readonly of:
    | { readonly kind: 'registration'; readonly registration: Registration; readonly check: string }
    | { readonly kind: 'address'; readonly probe: AddressProbe };
}

/** All checks that a node performs: those of its programs, and its share of the addresses in `services:`. */
export function ownChecks(
  node: NodeId,
  { nodes, probes = [], instances }: Pick<Catalog, 'nodes' | 'probes' | 'instances'>,
  registrations: readonly Registration[],
): readonly OwnCheck[] {
  const incarnation = nodes.find((item) => item.node === node)?.incarnation ?? 0;
  const registered = registrations.flatMap((registration) =>
    registration.checks.map((check): OwnCheck => {
      const order = orderOf(registration, check, incarnation);
      return { order, of: { kind: 'registration', registration, check: check.id } };
    }),
  );
  const known = new Map(
    instances
      .filter(({ source }) => source === 'address')
      .map((instance) => [`${instance.service} ${addressText(instance)}`, instance]),
  );
  const outside = probes
    .filter((probe) => probe.nodes.includes(node))
    .map((probe): OwnCheck => {
      const place = `${probe.service} ${addressText(probe)}`;
      const [check] = known.get(place)?.checks.slice(-1) ?? [];
      const { fall, rise } = probe.check;
      const { status = 'critical', output = '' } = check ?? {};
      const order = { key: `address ${place}`, kind: kindOf(probe), status, output, fall, rise };
      return { order: { ...order, isShared: true }, of: { kind: 'address', probe } };
    });
  return [...registered, ...outside];
}

export function checkKey({ id }: Pick<Registration, 'id'>, check: string): string {
  return `registration ${id} ${check}`;
}

function orderOf(
  registration: Registration,
  { id, kind, status, output, incarnation }: RegisteredCheck,
  present: number,
): CheckOrder {
  // Other nodes do not believe a report from before the node joined again.
  const isCurrent = incarnation === present;
  return {
    key: checkKey(registration, id),
    kind,
    status: isCurrent ? status : 'critical',
    output,
    fall: 1,
    rise: 1,
    isShared: false,
  };
}

function kindOf({ address: host, port, check }: AddressProbe): CheckOrder['kind'] {
  const { everyMs, timeoutMs, http } = check;
  const form = check.check === undefined ? undefined : addressForm(check, port);
  if (form !== undefined) {
    const question = rareQuestion({ form, timeoutMs, written: check }, host);
    return { kind: 'line', target: targetText({ form }, host), question, everyMs };
  }
  const pace = { everyMs, timeoutMs };
  if (http === undefined) return { kind: 'tcp', host, port, ...pace };
  const url = `http://${addressText({ address: host, port })}${http}`;
  return { kind: 'http', url, method: 'GET', headers: {}, ...pace };
}
