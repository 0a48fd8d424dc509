/** One row of the table of units, from the properties of org.freedesktop.systemd1(5). */

export type Properties = Readonly<Record<string, unknown>>;

/** What changes while a unit runs, and its relations, which also change when systemd loads another unit. */
export interface UnitState {
  /** The unit's real name, whatever alias was asked for. */
  readonly id: string;
  /** `loaded`, `not-found`, `masked`, `error`… */
  readonly loadState: string;
  /** `active`, `reloading`, `refreshing`, `inactive`, `failed`, `activating`, `deactivating`, `maintenance`. */
  readonly activeState: string;
  readonly subState: string;
  /** Why a service failed: `exit-code`, `signal`, `timeout`… */
  readonly result: string;
  readonly exitStatus: number;
  readonly needsReload: boolean;
  /** The paths of the drop-ins that systemd has read. */
  readonly dropIns: readonly string[];
  /** The values of its `Assert…=` lines. Absent if it has none. */
  readonly asserted?: readonly string[];
  /** When its state last changed, in µs of CLOCK_MONOTONIC. */
  readonly changedAtUs: number;
  /** `enabled`, `disabled`, `static`…: what systemd would do with it at boot. */
  readonly fileState: string;
  /** The id of its newest run, which its lines in the journal have; empty where there was none. */
  readonly invocation: string;
  /** When it last became active, in ms of CLOCK_MONOTONIC. */
  readonly activeSinceMs: number;
  /** When its last start has begun, whether or not it has succeeded. */
  readonly triedAtMs: number;
  /** When it last ceased to be active. */
  readonly activeUntilMs: number;
  /** The job of systemd for it at that moment: `start`, `stop`, `restart`… */
  readonly job: string | undefined;
  /** A stop job has ended its last run, or is about to. */
  readonly wasStopped: boolean;
  /** Units whose stop systemd passes on to it, and those of them whose crash stops it too. */
  readonly stopsWith: readonly string[];
  readonly bindsTo: readonly string[];
  /** Units that systemd stops with it: `PartOf=`, `BindsTo=` and `StopPropagatedFrom=`. */
  readonly parts: readonly string[];
  /** Units that systemd starts with it. */
  readonly pulls: readonly string[];
  readonly pulledBy: readonly string[];
  readonly requiredBy: readonly string[];
  /** For a timer, socket, path or automount: the units that it starts. */
  readonly triggers: readonly string[];
  readonly triggeredBy: readonly string[];
  /** Units that systemd starts when it fails. */
  readonly onFailure: readonly string[];
  readonly stopsWhenUnneeded: boolean;
}

/** What stays the same during one run, unless systemd reads the unit's files again. */
export interface UnitSettings {
  /** `Type=`: of a service `simple`, `forking`, `oneshot`…; of a mount its file system. */
  readonly type: string;
  /** The unit counts as active when its command has ended (`RemainAfterExit=`). */
  readonly remains: boolean;
  /** It has `Restart=on-failure`. */
  readonly restarts?: boolean;
  /** systemd restarts it after any failure: `Restart=on-failure` or `always`. */
  readonly restartsFailed?: boolean;
  /** Below the root of cgroups; empty while nothing runs. */
  readonly controlGroup: string;
  /** Empty for units that never have a process, such as timers. */
  readonly slice: string;
  readonly mainPid: number;
  /** Each command with its arguments. Variables are not replaced. */
  readonly execStart: readonly (readonly string[])[];
  readonly execStop: readonly (readonly string[])[];
  readonly execStopPost: readonly (readonly string[])[];
  readonly workingDirectory: string;
  readonly pidFile: string;
  /** `StateDirectory=`, below /var/lib. */
  readonly stateDirectories?: readonly string[];
  /** `User=` */
  readonly user?: string;
  /** `ReadWritePaths=` */
  readonly writablePaths?: readonly string[];
  /** A socket that starts one instance of a template for each connection (`Accept=`). */
  readonly accepts: boolean;
}

export interface Unit extends UnitState, UnitSettings {}

export function stateIn(all: Properties, job: string | undefined, wasStopped = false): UnitState {
  const text = (name: string): string => String(all[name] ?? '');
  const names = (...keys: readonly string[]): readonly string[] =>
    [...new Set(keys.flatMap((key) => listIn(all[key]).map(String)))].sort();
  const asserted = listIn(all.Asserts).map((fields) => String(listIn(fields)[3]));
  return {
    id: text('Id'),
    loadState: text('LoadState'),
    activeState: text('ActiveState'),
    subState: text('SubState'),
    result: text('Result'),
    exitStatus: Number(all.ExecMainStatus ?? 0),
    needsReload: all.NeedDaemonReload === true,
    dropIns: names('DropInPaths'),
    ...(asserted.length > 0 && { asserted }),
    changedAtUs: Number(all.StateChangeTimestampMonotonic ?? 0),
    fileState: text('UnitFileState'),
    invocation: Buffer.from((all.InvocationID ?? []) as Uint8Array).toString('hex'),
    activeSinceMs: Number(all.ActiveEnterTimestampMonotonic ?? 0) / 1000,
    triedAtMs: Number(all.InactiveExitTimestampMonotonic ?? 0) / 1000,
    activeUntilMs: Number(all.ActiveExitTimestampMonotonic ?? 0) / 1000,
    job,
    wasStopped,
    stopsWith: names('Requires', 'Requisite', 'BindsTo', 'PartOf', 'StopPropagatedFrom'),
    bindsTo: names('BindsTo', 'StopPropagatedFrom'),
    parts: names('ConsistsOf', 'BoundBy', 'PropagatesStopTo'),
    pulls: names('Wants', 'Requires', 'BindsTo', 'Upholds'),
    pulledBy: names('WantedBy', 'RequiredBy', 'BoundBy', 'UpheldBy'),
    requiredBy: names('RequiredBy'),
    triggers: names('Triggers'),
    triggeredBy: names('TriggeredBy'),
    onFailure: names('OnFailure'),
    stopsWhenUnneeded: all.StopWhenUnneeded === true,
  };
}

export function settingsIn(all: Properties): UnitSettings {
  const text = (name: string): string => String(all[name] ?? '');
  const commands = (name: string): readonly (readonly string[])[] =>
    listIn(all[name]).map((command) => listIn(listIn(command)[1]).map(String));
  const state = listIn(all.StateDirectory).map(String);
  // `-` marks a path that may be missing, and `+` one below `RootDirectory=`.
  const writable = listIn(all.ReadWritePaths).map((path) => String(path).replace(/^[-+]+/, ''));
  return {
    type: text('Type'),
    remains: all.RemainAfterExit === true,
    ...(all.Restart === 'on-failure' && { restarts: true }),
    ...(['on-failure', 'always'].includes(text('Restart')) && { restartsFailed: true }),
    controlGroup: text('ControlGroup'),
    slice: text('Slice'),
    mainPid: Number(all.MainPID ?? 0),
    execStart: commands('ExecStart'),
    execStop: commands('ExecStop'),
    execStopPost: commands('ExecStopPost'),
    // `!` marks a directory that may be missing.
    workingDirectory: text('WorkingDirectory').replace(/^!/, '') || '/',
    pidFile: text('PIDFile'),
    ...(state.length > 0 && { stateDirectories: state.map((name) => `/var/lib/${name}`) }),
    ...(text('User') !== '' && { user: text('User') }),
    ...(writable.length > 0 && { writablePaths: writable }),
    accepts: all.Accept === true,
  };
}

export function listIn(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** `service`, `timer`, `mount`… */
export function typeOf(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

/** Whether a unit only waits for the moment to start another one. */
export function isTrigger(name: string): boolean {
  return ['timer', 'socket', 'path'].includes(typeOf(name));
}

export function hasStopCommands({ execStop, execStopPost }: UnitSettings): boolean {
  return execStop.length + execStopPost.length > 0;
}

export function isDown({ activeState }: Pick<UnitState, 'activeState'>): boolean {
  return activeState === 'inactive' || activeState === 'failed';
}

/** Whether it is down, and systemd has no job that would change that. */
export function isOver(unit: UnitState): boolean {
  return isDown(unit) && unit.job === undefined;
}

/** systemd has `refreshing` since version 257 (unit-def.h). */
export function isWorking({ activeState }: Pick<UnitState, 'activeState'>): boolean {
  return ['active', 'reloading', 'refreshing'].includes(activeState);
}

/** While this is true, the unit's cgroup also has the processes of `ExecReload=`, or other helpers of systemd. */
export function isReloading({ activeState, job }: UnitState): boolean {
  return job === 'reload' || activeState === 'reloading' || activeState === 'refreshing';
}

export function isOnItsWayUp({ activeState, job }: UnitState): boolean {
  return activeState !== 'active' && (job === 'restart' || job === 'start');
}

/** Whether systemd is about to restart a crashed unit. The drop-in of a resource prevents that, unless its kind overrides it. */
export function isRecovering({ restarts = false, activeState, subState, job }: Unit): boolean {
  return (
    restarts &&
    job === undefined &&
    (activeState === 'deactivating' || subState.includes('auto-restart'))
  );
}
