import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { storedTexts } from '../src/model/stored-texts.ts';
import { VERSION } from '../src/model/version.ts';
import { fileCalls, ownFileCalls, renaming } from './tidy/file-calls.ts';
import { bannedNames, type Floor, floors, layerPath, pureImports } from './tidy/floors.ts';
import { kindBranches } from './tidy/kind-branches.ts';
import { pairedDeclarations } from './tidy/line-savers.ts';
import { bannedIdentifiers, bannedLines, proseOf } from './tidy/plain-words.ts';
import { fileSizes, functionSizes } from './tidy/sizes.ts';
import { SourceCutter } from './tidy/source-text.ts';
import {
  type Import,
  projectFiles,
  read,
  root,
  type SourceFile,
  sourceFiles,
} from './tidy/source-tree.ts';
import { forbiddenWords, quotes, splitIdentifiers } from './tidy/words.ts';

const files: readonly string[] = projectFiles();
const sources: readonly SourceFile[] = sourceFiles(files);
const product = sources.filter(({ path }) => path.startsWith('src/'));
/** What people read or write: neither the lock file nor texts of others. */
const texts = files.filter(
  (path) =>
    /\.(?:tsx?|md|ya?ml|json|sh|pml|service|conf|txt)$|^(?:bin|packaging|\.ci)\//.test(path) &&
    path !== 'package-lock.json',
);

/** Each says at its place why `runProgram` does not fit. */
const startsProcesses: readonly string[] = [
  'src/features/containers/host/forwarding.ts',
  'src/features/containers/host/udp-clients.ts',
  'src/features/coordination/cli/guarded-command.ts',
  'src/features/patch/cli/this-host.ts',
  'src/heart/agent-process.ts',
  'src/heart/guard/guard.ts',
  'src/heart/host-reset.ts',
  'src/heart/reset-note-file.ts',
  'src/host-answers/commands/host-command.ts',
  'src/host-answers/journal/systemd-lines.ts',
  'src/provision/ssh/openssh-session.ts',
  'src/runtime/fence/disk-worker.ts',
  'src/runtime/gate/container-scope.ts',
  'src/runtime/gate/gate-trials.ts',
  'src/runtime/nft-session.ts',
  'src/runtime/resources/reach-watch.ts',
  'src/runtime/resources/start-command.ts',
  'src/runtime/run-program.ts',
  'src/runtime/user-paths/path-command.ts',
];

/** `file:line: text` of each line of these files that a check complains about. */
function complaints(
  paths: readonly string[],
  check: (line: string, path: string) => string | undefined,
): readonly string[] {
  return paths.flatMap((path) =>
    read(path)
      .split('\n')
      .flatMap((line, index) => {
        const words = check(line, path);
        return words === undefined ? [] : [`${path}:${index + 1}: ${words}: ${line.trim()}`];
      }),
  );
}

/** The programs that package.json, the launcher and .ci/run start. */
function scripts(): readonly string[] {
  const { scripts: commands } = JSON.parse(read('package.json')) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  const launchers = [read('bin/holdfast'), read('.ci/run'), ...Object.values(commands)];
  return [...launchers.join('\n').matchAll(/(?:\$root\/|\s)([\w./-]+\.ts)\b/g)].map(
    ([, path = '']) => path,
  );
}

describe('floors', () => {
  function floorOf(path: string): Floor | undefined {
    return floors.find(({ folder }) => layerPath(path).startsWith(`src/${folder}/`));
  }

  function isBelow(path: string, folders: readonly string[] | undefined): boolean {
    const target = layerPath(path);
    return (
      folders?.some(
        (folder) => target === `src/${folder}` || target.startsWith(`src/${folder}/`),
      ) ?? false
    );
  }

  function mayImport(floor: Floor, { target, isType, isDynamic, names }: Import): boolean {
    if (target.startsWith('node:'))
      return !floor.isPure || pureImports.includes(`${names} from ${target}`);
    if (!target.startsWith('src/')) {
      return (
        floor.packages?.some((name) => target === name || target.startsWith(`${name}/`)) ?? false
      );
    }
    return (
      isBelow(target, [floor.folder, ...floor.imports]) ||
      (isType && isBelow(target, floor.types)) ||
      ((isType || isDynamic) && isBelow(target, floor.loads))
    );
  }

  test('every file of the product stands on a floor', () => {
    expect(product.filter(({ path }) => floorOf(path) === undefined)).toEqual([]);
  });

  test('a folder imports only what its floor may know', () => {
    const found = product.flatMap(({ path, imports }) => {
      const floor = floorOf(path);
      if (floor === undefined) return [];
      return imports
        .filter((item) => !mayImport(floor, item))
        .map(({ target, isType }) => `${path} imports ${isType ? 'types of ' : ''}${target}`);
    });
    expect(found).toEqual([]);
  });

  test('outside the features only the registries import a feature', () => {
    const found = product
      .filter(({ path }) => !path.startsWith('src/features/'))
      .filter(({ imports }) => imports.some(({ target }) => /^src\/features\/.*\//.test(target)));
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test('no feature imports one that imports it, also not through a third', () => {
    const featureOf = (path: string) => /^src\/features\/([^/]+)\//.exec(path)?.[1];
    const imported = (feature: string) =>
      product
        .filter(({ path }) => featureOf(path) === feature)
        .flatMap(({ imports }) => imports.flatMap(({ target }) => featureOf(target) ?? []))
        .filter((other) => other !== feature);
    const features = new Set(product.flatMap(({ path }) => featureOf(path) ?? []));
    const direct = new Map([...features].map((feature) => [feature, imported(feature)]));
    const inCircles = [...features].filter((feature) => {
      const reached = new Set(direct.get(feature));
      for (const other of reached) for (const next of direct.get(other)) reached.add(next);
      return reached.has(feature);
    });
    expect(inCircles).toEqual([]);
  });

  test('programs are run to their end by one module, and only what lives longer is started elsewhere', () => {
    const found = product.filter(({ imports }) =>
      imports.some(({ target, isType }) => target === 'node:child_process' && !isType),
    );
    expect(found.map(({ path }) => path).toSorted()).toEqual(startsProcesses);
  });

  test('files are replaced by one module', () => {
    const found = product.filter(({ code }) => /(?<![.#\w])rename(?:Sync)?\(/.test(code));
    expect(found.map(({ path }) => path).toSorted()).toEqual(renaming.toSorted());
  });

  test('the table of mounts is read by one module', () => {
    const found = product.filter(({ statements }) => /\/mountinfo['`]/.test(statements));
    expect(found.map(({ path }) => path)).toEqual(['src/runtime/mount-table.ts']);
  });

  test('work takes turns in a WorkQueue, not in a chain of promises', () => {
    const found = product.filter(({ code }) => /([#\w.]+) = \1\s*\.then\(/.test(code));
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test('heart and agent touch the paths of users only through UserPaths', () => {
    const added = Object.entries(fileCalls(product)).filter(
      ([path, count]) => count > (ownFileCalls[path] ?? 0),
    );
    expect(added, 'see test/tidy/file-calls.ts').toEqual([]);
    const inDirectory = (line: string): string | undefined =>
      /\bcwd\b(?!: '\/'|\()/.test(line) ? 'use inDirectory' : undefined;
    expect(complaints(startsProcesses, inDirectory)).toEqual([]);
  });

  test('screens read the instances only through the view (api/view/cluster-view.ts)', () => {
    const screens = /^src\/(api\/(?!view\/)|screen\/|cli\/|features\/[^/]+\/problems)/;
    const raw = /\b(facts|own\??)\.instances\b|\binstances\b[^;={]*\} = (\w+\.)?(facts|own)\b/;
    const found = product.filter(({ path, text }) => screens.test(path) && raw.test(text));
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test('the product imports nothing of its tests', () => {
    const found = product.filter(({ imports }) =>
      imports.some(({ target }) => /^(?:test|build)\//.test(target)),
    );
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test('pure floors name nothing of the outside world', () => {
    const pure = product.filter(({ path }) => floorOf(path)?.isPure);
    const found = pure.flatMap(({ path, code }) =>
      code
        .split('\n')
        .flatMap((line, index) =>
          bannedNames
            .filter(({ pattern }) => pattern.test(line))
            .map(({ instead }) => `${path}:${index + 1}: take ${instead}: ${line.trim()}`),
        ),
    );
    expect(pure.length).toBeGreaterThan(50);
    expect(found).toEqual([]);
  });
});

describe('registries', () => {
  const byPath = new Map(product.map((file) => [file.path, file]));
  const registries = product.filter(({ path }) => /^src\/features\/[^/]+$/.test(path));

  /** The modules and packages that are loaded together with a file. It is among them only if it is in a circle. */
  function loadedWith(path: string): readonly string[] {
    const direct = (from: string): readonly string[] =>
      (byPath.get(from)?.imports ?? [])
        .filter(({ isType, isDynamic }) => !isType && !isDynamic)
        .map(({ target }) => target);
    const loaded = new Set(direct(path));
    for (const module of loaded) for (const next of direct(module)) loaded.add(next);
    return [...loaded];
  }

  test('a registry has one line for each feature, and no code', () => {
    const entry = /^export \{ [\w ]+ \} from '\.\/[\w-]+\/[\w-]+\.ts';$/;
    const found = registries.flatMap(({ path, text }) =>
      text
        .split('\n')
        .filter((line) => line !== '' && !/^\/[/*]|^ \*/.test(line) && !entry.test(line))
        .map((line) => `${path}: ${line}`),
    );
    expect(registries.length).toBeGreaterThan(3);
    expect(found).toEqual([]);
  });

  test('no feature loads the registry that it is in: the result would depend on the order of imports', () => {
    const found = registries.map(({ path }) => path).filter((it) => loadedWith(it).includes(it));
    expect(found).toEqual([]);
  });

  test('at most 20 branches depend on the kind of an agent: ask its declaration instead (model/kinds/kind.ts)', () => {
    const found = product
      .filter(({ path }) => path !== 'src/model/kinds/kinds.ts')
      .flatMap(({ path, statements }) =>
        Array.from({ length: kindBranches(statements) }, () => path),
      );
    expect(found.length, found.join('\n')).toBeLessThanOrEqual(20);
  });

  test.each([
    ["if (agent.kind === 'ocf' || other.agent?.kind !== 'address') run();", 2],
    ["switch (agent.kind) {\n  case 'ocf':\n  case 'lsb':\n  case 'check':\n}", 3],
    ["['systemd', 'lsb'].includes(operation.agent.kind)", 2],
    ['const { kind } = operation.agent;', 1],
    ['list.filter(({ agent: { kind } }) => isMeant(kind))', 1],
    ["spec.kind === 'container' || agentName(spec) === 'address'", 2],
    ["kindOf(agent).isInstant && need.kind === 'address'", 0],
  ])('the branches in %j are counted', (source, count) => {
    expect(kindBranches(source)).toBe(count);
  });

  test('the agent begins without the runners of features, and without their work for single agents', () => {
    const loaded = loadedWith('src/daemon/main.ts');
    expect(loaded).toContain('src/features/runners.ts');
    const owners = loaded.flatMap(
      (it) => /^(src\/features\/[\w-]+)\/(?:runner|hooks)\.ts$/.exec(it)?.[1] ?? [],
    );
    const early = owners.flatMap((owner) =>
      [...loadedWith(`${owner}/runner.ts`), ...loadedWith(`${owner}/hooks.ts`)].filter((it) =>
        it.startsWith(`${owner}/host/`),
      ),
    );
    expect(early).toEqual([]);
  });

  test('the agent begins without the reader of the configuration and without commands', () => {
    const loaded = loadedWith('src/daemon/main.ts');
    expect(loaded).toContain('src/features/problems.ts');
    expect(loaded.filter((it) => /^(?:zod|yaml|execa)$|\/cli(?:\/|\.ts$)/.test(it))).toEqual([]);
  });

  test('the plain status begins without the code of the replicated state', () => {
    const loaded = loadedWith('src/cli/plain-status.ts');
    expect(loaded).toContain('src/features/problems.ts');
    expect(loaded.filter((it) => /^src\/features\/[\w-]+\/state\b/.test(it))).toEqual([]);
  });

  test('the command begins without the reader of the configuration and without any command', () => {
    const loaded = loadedWith('src/cli/dispatch.ts');
    expect(loaded).toContain('src/features/commands.ts');
    const late = /^(?:zod|yaml|ink)$|^src\/cli\/commands\/|^src\/features\/[\w-]+\/cli\//;
    expect(loaded.filter((it) => late.test(it))).toEqual([]);
  });
});

describe('dead files', () => {
  const byPath = new Map(sources.map((file) => [file.path, file]));

  /** Files that are run by their names: those in the scripts of package.json, and those in strings of others. */
  function namedBy({ path, statements, code }: SourceFile): readonly string[] {
    const names = [...statements.matchAll(/['"`/]([\w./-]+\.tsx?)['"`]/g)]
      .filter(({ index }) => !/\w/.test(code.slice(index + 1, index + 4)))
      .map(([, name = '']) => name);
    return names.flatMap((name) => [name, join(dirname(path), name)]);
  }

  function reachable(entries: readonly string[]): ReadonlySet<string> {
    const seen = new Set<string>();
    const queue = [...entries];
    for (let path = queue.pop(); path !== undefined; path = queue.pop()) {
      const file = byPath.get(path);
      if (file === undefined || seen.has(path)) continue;
      seen.add(path);
      queue.push(...file.imports.map(({ target }) => target), ...namedBy(file));
    }
    return seen;
  }

  test('every file of the product is reached from a program, not from tests alone', () => {
    const alive = reachable(scripts().filter((path) => !path.startsWith('test/')));
    expect(product.map(({ path }) => path).filter((path) => !alive.has(path))).toEqual([]);
  });

  test('every other file is reached from a program or a test', () => {
    const tests = sources.map(({ path }) => path).filter((path) => path.endsWith('.test.ts'));
    // These are copied into the sources by test/example/new-feature.test.ts.
    const example = files.filter((path) => /^test\/example\/(?:src|test)\//.test(path));
    const alive = reachable([...scripts(), ...tests, ...example, 'vitest.config.ts']);
    expect(sources.map(({ path }) => path).filter((path) => !alive.has(path))).toEqual([]);
  });
});

describe('words', () => {
  test('one word per thing: no synonym of the dictionary is used', () => {
    const found = complaints(texts, (line, path) => {
      if (quotes.some(({ file, text }) => file.test(path) && text.test(line))) return undefined;
      const words = splitIdentifiers(line);
      return forbiddenWords.find(({ pattern }) => pattern.test(words))?.instead;
    });
    expect(found).toEqual([]);
  });

  describe('plain words', () => {
    /** Words of the first release, which the log and the state keep. They stand in one file only. */
    const storedIn = 'src/model/stored-texts.ts';
    const withoutStored = (prose: string): string =>
      Object.values(storedTexts).reduce((rest, text) => rest.replace(text, ''), prose);
    const byPath = new Map(sources.map((file) => [file.path, file]));
    const found = new Map(
      texts
        .filter((path) => /^(?:(?:src|bin|docs|examples|packaging)\/|README)/.test(path))
        .map((path) => {
          const source = byPath.get(path);
          const prose = source === undefined ? read(path) : proseOf(source);
          return [path, bannedLines(path === storedIn ? withoutStored(prose) : prose)] as const;
        }),
    );

    test('messages, comments and documents have no banned word', () => {
      const lines = [...found].flatMap(([path, banned]) => banned.map((line) => `${path}:${line}`));
      expect(lines).toEqual([]);
    });

    test('names in the product have no banned word', () => {
      const lines = product.flatMap(({ path, statements }) =>
        bannedIdentifiers(statements, splitIdentifiers).map((line) => `${path}:${line}`),
      );
      expect(lines).toEqual([]);
    });

    test('fields, codes and parts of names are not prose', () => {
      const code = "const told = item.told; // Sent at once.\nf('told', 'mended')";
      const cut = new SourceCutter(code).cut();
      expect(bannedLines(proseOf({ text: code, ...cut }))).toEqual([
        '1: write immediately, or at the same time: // Sent at once.',
      ]);
    });
  });

  test('nothing is left to do in words, and no rule is switched off', () => {
    const marks = ['TO' + 'DO', 'FIX' + 'ME', 'XX' + 'X', 'HA' + 'CK'].join('|');
    const loose = ['as an' + 'y', '@ts-ig' + 'nore', '@ts-noch' + 'eck', 'biome-ig' + 'nore'];
    const pattern = new RegExp(`\\b(?:${marks})\\b|(?:${loose.join('|')})\\b`);
    expect(complaints(texts, (line) => pattern.exec(line)?.[0])).toEqual([]);
  });

  test('no type is loosened to any', () => {
    const found = sources.flatMap(({ path, code }) =>
      code
        .split('\n')
        .filter((line) => /(?::|<|\bas) any\b/.test(line))
        .map((line) => path + line),
    );
    expect(found).toEqual([]);
  });

  test('the tests of a feature are in a folder of its name', () => {
    const featuresIn = (top: string) =>
      new Set(
        sources.flatMap(
          ({ path }) => path.split(`${top}/features/`)[1]?.match(/^[^/]+(?=\/)/) ?? [],
        ),
      );
    expect([...featuresIn('test').difference(featuresIn('src'))]).toEqual([]);
    const folders = new Set(sources.map(({ path }) => /^test\/([^/]+)\//.exec(path)?.[1]));
    expect([...featuresIn('src')].filter((name) => folders.has(name))).toEqual([]);
  });

  test('no test is skipped, focused or expected to fail', () => {
    const tests = sources.filter(({ path }) => path.startsWith('test/'));
    const pattern = /\b(?:it|test|describe)\.(?:skip|only|todo|fails|skipIf|runIf)\b|\bxit\(/;
    expect(tests.filter(({ code }) => pattern.test(code)).map(({ path }) => path)).toEqual([]);
  });

  test('no path of one machine and no address of a registry stands anywhere', () => {
    const places = ['work', 'farm', 'root'].map((name) => `(?<![\\w.])/${name}/`);
    const registries = ['registry\\.npm' + 'js', 'verdac' + 'cio', 'artifac' + 'tory'];
    const pattern = new RegExp([...places, ...registries].join('|'));
    expect(complaints(texts, (line) => pattern.exec(line)?.[0])).toEqual([]);
    expect(read('package-lock.json')).not.toMatch(/"resolved": *"http/);
  });
});

describe('tricks that only save lines', () => {
  test('each value has its own declaration', () => {
    const found = sources.flatMap(({ path, code }) =>
      pairedDeclarations(code).map((line) => `${path}:${line}`),
    );
    expect(found).toEqual([]);
  });

  test('no object is spread into another only to steer the formatter', () => {
    expect(sources.filter(({ code }) => code.includes('...{')).map(({ path }) => path)).toEqual([]);
  });

  test.each([
    ['const [a, b] = [f(...x), [1]];', [1]],
    ['f();\nlet [a = 1, b] = [\n1, 2] as const;', [2]],
    ['const [a] = [...set];', []],
    ['for (const [a] of b) { const c: d[] = []; }', []],
    ['const [a, b] = [x, y].map(f);', []],
  ])('the pairs in %j are found', (code, lines) => {
    expect(pairedDeclarations(code)).toEqual(lines);
  });
});

describe('documents', () => {
  const documents = files.filter((path) => path.endsWith('.md'));

  /** The anchors of the headings of a page, as GitHub makes them. */
  function anchorsOf(page: string): readonly string[] {
    const prose = page.replaceAll(/^```.*?^```$/gms, '');
    return [...prose.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
      heading
        .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1')
        .toLowerCase()
        .replaceAll(/[^\w\- ]/g, '')
        .replaceAll(' ', '-'),
    );
  }

  test('links between documents lead to files and headings that exist', () => {
    const links = documents.flatMap((path) =>
      [...read(path).matchAll(/\]\(([^)#\s:]*)(?:#([^)]*))?\)/g)].map(([, file = '', anchor]) => ({
        path,
        target: file === '' ? path : join(dirname(path), file),
        anchor,
      })),
    );
    const dead = links.filter(
      ({ target, anchor }) =>
        !existsSync(join(root, target)) ||
        (anchor !== undefined && !anchorsOf(read(target)).includes(anchor)),
    );
    expect(links.length).toBeGreaterThan(200);
    expect(dead).toEqual([]);
  });

  test('commands of npm that documents name exist', () => {
    const { scripts: commands } = JSON.parse(read('package.json')) as { readonly scripts: object };
    const found = documents.flatMap((path) =>
      [...read(path).matchAll(/\bnpm run ([a-z:-]+)/g)]
        .map(([, name = '']) => name)
        .filter((name) => !(name in commands))
        .map((name) => `${path}: npm run ${name}`),
    );
    expect(found).toEqual([]);
  });

  test('commands of package.json run files that exist', () => {
    expect(scripts().filter((path) => !existsSync(join(root, path)))).toEqual([]);
  });

  test('the architecture page names every folder of the product', () => {
    const page = read('docs/dev/architecture.md');
    expect(floors.map(({ folder }) => folder).filter((name) => !page.includes(name))).toEqual([]);
  });

  test('the version of the product is the version of the package', () => {
    expect(VERSION).toBe((JSON.parse(read('package.json')) as { version: string }).version);
  });
});

describe('sizes', () => {
  test('no folder of the model or the command has more than 40 files', () => {
    const shared = files.filter((path) => /^src\/(?:model|cli)\//.test(path));
    const crowded = [...Map.groupBy(shared, dirname)].filter(([, paths]) => paths.length > 40);
    expect(crowded.map(([folder]) => folder)).toEqual([]);
  });

  test('the largest files and functions are reported', () => {
    const largest = [...fileSizes(product).slice(0, 8), ...functionSizes(product).slice(0, 8)];
    console.log(largest.map(({ name, lines }) => `${lines}\t${name}`).join('\n'));
    expect(largest).toHaveLength(16);
  });
});

describe('the cutter of sources', () => {
  function codeOf(source: string): string {
    return new SourceCutter(source).cut().code.replaceAll(/ +/g, ' ').trim();
  }

  test('blanks comments and texts, and keeps code in templates', () => {
    expect(codeOf('a(); // Date\nb(); /* Date */')).toBe('a(); \nb();');
    expect(codeOf("call('Date', \"it's\")")).toBe('call(\' \', " ")');
    const hole = (inner: string): string => ['`Date $', `{${inner}}`, ' Date`'].join('');
    expect(codeOf(`f(${hole(`g({ a: ${hole('h')} })`)})`)).toContain('g({ a: `');
    expect(codeOf(`f(${hole('h')})`)).not.toContain('Date');
  });

  test('tells a regular expression from a division', () => {
    expect(codeOf("x = a / b; y = /[/']+/.test('Date')")).toBe("x = a / b; y = / /.test(' ')");
  });
});
