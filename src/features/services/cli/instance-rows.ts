import type { StatusReport } from '../../../api/requests.ts';
import { viewOf } from '../../../api/view/cluster-view.ts';
import { type Sight, sightsOf } from '../../../api/view/seen-status.ts';
import { addressText } from '../../../model/network/address-port.ts';
import { primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import type { Cell, Row } from '../../../screen/table.ts';
import type { ServiceInstance } from '../model/catalog.ts';
import { troubleOf } from '../problems.ts';

const states = {
  passing: { text: 'available', mood: 'good' },
  warning: { text: 'degraded', mood: 'warn' },
  critical: { text: 'unavailable', mood: 'bad' },
} as const;

/**
 * The lines of `service list`. Clients get the last list also without a quorum, so an instance in it may have stopped:
 * the status of the asked node shows that (docs/dev/adr/0067).
 */
export function instanceRows(
  instances: readonly ServiceInstance[],
  status: StatusReport,
): readonly Row[] {
  const sights = sightsOf(status);
  return instances.map((instance) => {
    const { service, node, tags, id } = instance;
    const [state, reason] = stateOf(instance, node && sights.get(node), status);
    const labels = tags.length === 0 ? '-' : tags.join(' ');
    return [service, state, node ?? 'outside', addressText(instance), labels, reason, id];
  });
}

function stateOf(
  instance: ServiceInstance,
  sight: Sight | undefined,
  status: StatusReport,
): readonly [state: Cell, reason: string] {
  const trouble = troubleOf(instance);
  if (trouble !== undefined) return [states.critical, trouble];
  if (sight === 'unknown') {
    return [{ text: 'unknown', mood: 'warn' }, `no news of ${instance.node}; clients still get it`];
  }
  if (hasStoppedHere(instance, status)) {
    return [{ text: 'stopped', mood: 'bad' }, 'clients still get it'];
  }
  const warning = instance.checks.find((check) => check.status === 'warning');
  return [states[instance.status], warning?.output ?? '-'];
}

/** Whether the asked node knows that the resource behind an instance no longer runs there in its role. */
function hasStoppedHere({ service, node, tags }: ServiceInstance, status: StatusReport): boolean {
  const { own, self, services } = status;
  const id = services?.find((report) => report.service === service)?.resource;
  const resource = id === undefined ? undefined : resourceById(status, id);
  if (node !== self || own === undefined || resource === undefined) return false;
  const parts = primitivesOf(resource).map((part) =>
    viewOf(status)
      .of(part.id)
      .filter((it) => it.node === self && it.last === 'working'),
  );
  const isDemoted = tags.includes('promoted') && !parts.flat().some(({ isPromoted }) => isPromoted);
  return isDemoted || parts.some((copies) => copies.length === 0);
}
