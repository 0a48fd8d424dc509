import { unitPath } from '../../../runtime/readiness/unit-trouble.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { UserPaths } from '../../../runtime/user-paths/user-paths.ts';

const DPKG = '/var/lib/dpkg/status';
const databases: readonly string[] = [
  DPKG,
  ...['/var/lib/rpm', '/usr/lib/sysimage/rpm'].flatMap((directory) =>
    ['rpmdb.sqlite', 'Packages', 'Packages.db'].map((name) => `${directory}/${name}`),
  ),
];

/** The packages that have brought a unit and its program. The package manager is asked again only after it has changed something. */
export class PackageVersions {
  #known: { readonly key: string; readonly text: string | undefined } | undefined;

  /** Such as `nginx 1.22.1-9, nginx-common 1.22.1-9`; undefined: no package has them, or that is unknown. */
  async of(unit: string): Promise<string | undefined> {
    const paths = new UserPaths();
    const facts = await Promise.all(
      databases.map((path) => paths.stat(path).catch(() => undefined)),
    );
    const key = JSON.stringify([unit, facts.map((it) => it && [it.mtimeMs, it.size])]);
    if (this.#known?.key === key) return this.#known.text;
    const files = await filesOf(unit);
    const lines = await (facts[0]?.size ? askDpkg(files) : askRpm(files));
    if (lines === undefined) return this.#known?.text;
    this.#known = { key, text: [...new Set(lines)].toSorted().join(', ') || undefined };
    return this.#known.text;
  }
}

/** Each also without `/usr`, because a package may list a file under either name. */
async function filesOf(unit: string): Promise<readonly string[]> {
  const names = new Set([unit, unit.replace(/@.*\./, '@.')]);
  const units = [...names].flatMap((name) => unitPath.map((directory) => `${directory}/${name}`));
  const texts = await Promise.all(
    units.map((path) => new UserPaths().read(path).then(String, () => '')),
  );
  const programs = texts.flatMap(
    (text) => /^ExecStart=[-+!@:]*(\/[\w./+-]+)/m.exec(text)?.[1] ?? [],
  );
  // An interpreter says nothing about the version of the service.
  const own = programs.filter((path) => !/\/(?:(?:ba|da)?sh|env)$/.test(path));
  return [...units.filter((_, i) => texts[i] !== ''), ...own]
    .flatMap((path) => [path, path.startsWith('/usr/') ? path.slice(4) : `/usr${path}`])
    .filter((path) => !/[*?[\\]/.test(path));
}

async function askDpkg(files: readonly string[]): Promise<readonly string[] | undefined> {
  if (files.length === 0) return [];
  const found = await runProgram(['dpkg-query', '--search', '--', ...files]);
  if (found.exitCode === undefined || found.exitCode > 1) return undefined;
  const names = [...found.stdout.matchAll(/^([^\s,]+): \//gm)].map(([, name = '']) => name);
  if (names.length === 0) return [];
  const shown = await runProgram(['dpkg-query', '--show', '--', ...names]);
  if (shown.exitCode !== 0) return undefined;
  return shown.stdout
    .trim()
    .split('\n')
    .map((line) => line.replace(/(?::\w+)?\t/, ' '));
}

async function askRpm(files: readonly string[]): Promise<readonly string[] | undefined> {
  if (files.length === 0) return [];
  const format = 'package %{NAME} %{VERSION}-%{RELEASE}\\n';
  const found = await runProgram(['rpm', '--query', '--queryformat', format, '--file', ...files]);
  if (found.exitCode === undefined) return found.kind === 'missing' ? [] : undefined;
  return [...found.stdout.matchAll(/^package (\S+ \S+)$/gm)].map(([, line = '']) => line);
}
