import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { childGroups, findUnifiedMount, processesBelow } from './control-group.ts';
import { allProcesses, hasEnded, processStat, readText } from './proc.ts';

/** An operation whose processes are marked; kept as the name of an empty file: `e5,web,start-12,341`. */
export interface Trace {
  /** Directory name of its gate, or `shared`. */
  readonly place: string;
  readonly instance: string;
  readonly operation: string;
  /**
   * The audit session of its processes; empty where the kernel gave none: then they are known by their environment. Or the
   * name of a systemd unit that it has started.
   */
  readonly session: string;
}

/** Operations that leave nothing behind. A mark for each would fill the log of a host that keeps an audit. */
export const startsNothing: RegExp = /^(?:monitor|validate-all|meta-data|ready)-/;

/** The variable in the environment of the operation's processes: its trace, without the session, and the way to its gate. */
const traceVariable = 'HOLDFAST_OPERATION';
const gateVariable = 'HOLDFAST_GATE';

/**
 * Finds the processes that descend from an operation, in whatever control group they are: `su` with pam_systemd moves
 * them into a session of logind, `systemd-run --scope` into a scope of its own.
 *
 * The mark is the session number of the kernel's audit (Documentation/ABI/stable/procfs-audit_loginuid). The kernel
 * gives out a new one whenever a login id is set, and all descendants inherit it, through su, sudo, runuser and a
 * cleared environment, until a user logs in. It needs no audit daemon. On kernels without it a variable in the
 * environment has to do.
 */
export class Descendants {
  readonly #directory: string;

  /** @param directory for the traces, in memory and cleared at boot (`/run`) */
  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  }

  /**
   * Shell code by which a process marks itself and leaves its trace, before it becomes the operation's program.
   * @param operation `PLACE,INSTANCE,OPERATION`
   * @param openPath exists while the gate is open; undefined outside of all gates
   */
  mark(operation: string, openPath: string | undefined): string {
    const gate = openPath === undefined ? '' : ` ${gateVariable}='${openPath}'`;
    return [
      `export ${traceVariable}='${join(this.#directory, operation)}'${gate}; hf_session=`,
      // If no login id may be set, the present session is that of the user who started this node: it is no mark.
      '{ echo 0 >/proc/self/loginuid && read -r hf_session </proc/self/sessionid; } 2>/dev/null',
      `true >"$${traceVariable},$hf_session"; unset hf_session`,
    ].join('\n');
  }

  /** How the paths of the traces of a place begin, or those of one instance in it. */
  pathPrefix(...names: readonly string[]): string {
    return join(this.#directory, `${names.join(',')},`);
  }

  /** Living processes that descend from these operations. Looks at every process of the host if there are any. */
  of(isMeant: (trace: Trace) => boolean): readonly number[] {
    return [...this.#living(this.#traces(isMeant)).keys()];
  }

  /**
   * Forgets those of these operations, which must be over, of which nothing lives any more.
   * @returns the living processes of the others, as `of` does
   */
  tidy(isMeant: (trace: Trace) => boolean): readonly number[] {
    const traces = this.#traces(isMeant);
    const living = this.#living(traces);
    const needed = new Set(living.values());
    for (const trace of traces) {
      if (!needed.has(trace)) rmSync(join(this.#directory, fileOf(trace)), { force: true });
    }
    return [...living.keys()];
  }

  /** Whether one of these operations has started a systemd unit. */
  hasUnits(isMeant: (trace: Trace) => boolean): boolean {
    return this.#traces((trace) => isUnit(trace) && isMeant(trace)).length > 0;
  }

  /**
   * Forgets the running systemd units that these operations have started, except those that they have made themselves by
   * systemd-run(1).
   * @returns those that no other operation has started
   */
  releaseUnits(isMeant: (trace: Trace) => boolean): readonly string[] {
    const traces = this.#traces((trace) => isUnit(trace) && isMeant(trace) && !isTransient(trace));
    const running = new Set(processesOfUnits(traces).map(([, { session }]) => session));
    for (const trace of traces) {
      if (running.has(trace.session)) rmSync(join(this.#directory, fileOf(trace)), { force: true });
    }
    const others = new Set(this.#traces(isUnit).map(({ session }) => session));
    return [...running].filter((unit) => !others.has(unit));
  }

  /**
   * Forgets the systemd units that these operations have started, or their processes: they end with no gate any more.
   * @returns the names of those units
   */
  forget(what: 'units' | 'processes', isMeant: (trace: Trace) => boolean): readonly string[] {
    const traces = this.#traces((trace) => isUnit(trace) === (what === 'units') && isMeant(trace));
    for (const trace of traces) rmSync(join(this.#directory, fileOf(trace)), { force: true });
    return traces.filter(isUnit).map(({ session }) => session);
  }

  #living(traces: readonly Trace[]): ReadonlyMap<number, Trace> {
    const found = new Map(processesOfUnits(traces.filter(isUnit)));
    const marked = new Map(traces.map((trace) => [trace.session, trace]));
    const unmarked = marked.has('') ? traces.filter(({ session }) => session === '') : [];
    marked.delete('');
    for (const pid of traces.every(isUnit) ? [] : allProcesses()) {
      const session = readText(`/proc/${pid}/sessionid`) ?? '';
      const trace = marked.get(session) ?? this.#named(pid, unmarked);
      if (trace === undefined) continue;
      const stat = processStat(pid);
      if (stat !== undefined && !hasEnded(stat)) found.set(pid, trace);
    }
    return found;
  }

  /** The operation that a process has in its environment. */
  #named(pid: number, traces: readonly Trace[]): Trace | undefined {
    if (traces.length === 0) return undefined;
    const variables = (readText(`/proc/${pid}/environ`) ?? '').split('\0');
    return traces.find((trace) => {
      const path = join(this.#directory, fileOf(trace)).slice(0, -1);
      return variables.includes(`${traceVariable}=${path}`);
    });
  }

  #traces(isMeant: (trace: Trace) => boolean): readonly Trace[] {
    let files: readonly string[] = [];
    try {
      files = readdirSync(this.#directory);
    } catch {
      // The run directory was cleared.
    }
    return files
      .map((file) => {
        const [place = '', instance = '', operation = '', session = ''] = file.split(',');
        return { place, instance, operation, session };
      })
      .filter(isMeant);
  }
}

/** Whether it names a systemd unit. */
function isUnit({ session }: Trace): boolean {
  return session.endsWith('.service');
}

/** Whether the unit was made by a program, not from a file of the host (systemd.unit(5), "Unit File Load Path"). */
function isTransient({ session }: Trace): boolean {
  return existsSync(join('/run/systemd/transient', session));
}

function fileOf({ place, instance, operation, session }: Trace): string {
  return [place, instance, operation, session].join(',');
}

function processesOfUnits(traces: readonly Trace[]): readonly (readonly [number, Trace])[] {
  const units = new Map(traces.map((trace) => [trace.session, trace]));
  const mount = units.size === 0 ? undefined : findUnifiedMount();
  return mount === undefined ? [] : below(mount, units);
}

function below(
  directory: string,
  units: ReadonlyMap<string, Trace>,
): readonly (readonly [number, Trace])[] {
  return childGroups(directory).flatMap((group) => {
    const trace = units.get(basename(group));
    if (trace === undefined) return below(group, units);
    return processesBelow(group).map((pid) => [pid, trace] as const);
  });
}
