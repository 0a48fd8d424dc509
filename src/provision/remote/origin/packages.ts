/** The Debian packages that a second server needs to run what the first one runs. */

export interface InstalledPackage {
  readonly provides: readonly string[];
  /** Each dependency with its alternatives. */
  readonly depends: readonly (readonly string[])[];
  readonly recommends: readonly (readonly string[])[];
}

export type InstalledPackages = ReadonlyMap<string, InstalledPackage>;

const fields = ['db:Status-Status', 'Package', 'Provides', 'Pre-Depends', 'Depends', 'Recommends'];

export const installedScript: string = `dpkg-query -W -f '${fields.map((it) => `\${${it}}`).join(';')}\\n'`;

export function parseInstalled(lines: readonly string[]): InstalledPackages {
  const relations = (field = ''): readonly (readonly string[])[] =>
    field
      .split(',')
      .map((relation) => relation.split('|').flatMap((it) => /[^\s:(]+/.exec(it) ?? []))
      .filter((names) => names.length > 0);
  return new Map(
    lines.flatMap((line) => {
      const [status, name = '', provides, first, depends, recommends] = line.split(';');
      const known = {
        provides: relations(provides).flat(),
        depends: relations(`${first},${depends}`),
        recommends: relations(recommends),
      };
      return status === 'installed' ? [[name, known] as const] : [];
    }),
  );
}

/**
 * The packages to name to apt: those of `wanted` that the second server lacks, what they recommend, and the first server's choice
 * among alternatives. Otherwise apt would install Apache for an application that runs with nginx.
 */
export function packagesToAdd(
  wanted: readonly string[],
  first: InstalledPackages,
  second: InstalledPackages,
): readonly string[] {
  const inFirst = providersIn(first);
  const inSecond = providersIn(second);
  const named = new Set(wanted.filter((name) => first.has(name) && !second.has(name)));
  const reached = new Set(named);
  for (const name of reached) {
    const { depends = [], recommends = [] } = first.get(name) ?? {};
    for (const choices of [...depends, ...(wanted.includes(name) ? recommends : [])]) {
      const present = choices.flatMap((it) => inFirst.get(it) ?? []);
      const chosen = present.find((it) => reached.has(it)) ?? present[0];
      if (chosen === undefined || choices.some((it) => inSecond.has(it))) continue;
      reached.add(chosen);
      if (choices.length > 1 || chosen !== choices[0] || !depends.includes(choices))
        named.add(chosen);
    }
  }
  // apt installs a library by itself, and then also removes it with its last user.
  const needed = new Set(
    [...reached]
      .flatMap((it) => first.get(it)?.depends ?? [])
      .flatMap((it) => (it.length === 1 ? it : [])),
  );
  return [...named].filter((it) => !it.startsWith('lib') || !needed.has(it)).sort();
}

/** The packages that need one of these servers, such as the protocols of Dovecot. No process shows them until a client uses them. */
export function extensionsOf(
  servers: readonly string[],
  installed: InstalledPackages,
): readonly string[] {
  const names = servers.flatMap((name) => [name, ...(installed.get(name)?.provides ?? [])]);
  const isServer = ([only = '', other]: readonly string[]): boolean =>
    other === undefined && names.includes(only);
  return [...installed].flatMap(([name, { depends }]) => (depends.some(isServer) ? name : []));
}

/** The packages that have or provide each name. */
function providersIn(packages: InstalledPackages): ReadonlyMap<string, readonly string[]> {
  const providers = new Map([...packages.keys()].map((name) => [name, [name]]));
  for (const [name, { provides }] of packages)
    for (const it of provides) providers.set(it, [...(providers.get(it) ?? []), name]);
  return providers;
}
