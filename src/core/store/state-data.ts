import { sortedTexts } from '../../base/order.ts';
import { defaultOptions } from '../../model/config.ts';
import type { NodeId } from '../../model/ids.ts';
import type { StateImage } from '../../model/saved-state.ts';
import type { ClusterStatus, InstanceStatus } from '../../model/status.ts';
import { instanceKey } from './instance-key.ts';
import { MemberTable } from './member-table.ts';
import { RunTable, type SavedRuns } from './runs/run-table.ts';
import type { SavedSection } from './section-states.ts';
import { emptyState, type State } from './state.ts';

type Listed = 'members' | 'instances' | 'orders';

/**
 * The replicated state as plain data; the sections of the first release are in it under their own keys. Snapshots and
 * images are this data. They differ in what an image leaves out, and in how their released formats write maps.
 */
export interface StateData
  extends Readonly<Omit<State, Listed | 'leaving' | 'runs' | 'probedOnly' | 'sections'>>,
    Pick<ClusterStatus, Listed>,
    SavedRuns {
  readonly leaving: readonly NodeId[];
  /** The later sections are only in snapshots, which add them in parts (`SnapshotText`). */
  readonly sections?: Readonly<Record<string, SavedSection>>;
}

/** Only members may know these parts, so no image has them. Neither has it the later sections, which may hold secrets. */
const secret: readonly string[] = ['secrets', 'tokens', 'sections'];

/** No decision depends on these parts, so images leave them out. */
const forDisplay: readonly string[] = [
  'events',
  'earlierEvents',
  'configSource',
  'revisions',
  'removed',
];

/** An image writes these lists of pairs as records. */
const records: readonly string[] = ['definitions', 'tickets', 'kept'];

/** Format of the data in a snapshot. */
const SNAPSHOT_FORMAT = 1;

/** A snapshot writes each instance with its key. */
export type SnapshotData = Omit<StateData, 'instances'> & {
  readonly format: number;
  readonly instances: readonly (readonly [key: string, InstanceStatus])[];
};

/** The data shares the state's own objects and the sorted lists of its `facts`, so that making it costs little. */
export function dataOf(state: State, { members, instances, orders }: ClusterStatus): StateData {
  const { sections, members: _, leaving, instances: __, orders: ___, ...all } = state;
  const { probedOnly: ____, runs, ...rest } = all;
  return {
    ...rest,
    ...runs.save(),
    ...sections.saveReleased(),
    members,
    leaving: sortedTexts(leaving),
    instances,
    orders,
  };
}

/** Parts that the data lacks, because it is older or an image, are empty. */
export function stateOf(data: StateData): State {
  const empty = emptyState();
  const { definitions: _, endedRuns: __, newcomers: ___, ...rest } = empty.sections.load(data);
  return {
    ...empty,
    ...rest,
    members: MemberTable.from(data.members),
    leaving: new Set(data.leaving),
    instances: empty.instances.fill(data.instances.map(withKey)),
    runs: new RunTable(data),
    probedOnly: new Set(),
    orders: empty.orders.fill(data.orders.map((order) => [order.id, order])),
  };
}

function withKey(status: InstanceStatus): readonly [string, InstanceStatus] {
  return [instanceKey(status.instance, status.node), status];
}

export function toSnapshot(data: StateData): SnapshotData {
  return { ...data, format: SNAPSHOT_FORMAT, instances: data.instances.map(withKey) };
}

/** Throws a `RangeError` if the snapshot has another format. */
export function fromSnapshot({ format, instances, ...data }: SnapshotData): StateData {
  if (format !== SNAPSHOT_FORMAT) {
    throw new RangeError(`snapshot format ${format} is not ${SNAPSHOT_FORMAT}`);
  }
  return { ...data, instances: instances.map(([, status]) => status) };
}

export function toImage(data: StateData): StateImage {
  return partsOfImage(data, (pairs) => Object.fromEntries(pairs as [string, unknown][]));
}

/** Throws a `RangeError` if the image lacks a part; the contents of its parts are not checked. */
export function fromImage(image: StateImage): StateData {
  checkParts(image);
  const data = partsOfImage(image, (record) =>
    Object.entries(record ?? {}),
  ) as unknown as StateData;
  const { config } = data;
  // Options that were introduced after the image was made have their defaults.
  return {
    ...data,
    config: config && { ...config, options: { ...defaultOptions, ...config.options } },
  };
}

/** Returns the parts that belong in an image, with `convert` applied to those in `records`. */
function partsOfImage(whole: object, convert: (part: unknown) => unknown): StateImage {
  return Object.fromEntries(
    Object.entries(whole)
      .filter(([key]) => !secret.includes(key) && !forDisplay.includes(key))
      .map(([key, part]) => [key, records.includes(key) ? convert(part) : part]),
  );
}

function checkParts(image: StateImage): void {
  for (const name of ['members', 'instances', 'orders', 'failures', 'wishes']) {
    const part = image[name];
    if (!Array.isArray(part) || !part.every((item) => typeof item === 'object' && item !== null)) {
      throw new RangeError(`'${name}' is missing or no list`);
    }
  }
  for (const name of ['config', 'definitions']) {
    if (typeof image[name] !== 'object' || image[name] === null) {
      throw new RangeError(`'${name}' is missing`);
    }
  }
  if (!Array.isArray(image.leaving)) throw new RangeError("'leaving' is missing or no list");
}
