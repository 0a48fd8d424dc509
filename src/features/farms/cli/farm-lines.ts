import type { StatusReport } from '../../../api/requests.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { Cell, Row } from '../../../screen/table.ts';
import type { BackEndState, BalancerStatus } from '../model/farm-status.ts';
import type { FarmReport } from '../problems.ts';

/** A farm for people and scripts. */
export interface FarmView {
  readonly name: string;
  readonly addresses: readonly {
    readonly address: string;
    /** Undefined: no node has it now. */
    readonly node: string | undefined;
  }[];
  readonly balancers: readonly Pick<BalancerStatus, 'node' | 'trouble'>[];
  /** Back ends that the configuration names. */
  readonly named: readonly string[];
  readonly backEnds: readonly BackEndView[];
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
  return (status.farms ?? []).map((farm) => viewOf(farm, status));
}

function viewOf(farm: FarmReport, { facts }: StatusReport): FarmView {
  const { name, balancers } = farm;
  const nodeOf = (resource: string): string | undefined =>
    facts.instances.find(
      ({ instance, assignment }) => primitiveOf(instance) === resource && assignment !== undefined,
    )?.node;
  const addresses = [
    ...new Set(balancers.flatMap(({ backEnds = [] }) => backEnds.map((item) => item.address))),
  ];
  return {
    name,
    addresses: farm.addresses.map(({ address, resource }) => ({ address, node: nodeOf(resource) })),
    balancers: balancers.map(({ node, trouble }) => ({
      node,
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

export function farmNoteLines({ name, addresses, balancers }: FarmView): readonly string[] {
  const where = addresses.map(({ address, node }) =>
    node === undefined ? `no node has ${address}` : `${node} has ${address}`,
  );
  const troubles = balancers.flatMap(({ node, trouble = [] }) =>
    trouble.map((text) => `${node}: ${text}`),
  );
  return [`farm ${name}: ${where.join(', ')}`, ...troubles].map((line) => safeText(line));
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
    ...balancers.map(({ node }): Cell => {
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
