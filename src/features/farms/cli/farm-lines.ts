import { problemsOf } from '../../../api/problems.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { Cell, Row } from '../../../screen/table.ts';
import type { BackEndState } from '../model/farm-status.ts';
import { balancerName } from '../model.ts';
import { addressPlaceText, type SeenAddress, type SeenFarm, seenFarms } from '../problems.ts';

/** A farm for people and scripts. */
export interface FarmView {
  readonly name: string;
  readonly addresses: readonly SeenAddress[];
  readonly balancers: readonly Pick<
    SeenFarm['balancers'][number],
    'node' | 'trouble' | 'isUnknown'
  >[];
  /** Back ends that the configuration names. */
  readonly named: readonly string[];
  readonly backEnds: readonly BackEndView[];
  /** What `status` says of the hosts of its balancers, such as a closed port. Undefined: nothing. */
  readonly hostTrouble?: readonly string[];
}

interface BackEndView {
  readonly address: string;
  readonly balancers: readonly {
    readonly node: string;
    readonly state: BackEndState;
    readonly reason?: string;
  }[];
}

export function farmViews(status: StatusReport): readonly FarmView[] {
  const ofHosts = problemsOf(status).filter(
    ({ code }) => code === 'need-unmet' || code === 'port-fails',
  );
  return seenFarms(status).map((farm) => {
    const hostTrouble = ofHosts.flatMap(({ about, text }) =>
      about === balancerName(farm.name) ? text : [],
    );
    return { ...viewOf(farm), ...(hostTrouble.length === 0 ? {} : { hostTrouble }) };
  });
}

function viewOf(farm: SeenFarm): FarmView {
  const { name, balancers } = farm;
  const addresses = [
    ...new Set(balancers.flatMap(({ backEnds = [] }) => backEnds.map((item) => item.address))),
  ];
  return {
    name,
    addresses: farm.addresses,
    balancers: balancers.map(({ node, trouble, isUnknown }) => ({
      node,
      ...(isUnknown === undefined ? {} : { isUnknown }),
      ...(trouble === undefined ? {} : { trouble }),
    })),
    named: farm.named,
    backEnds: addresses.map((address) => ({
      address,
      balancers: balancers.flatMap(({ node, backEnds = [] }) =>
        backEnds
          .filter((item) => item.address === address)
          .map(({ state, reason }) => ({
            node,
            state,
            ...(reason === undefined ? {} : { reason }),
          })),
      ),
    })),
  };
}

/** The line of a farm in `farm list`. */
export function farmRow({ name, addresses, balancers, backEnds }: FarmView): Row {
  const known = balancers.filter(({ isUnknown }) => !isUnknown).map(({ node }): string => node);
  const states = backEnds
    .map((backEnd) => backEnd.balancers.filter(({ node }) => known.includes(node)))
    .filter((seen) => seen.length > 0);
  const up = states.filter((seen) => seen.some(({ state }) => state === 'up'));
  const isUnknown = states.length === 0 && backEnds.length > 0;
  const count = isUnknown ? 'unknown' : `${up.length} of ${states.length}`;
  return [name, count, addresses.map(addressPlaceText).join(', ')];
}

export function farmNoteLines({
  name,
  addresses,
  balancers,
  hostTrouble = [],
}: FarmView): readonly string[] {
  const where = addresses.map(({ address, node, isUnknown }) =>
    isUnknown ? `it is unknown which node has ${address}` : `${node ?? 'no node'} has ${address}`,
  );
  const troubles = balancers.flatMap(({ node, trouble = [] }) =>
    trouble.map((text) => `${node}: ${text}`),
  );
  return [
    `farm ${name}: ${where.join(', ') || 'the cluster sets none of its addresses'}`,
    ...troubles,
    ...hostTrouble,
  ].map((line) => safeText(line));
}

const moods: Readonly<Record<BackEndState, Cell['mood']>> = {
  up: 'good',
  down: 'bad',
  drains: 'warn',
  drained: 'warn',
  leaves: 'warn',
};

export function backEndRows({ balancers, backEnds }: FarmView): readonly Row[] {
  return backEnds.map(({ address, balancers: seen }) => [
    address,
    ...balancers.map(({ node, isUnknown }): Cell => {
      if (isUnknown) return { text: 'unknown', mood: 'warn' };
      const state = seen.find((item) => item.node === node)?.state;
      return { text: state ?? '-', mood: state && moods[state] };
    }),
    seen.find(({ reason }) => reason !== undefined)?.reason ?? '',
  ]);
}

/** Whether no balancer has clients at a drained back end any more. */
export function isIdle({ backEnds }: FarmView, address: string): boolean {
  const seen = backEnds.find((item) => item.address === address)?.balancers ?? [];
  return seen.every(({ state }) => state === 'drained' || state === 'down');
}
