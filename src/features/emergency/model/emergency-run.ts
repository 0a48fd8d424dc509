import type { ResourceId } from '../../../model/ids.ts';

/** A primitive that `holdfast run-here` runs outside the lease: a systemd unit, or addresses. */
export interface EmergencyRun {
  readonly resource: ResourceId;
  readonly unit: string | undefined;
  readonly addresses: readonly PlacedAddress[];
}

export interface PlacedAddress {
  readonly address: string;
  readonly prefix: number;
  readonly device: string;
  readonly label?: string | undefined;
}

export function runText({ resource, unit, addresses }: EmergencyRun): string {
  const places = addresses.map(
    ({ address, prefix, device }) => `${address}/${prefix} on ${device}`,
  );
  return `${resource} (${unit ?? places.join(', ')})`;
}
