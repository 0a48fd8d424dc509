import type { NodeContext } from '../../../core/node/context.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { works } from '../../../model/status.ts';
import type { HandedAddress } from '../model/handed-addresses.ts';
import type { Duty } from '../model/protocol.ts';
import { Side } from './side.ts';
import type { Whereabouts } from './whereabouts.ts';

/** This node gets an address in a planned move. Its start waits for the host. */
export abstract class Arrival extends Side {
  protected goesOn(seen: Whereabouts, context: NodeContext): boolean {
    if (seen.start !== undefined && seen.start.id !== this.id) return false;
    if (this.mac === undefined) {
      if (this.isReadyTooLate(context)) return false;
      this.waiting = [this.id];
    }
    return this.isNeeded(seen, context);
  }

  protected abstract isNeeded(seen: Whereabouts, context: NodeContext): boolean;
}

/** Passes the old connections on while a former owner drains, also after this node has given the address away in turn. */
export class Passing extends Arrival {
  /** This node drains itself at present. */
  isDraining = false;
  #hasOwn: boolean | undefined;
  #formers: readonly string[] = [];

  get duty(): Duty {
    return { ...this.about, kind: 'pass', formers: this.#formers, hasOwn: this.#hasOwn === true };
  }

  protected isNeeded({ own, start, others }: Whereabouts): boolean {
    this.#hasOwn ??= this.isDraining;
    // Packets only go to older handovers, so they cannot circle.
    const older = others.filter(({ mode, order }) => mode === 'pass' && order < this.id);
    this.#formers = older.map(({ mac }) => mac);
    return older.length > 0 && ((own ?? start) !== undefined || this.isDraining);
  }
}

/** Refuses no client between the start of the address and that of its servers. */
export class Opening extends Arrival {
  get duty(): Duty {
    return { ...this.about, kind: 'await' };
  }

  protected isNeeded(seen: Whereabouts, context: NodeContext): boolean {
    const isIdle = seen.start === undefined && seen.serverStarts.length === 0;
    const hasFailed = seen.servers.some(({ failed }) => failed);
    return lacksServer(this.address, seen) && !hasFailed && !this.isAbandoned(isIdle, context);
  }
}

export function lacksServer(address: HandedAddress, { servers }: Whereabouts): boolean {
  const working = servers.filter(works).map(({ instance }) => primitiveOf(instance));
  return address.servers.some((id) => !working.includes(id));
}
