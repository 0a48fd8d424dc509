import { exitCodes, exitCodeTable, httpStatuses } from '../../src/api/exit-codes.ts';
import type { RouteSpec } from '../../src/api/route.ts';
import { routes } from '../../src/api/router.ts';
import { aliases, type CommandClass, commandTable, flagsOf } from '../../src/cli/command-table.ts';
import { configJsonSchema } from '../../src/model/config-file/json-schema.ts';
import { addressWays } from '../../src/model/kinds/address-way.ts';
import { resourceKinds } from '../../src/model/kinds/kinds.ts';
import { accessRoles, includesRole } from '../../src/model/security/access.ts';
import { schemaKeys } from './surface.ts';

/*
 * What this program accepts, one line for each thing. Each line is a permission, so a program that accepts more has all
 * lines of a former one.
 */
export const surfaces: Readonly<Record<string, () => Promise<readonly string[]>>> = {
  commands: async () => {
    const names = [...commandTable.keys()];
    const others = [...aliases].map(([alias, name]) => `${alias} means ${name}`);
    return [...(await Promise.all(names.map(commandLines))).flat(), ...others];
  },
  routes: async () => routes.flatMap(routeLines),
  config: async () => [...schemaKeys(configJsonSchema()), ...parameterLines()],
  codes: async () => [
    ...exitCodeTable.map(([code]) => `exit code ${code}`),
    ...Object.entries(exitCodes).map(([name, code]) => `${name}: exit code ${code}`),
    ...Object.entries(httpStatuses).map(([name, status]) => `${name}: HTTP status ${status}`),
  ],
};

async function commandLines(name: string): Promise<readonly string[]> {
  const command = (await commandTable.get(name)?.())?.default as CommandClass;
  const args = Object.values(command.args ?? {});
  const least = args.filter(({ required }) => required).length;
  const flags = Object.entries(flagsOf(command));
  const lines = [
    ...Array.from({ length: args.length - least + 1 }, (_, i) => `with ${least + i} arguments`),
    ...(command.strict ? [] : ['with more arguments']),
    ...(command.enableJsonFlag ? ['--json'] : []),
    ...args.flatMap(({ options = [] }, i) => options.map((word) => `argument ${i + 1} = ${word}`)),
    ...(flags.some(([, { required }]) => required) ? [] : ['without flags']),
    ...flags.flatMap(([long, flag]) => {
      const names = [long, ...(flag.aliases ?? [])].map((word) => `--${word}`);
      if (flag.char !== undefined) names.push(`-${flag.char}`);
      if (flag.type === 'boolean') return [...names, ...(flag.allowNo ? [`--no-${long}`] : [])];
      return [
        ...names.map((word) => `${word} VALUE`),
        ...(flag.options ?? []).map((value) => `--${long} = ${value}`),
        ...(flag.multiple ? [`--${long} repeated`] : []),
      ];
    }),
  ];
  return lines.map((line) => `${name} ${line}`);
}

function routeLines({ method, path, role, query, body }: RouteSpec): readonly string[] {
  return [
    ...accessRoles.filter((it) => includesRole(it, role)).map((it) => `for ${it}`),
    ...query.map((key) => `?${key}`),
    ...(body === 'text' ? ['with a text'] : body.map((key) => `with ${key}`)),
  ].map((line) => `${method} ${path} ${line}`);
}

/** The schema takes any key in `with`, so those of holdfast's own agents come from their declarations. */
function parameterLines(): readonly string[] {
  const ofKinds = resourceKinds.flatMap(({ name: kind, parameters = [] }) => [
    `agent ${kind}`,
    ...parameters.flatMap(({ name, values = [] }) =>
      ['', ...values.map((value) => ` = ${value}`)].map((end) => `agent ${kind} .${name}${end}`),
    ),
  ]);
  const ways = addressWays.flatMap(({ names }) => names.map((it) => `agent address .via = ${it}`));
  return [...ofKinds, ...ways];
}
