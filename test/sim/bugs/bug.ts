import type { Instant } from '../../../src/base/instant.ts';
import type { Machine } from '../../../src/base/machine.ts';
import type { HeartEffect, HeartInput } from '../../../src/core/membership/heart-machine.ts';
import type { NodeEffect, NodeInput } from '../../../src/core/node/node-io.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import type { Profile } from '../fault-plan.ts';
import type { Machines } from '../machines.ts';
import { realMachines } from '../real-machines.ts';
import type { Protection } from '../simulation.ts';
import type { Feature } from '../users/features.ts';

/** A deliberate bug in the machines that the simulator must find. */
export interface Bug {
  readonly name: string;
  /** The rule of the lease protocol, or the promise, that it breaks. */
  readonly rule: string;
  /** A description in one line. */
  readonly what: string;
  /** It is found within this number of seeds. */
  readonly seedsMax: number;
  /**
   * Where the search begins, so that the check is quick: a seed that finds it at present. After a change of the machines
   * it may be another one. Default: 1.
   */
  readonly firstSeed?: number;
  /** `storm` by default. */
  readonly profile?: Profile;
  readonly nodes?: number;
  /** Kinds of faults without which it would take too many seeds; undefined: as each seed draws. */
  readonly kinds?: readonly string[];
  readonly protection?: Protection;
  /** The cluster has tasks; undefined: it has none. */
  readonly hasTasks?: boolean;
  /** The features of the users; undefined: none, so that its seeds do not depend on their commands. */
  readonly features?: readonly Feature[];
  /** The last of three nodes is a witness; undefined: in every other seed. */
  readonly witness?: boolean;
  /** Clients follow the list of services; undefined: in some seeds. */
  readonly services?: boolean;
  /** Mean time between two looks at the screens of all nodes, in ms; undefined: they are not looked at. */
  readonly screensEveryMs?: number;
  readonly heart?: () => Change<HeartInput, HeartEffect>;
  /** Changes each agent when it starts. */
  readonly node?: () => Change<NodeInput, NodeEffect>;
  /** Changes how the machines are created. */
  readonly machines?: (machines: Machines) => Machines;
  /** Replaces methods inside the machines (`replaceMethod`). Returns functions that restore them. */
  readonly methods?: () => readonly (() => void)[];
}

/** Takes an input and returns the effects; `step` is the correct machine. */
export type Change<Input, Effect> = (
  input: Input,
  step: (input: Input) => readonly Effect[],
) => readonly Effect[];

/** The machine that takes a step now, and the time on its clock: for parts that do not get this. */
export const acting: { self: NodeId | undefined; now: Instant | undefined } = {
  self: undefined,
  now: undefined,
};

/** Puts the bug into the machines; `remove` takes it out again. */
export function installBug(bug: Bug): { readonly machines: Machines; remove(): void } {
  const undos = bug.methods?.() ?? [];
  const { heart, node } = bug.machines?.(realMachines) ?? realMachines;
  return {
    machines: {
      heart: (start) => changedMachine(start.self, heart(start), bug.heart?.()),
      node: (start) => {
        const machine = node(start);
        const changed = changedMachine(start.self, machine, bug.node?.());
        return {
          ...changed,
          peek: (request, now) => machine.peek?.(request, now),
          seekingOf: (operation) => machine.seekingOf?.(operation),
          get state() {
            return machine.state;
          },
        };
      },
    },
    remove: () => {
      for (const undo of undos) undo();
    },
  };
}

function changedMachine<Input, Effect>(
  self: NodeId,
  machine: Machine<Input, Effect>,
  change: Change<Input, Effect> = (input, step) => step(input),
): Machine<Input, Effect> {
  return {
    step: (input, now) => {
      acting.self = self;
      acting.now = now;
      return change(input, (given) => machine.step(given, now));
    },
    deadline: () => machine.deadline(),
  };
}

type Arguments<F> = F extends (...args: infer A) => unknown ? A : never;
type Result<F> = F extends (...args: never[]) => infer R ? R : never;

/** Replaces a method of a class. `change` gets the original one, its arguments and the object. Returns the undo. */
export function replaceMethod<T extends object, K extends keyof T>(
  { prototype }: { readonly prototype: T },
  name: K,
  change: (
    original: (...args: Arguments<T[K]>) => Result<T[K]>,
    args: Arguments<T[K]>,
    self: T,
  ) => Result<T[K]>,
): () => void {
  const original = prototype[name];
  const call = original as (...args: Arguments<T[K]>) => Result<T[K]>;
  prototype[name] = function (this: T, ...args: Arguments<T[K]>): Result<T[K]> {
    return change((...given) => call.apply(this, given), args, this);
  } as T[K];
  return () => {
    prototype[name] = original;
  };
}
