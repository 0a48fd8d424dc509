import type { PortAround } from '../../../daemon/port.ts';
import { serverNames } from '../../../model/agents/known-server.ts';
import type { PrimitiveConfig } from '../../../model/config.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { type Description, pathsIn } from '../host/present-data.ts';

/** The units of a resource are known once an operation has run for it. */
export function descriptionOf({ resources }: PortAround, primitive: PrimitiveConfig): Description {
  const unit = fullUnitOf(primitive.agent);
  const units = unit === undefined ? [] : resources.units.unitsOf(unit);
  const words = [
    ...Object.values(primitive.parameters),
    ...units.flatMap(({ execStart }) => execStart.flatMap((argv) => argv.slice(1))),
  ];
  return {
    names: serverNames(primitive),
    stateDirectories: units.flatMap((it) => it.stateDirectories ?? []),
    writablePaths: units.flatMap((it) => it.writablePaths ?? []),
    hints: words.flatMap(pathsIn),
    accounts: [primitive.parameters, ...units].flatMap(({ user }) => user ?? []),
  };
}
