import { type LabPlan, linkNumbers, portName, stationMac, stationNumber } from './topology.ts';

/** Sites with slow lines between them. Stations on no site are near to all. */
export interface Delay {
  readonly sites: readonly (readonly string[])[];
  readonly roundTripMs: number;
}

/** Marks a frame that has waited already. */
const DELAYED = 1;

/** The devices of `delay-line.pl`: one for each cable of a station on a site. */
export function delayDevices(plan: LabPlan, { sites }: Delay): readonly string[] {
  return sites
    .flat()
    .flatMap((station) => linkNumbers(plan).map((link) => deviceOf(plan, station, link)));
}

/**
 * Chains that divert a frame from another site, just before it leaves the switch, and put it back when it returns. The
 * partition acts before that, and cuts and losses of the receiver's cable act afterwards.
 */
export function delayChains(
  plan: LabPlan,
  { sites }: Delay,
  station: string,
  link: number,
): string[] {
  if (!sites.flat().includes(station)) return [];
  const far = sites.filter((site) => !site.includes(station)).flat();
  const senders = far.map((other) => stationMac(plan, other, link)).join(', ');
  const port = portName(station, link);
  const device = deviceOf(plan, station, link);
  return [
    `  chain to_${device} {`,
    `    type filter hook egress device "${port}" priority -10; policy accept;`,
    `    meta mark != ${DELAYED} ether saddr { ${senders} } fwd to "${device}"`,
    '  }',
    `  chain from_${device} {`,
    `    type filter hook ingress device "${device}" priority 0; policy drop;`,
    `    meta mark set ${DELAYED} fwd to "${port}"`,
    '  }',
  ];
}

function deviceOf(plan: LabPlan, station: string, link: number): string {
  return `line${stationNumber(plan, station)}x${link}`;
}
