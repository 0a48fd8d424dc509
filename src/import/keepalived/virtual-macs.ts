import type { VirtualMac } from './node-settings.ts';

/** What `use_vmac` of an instance says. */
export interface MacWish {
  readonly routerId: number;
  readonly name: string | undefined;
  /** Six octets, or five before the router id. */
  readonly octets: string | undefined;
}

/** Reads `[name] [NAME] [MAC]`. Returns the words that it does not know beside the wish. */
export function readMacWish(
  values: readonly string[],
  routerId: number,
): MacWish & { readonly others: readonly string[] } {
  const octets = values.find((word) => /^(?:[\da-f]{2}:){4,5}[\da-f]{2}$/i.test(word));
  const [first = '', ...rest] = values.filter(
    (word, i) => word !== octets && (i > 0 || word !== 'name'),
  );
  const isName = /^[a-z][\w.-]{0,14}$/i.test(first) && (first !== 'group' || values[0] === 'name');
  const others = isName || first === '' ? rest : [first, ...rest];
  return { routerId, name: isName ? first : undefined, octets, others };
}

/** The macvlan devices of one file, under the names that keepalived gives them (`create_vmac_name`). */
export class VirtualMacs {
  readonly #prefix: string;
  readonly #devices = new Map<string, VirtualMac>();

  constructor(prefix: string = 'vrrp') {
    this.#prefix = prefix;
  }

  /** The device of an instance for the addresses of one family on one parent. */
  of({ routerId, name, octets }: MacWish, parent: string | undefined, isSix: boolean): VirtualMac {
    const id = routerId.toString(16).padStart(2, '0');
    const start = octets?.toLowerCase() ?? `00:00:5e:00:0${isSix ? 2 : 1}`;
    const mac = start.length > 14 ? start : `${start}:${id}`;
    const key = `${parent} ${mac}`;
    const found = this.#devices.get(key) ?? { mac, device: name ?? this.#free(routerId, isSix) };
    this.#devices.set(key, found);
    return found;
  }

  #free(routerId: number, isSix: boolean): string {
    const taken = new Set([...this.#devices.values()].map(({ device }) => device));
    const numbers = Array.from({ length: taken.size }, (_, i) => String(i + 1));
    const names = ['', ...(isSix ? ['6'] : []), ...numbers].map((number) => {
      const end = `${number}.${routerId}`;
      return `${this.#prefix.slice(0, 15 - end.length)}${end}`;
    });
    return names.find((name) => !taken.has(name)) ?? '';
  }
}
