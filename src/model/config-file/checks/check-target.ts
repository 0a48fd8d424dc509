/** Guesses from its command line which resource a check tests. Only warnings rest on this. */

import type { ClusterConfig, PrimitiveConfig } from '../../config.ts';
import { kindOf } from '../../kinds/kinds.ts';
import { cloneShapeOf } from '../../resources/clone-shape.ts';
import { allPrimitives } from '../../resources/resources.ts';
import { floatingAddresses } from './check-addresses.ts';

const loopback = /\blocalhost\b|\b127\.\d+\.\d+\.\d+|\[::1\]|\s::1\b/;
/** Another host, or programs that are given a file, a device or a process by its name. */
const otherTarget =
  /:\/\/[\w[]|\b\d+\.\d+\.\d+\.\d+|(?:^|[\s/])(?:a?r?ping6?|fping|ip|test|\[|mountpoint|findmnt|grep|killall|pidof|pgrep|systemctl|true|false)(?:\s|$)/;

export interface CheckTarget {
  readonly target: PrimitiveConfig;
  /** The command names it, its address, or this host; otherwise it only names nothing else. */
  readonly isEvident: boolean;
}

/** The one of `suspects` that the check seems to test; undefined: it tests something else, such as another resource. */
export function checkTarget(
  check: PrimitiveConfig,
  suspects: readonly PrimitiveConfig[],
  config: ClusterConfig,
): CheckTarget | undefined {
  const others = allPrimitives(config).filter((item) => !suspects.includes(item));
  const line = `${check.parameters.command ?? ''} ${check.parameters.arguments ?? ''}`;
  const words = new Set(
    line.split(/[^\w.@-]+|\.service\b/).flatMap((word) => [word, ...word.split(/[._-]/)]),
  );
  const isNamed = (primitive: PrimitiveConfig): boolean =>
    namesOf(primitive).some((name) => words.has(name));
  const named = suspects.find(isNamed);
  if (named !== undefined) return { target: named, isEvident: true };
  const server = suspects.find(isServer);
  if (server === undefined || others.some(isNamed)) return undefined;
  if (loopback.test(line)) {
    const mayBeMeant = (item: PrimitiveConfig): boolean =>
      isServer(item) && cloneShapeOf(config, item.id) !== undefined;
    return { target: server, isEvident: !others.some(mayBeMeant) };
  }
  return otherTarget.test(line.trim()) ? undefined : { target: server, isEvident: false };
}

function isServer(primitive: PrimitiveConfig): boolean {
  return (
    !kindOf(primitive.agent).onlyChecks &&
    floatingAddresses({ resources: [primitive] }).length === 0
  );
}

/** The words by which a command can mean a resource. */
function namesOf(primitive: PrimitiveConfig): readonly string[] {
  const { id, agent, parameters } = primitive;
  if (!isServer(primitive))
    return floatingAddresses({ resources: [primitive] }).map(({ address }) => address);
  const word = kindOf(agent).word?.(agent);
  if (word !== undefined) return [id, word];
  const program = /^\s*(?:\S*\/)?(\S+)/.exec(parameters.command ?? '')?.[1];
  return program === undefined || /^(?:ba|da)?sh$/.test(program) ? [id] : [id, program];
}
