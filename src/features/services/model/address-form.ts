import { type NetworkForm, readHealthForm } from '../../../model/health/health-form.ts';
import type { AddressCheck } from '../model.ts';

/** What a check asks at an address with this port; undefined: the address is not checked. */
export function addressForm(
  { check, http, tcp }: AddressCheck,
  port: number,
): NetworkForm | undefined {
  if (http !== undefined)
    return { kind: 'http', host: undefined, port, path: http, login: undefined };
  if (check === undefined) return tcp ? { kind: 'port', host: undefined, port } : undefined;
  const form = readHealthForm(check, port);
  return 'port' in form ? form : undefined;
}
