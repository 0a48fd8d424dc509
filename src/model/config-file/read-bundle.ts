import type { BundleConfig, BundleNetwork, PrimitiveConfig } from '../config.ts';
import { resourceId } from '../ids.ts';
import { isAddress } from '../network/ip-address.ts';
import { bundleSettings } from '../settings/copies.ts';
import { complete } from '../settings/setting.ts';
import { readSettings } from './declared-settings.ts';
import type { Place } from './findings.ts';
import { readMeta } from './read-meta.ts';
import { readVariants } from './read-primitives.ts';
import { shown } from './shown.ts';

/** One entry of `bundles:`. */
export function readBundle(
  name: string,
  of: PrimitiveConfig | undefined,
  fields: Readonly<Record<string, unknown>>,
  place: Place,
): BundleConfig | undefined {
  const written = readSettings(bundleSettings, fields, place);
  const bundle = complete(bundleSettings, written);
  const { network, promotedMax } = bundle;
  checkNetwork(network, place.in('network'));
  if (of !== undefined && network.firstAddress === undefined && network.controlPort === undefined) {
    place.addKey(
      'needs `network: { first-address }` or `network: { control-port }` to reach the resource inside',
    );
  }
  const variants = readVariants(fields.variants, place, false);
  if (written.image === undefined) return undefined;
  return {
    kind: 'bundle',
    id: resourceId(name),
    of,
    ...bundle,
    replicas: written.replicas ?? Math.max(1, promotedMax),
    meta: readMeta(fields, place),
    ...(variants.length === 0 ? {} : { variants }),
  };
}

/** `80`, `8080:80` or `9000-9010`. */
export function isPort(text: string): boolean {
  return /^\d{1,5}(?:[:-]\d{1,5})?$/.test(text);
}

function checkNetwork({ firstAddress, ports }: BundleNetwork, place: Place): void {
  if (firstAddress !== undefined && !isAddress(firstAddress)) {
    place.in('first-address').add(`'${shown(firstAddress)}' is not an IP address`);
  }
  for (const [i, port] of ports.entries()) {
    if (isPort(port)) continue;
    place.in('ports', i).add(`'${shown(port)}' is not a port`, '80, 8080:80 or 80-90');
  }
}
