import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BuildOptions, build, type Metafile, type Plugin } from 'esbuild';
import { completionTable } from '../src/cli/completion-table.ts';
import { addKoffi, ownArchitecture } from './package/node-files.ts';
import { buildVersion, withVersion } from './version.ts';

const root: string = join(import.meta.dirname, '..');

/**
 * What the package runs, as few files in `dist/`: `cli.js` (the command), `heart.js` (`holdfast agent`), `agent.js`
 * (the heart's child), `coordination.js` (`holdfast-coordination`), `discovery.js` (`holdfast-discovery`), `stand-in.js` (what resource
 * agents call) and the workers of the launcher and for long configurations beside them; `quick.js` shares nothing with them.
 */
const entries: Readonly<Record<string, string>> = {
  cli: 'src/cli/main.ts',
  heart: 'src/heart/main.ts',
  agent: 'src/daemon/main.ts',
  witness: 'src/features/witness/process/main.ts',
  errand: 'src/features/witness/process/errand.ts',
  coordination: 'src/features/coordination/process/main.ts',
  discovery: 'src/features/services/process/main.ts',
  'udp-balancer': 'src/features/farms/balancer/udp/main.ts',
  'files-worker': 'src/features/files/host/files-worker.ts',
  'stale-worker': 'src/features/volumes/host/stale-worker.ts',
  'stand-in': 'src/stand-in/main.ts',
  'config-worker': 'src/daemon/config-worker.ts',
  'launch-worker': 'src/runtime/resources/launch-worker.ts',
};

/** Builds the programs and says what they are made of. */
export async function bundle(outdir: string = join(root, 'dist')): Promise<Metafile> {
  mkdirSync(outdir, { recursive: true });
  // Chunks of former builds; packages may stay.
  for (const name of readdirSync(outdir).filter((it) => /\.(?:js|ts|json|node)$/.test(it))) {
    rmSync(join(outdir, name));
  }
  const common: BuildOptions = {
    absWorkingDir: root,
    outdir,
    bundle: true,
    format: 'esm',
    platform: 'node',
    // A CommonJS twin would come in as a default export.
    mainFields: ['module', 'main'],
    target: 'node24',
    // Beside the entries: programs find each other by their own place.
    chunkNames: '[name]-[hash]',
    minifySyntax: true,
    minifyWhitespace: true,
    // Identifiers stay, for stack traces. `keepNames` would add a call of `defineProperty` to each creation of a closure.
    legalComments: 'none',
    // The screens' library would load its developers' tools there, and they are no dependency; ssh2 and pg would be faster with
    // the others, and do without.
    external: ['react-devtools-core', 'cpu-features', 'pg-native', '*.node'],
    define: { 'process.env.NODE_ENV': '"production"', 'process.env.DEV': '"false"' },
    // CommonJS packages ask for Node's own modules by `require`, and where they lie.
    banner: {
      js: "import{createRequire as __nodeRequire}from'node:module';const require=__nodeRequire(import.meta.url),__dirname=import.meta.dirname;",
    },
    logLevel: 'warning',
    plugins: [versionPlugin(await buildVersion())],
  };
  const { metafile } = await build({
    ...common,
    entryPoints: { ...entries },
    splitting: true,
    metafile: true,
  });
  await build({
    ...common,
    entryPoints: { quick: 'src/cli/quick.ts' },
    // It knows all commands, and is there for a checkout: a bundle has the table ready (see below).
    external: ['./completion-table.ts'],
  });
  // Otherwise Node takes each file for CommonJS first: 12 ms of a short command.
  writeFileSync(join(outdir, 'package.json'), '{"type":"module"}\n');
  writeFileSync(join(outdir, 'completion.json'), JSON.stringify(await completionTable()));
  await addKoffi(outdir, ownArchitecture());
  cpSync(join(root, 'packaging/completion'), join(outdir, 'completion'), { recursive: true });
  return metafile;
}

function versionPlugin(version: string): Plugin {
  return {
    name: 'version',
    setup: (bundler) =>
      bundler.onLoad({ filter: /\/src\/model\/version\.ts$/ }, ({ path }) => ({
        contents: withVersion(readFileSync(path, 'utf8'), version),
        loader: 'ts',
      })),
  };
}

if (import.meta.main) {
  const { outputs } = await bundle();
  for (const [file, { bytes, entryPoint }] of Object.entries(outputs)) {
    if (Object.values(entries).includes(entryPoint ?? ''))
      console.log(`${file}  ${Math.round(bytes / 1024)} kB`);
  }
}
