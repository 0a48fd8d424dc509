import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { instanceId, type NodeId, type ResourceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import type { NodeDirectories } from '../../../model/nodes/node-directories.ts';
import type { MemberStatus } from '../../../model/status.ts';
import { explained } from '../../../provision/local-trouble.ts';
import { LocalError } from '../../../provision/local-types.ts';
import { replayed } from '../../../provision/own-log.ts';
import { LogStore } from '../../../runtime/disk/log-store.ts';
import { hasSystemd } from '../../../runtime/has-systemd.ts';
import { loadNodeFile, logDirectory } from '../../../runtime/identity/node-file.ts';
import { readAddressParameters } from '../../../runtime/resources/address-parameters.ts';
import { lookAtDevices } from '../../../runtime/resources/host-devices.ts';
import { isRunning, RunMarks } from '../host/run-marks.ts';
import type { EmergencyRun } from '../model/emergency-run.ts';
import { announce, removeAddresses, setAddresses } from './free-addresses.ts';
import { FreeUnits } from './free-units.ts';
import { signsOfOwners } from './other-owners.ts';
import { systemctl } from './systemctl.ts';

/** With `Type=simple` each start succeeds at first, and a bad file shows a moment later. */
const survivalMs = 650;

/** The cluster as this node last knew it. */
export interface KnownCluster {
  readonly self: NodeId;
  readonly config: ClusterConfig;
  readonly peers: readonly MemberStatus[];
}

/** The work of `holdfast run-here` on its host. None of it needs an agent. */
export class LocalService {
  readonly #directories: NodeDirectories;
  readonly marks: RunMarks;

  constructor(directories: NodeDirectories) {
    this.#directories = directories;
    this.marks = new RunMarks(directories.run);
  }

  /** Reads the log without its lock, which an agent may hold even if it hangs. */
  async cluster(): Promise<KnownCluster> {
    const { node, clusterId } = await explained(async () => loadNodeFile(this.#directories));
    const identity = { clusterUuid: clusterId, node };
    const disk = await LogStore.readable(logDirectory(this.#directories), identity);
    const state = disk && replayed(disk).state;
    if (state?.config === undefined)
      throw new LocalError(
        'disk',
        `the log of ${node} has no readable configuration`,
        'use another node',
      );
    return {
      self: node,
      config: state.config,
      peers: state.members().filter((it) => it.node !== node),
    };
  }

  /** Finds the units and devices. Throws if this host lacks one. */
  async place(service: readonly PrimitiveConfig[]): Promise<readonly EmergencyRun[]> {
    if (!hasSystemd()) throw new LocalError('unavailable', 'systemd does not run on this host');
    const devices = await lookAtDevices();
    const runs = service.map(async ({ id: resource, agent, parameters }) => {
      const unit = fullUnitOf(agent);
      if (unit !== undefined) {
        const state = await systemctl('show', '--value', '--property=LoadState', '--', unit);
        if (state !== 'loaded') throw lacking(resource, `${unit} is ${state}`);
        return { resource, unit, addresses: [] };
      }
      const read = readAddressParameters(instanceId(resource), parameters, devices);
      if ('reason' in read) throw lacking(resource, read.reason);
      return { resource, unit, addresses: read.held.map(({ instance: _, ...place }) => place) };
    });
    return Promise.all(runs);
  }

  signsOfOwners(
    runs: readonly EmergencyRun[],
    { peers }: KnownCluster,
  ): Promise<readonly string[]> {
    return signsOfOwners(runs, peers);
  }

  async areRunning(runs: readonly EmergencyRun[]): Promise<boolean> {
    const devices = await lookAtDevices();
    return (await Promise.all(runs.map((run) => isRunning(run, devices)))).every(Boolean);
  }

  /** Call it only when no gate is open or paused. Returns warnings. After a failure, the earlier members keep running. */
  async start(
    service: string,
    runs: readonly EmergencyRun[],
    onStarted: (run: EmergencyRun) => void,
  ): Promise<readonly string[]> {
    const units = new FreeUnits(this.#directories.run);
    const marks = runs.map((run) => {
      const parts = run.unit === undefined ? [] : units.partsOf(run.unit);
      return { parts, sinceMs: Date.now(), ...this.marks.of(run.resource), ...run, service };
    });
    for (const mark of marks) this.marks.set(mark);
    await units.free(marks);
    for (const run of runs) {
      await (run.unit === undefined
        ? setAddresses(run.addresses)
        : systemctl('start', '--', run.unit));
      onStarted(run);
    }
    const [silent] = await Promise.all([
      announce(runs.flatMap(({ addresses }) => addresses)),
      pause(survivalMs),
    ]);
    for (const run of runs) {
      if (run.unit !== undefined && !(await isRunning(run, [])))
        throw new LocalError(
          'unavailable',
          `${run.unit} has exited: see systemctl status ${run.unit}`,
        );
    }
    return silent.map(
      (it) => `${it} could not be announced: clients may still use the previous node`,
    );
  }

  /** Only a running agent reports the service to the nodes that return. Returns warnings. */
  startAgent(): Promise<readonly string[]> {
    return systemctl('start', '--no-block', 'holdfast.service').then(
      () => [],
      (error: Error) => [`start holdfast here before any other node returns: ${error.message}`],
    );
  }

  async stop(resource: ResourceId): Promise<void> {
    const mark = this.marks.of(resource);
    if (mark === undefined) return;
    this.marks.set(mark);
    await new FreeUnits(this.#directories.run).stop(mark);
    await removeAddresses(mark.addresses);
    this.marks.remove(resource);
  }
}

function lacking(resource: ResourceId, reason: string): LocalError {
  return new LocalError(
    'unavailable',
    `${resource} cannot run here: ${reason}`,
    'nothing was changed',
  );
}
