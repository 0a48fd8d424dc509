import { statSync } from 'node:fs';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { ocf, result } from '../../../runtime/resources/result.ts';
import { optionValues, unmounted, withNamedVolumes } from '../model/mounts.ts';
import type { ContainerRecord } from './container-files.ts';
import { podman, podmanError } from './podman.ts';
import type { RunSpec } from './run-arguments.ts';
import { hasUnnamedVolumes } from './running-volumes.ts';

/** The list of images in the usual storage of podman, which it replaces with each change. */
const storage = '/var/lib/containers/storage';
const imageLists: readonly string[] = ['overlay', 'vfs'].map(
  (driver) => `${storage}/${driver}-images/images.json`,
);

interface Limits {
  /** As `performance.now` counts. */
  readonly until: number;
  readonly signal: AbortSignal;
}

/** The result of a start that has failed before its container ran. */
export function untouched(failed: OperationResult): OperationResult {
  return { ...failed, data: { isUntouched: true } };
}

/** The name after which the anonymous volumes of a container are named. Equal copies of a clone have that of their resource. */
export function volumeOwner({ nameForAgent, instance }: Operation): string {
  return nameForAgent ?? instance;
}

/** Gives names to anonymous volumes and to those that an image declares, so that they outlive the container (ADR 119). */
export class Volumes {
  /** The volumes of images, so that a restart needs no further run of podman. */
  readonly #known = new Map<
    string,
    { readonly stamp: string; readonly paths: readonly string[] }
  >();
  #isUsualStorage = false;

  /**
   * Downloads the image as `pull` says, and returns the container to run. If the image has volumes of which the log does not
   * know, the start is declined without a failure, and the cluster orders it again.
   */
  async prepare(
    operation: Operation,
    spec: RunSpec,
    limits: Limits,
  ): Promise<RunSpec | OperationResult> {
    const declared = await this.imagePaths(spec, limits);
    if ('status' in declared) return untouched(declared);
    const inherited = await inheritedPaths(spec, limits);
    if ('status' in inherited) return untouched(inherited);
    // With another value podman makes no volumes for the image.
    const [manner = 'bind'] = optionValues(spec, 'image-volume').slice(-1);
    const paths = ['bind', 'anonymous'].includes(manner)
      ? unmounted(spec, declared).filter((path) => !inherited.includes(path))
      : [];
    const { knownPaths = paths } = operation;
    if (paths.some((path) => !knownPaths.includes(path))) {
      const reason = `its image keeps data in ${paths.join(', ')}`;
      return { ...result('refused', ocf.ok, reason), data: { paths, isUntouched: true } };
    }
    return { ...spec, ...withNamedVolumes(volumeOwner(operation), spec, paths), pull: 'never' };
  }

  /** Only a container shows where podman has its storage, and that an image in an additional store has changed. */
  started(record: ContainerRecord): void {
    const { bundle } = record;
    if (hasUnnamedVolumes(record)) this.#known.clear();
    this.#isUsualStorage = /^(.*)\/(?:overlay|vfs)-containers\//.exec(bundle)?.[1] === storage;
  }

  /** The paths of the volumes that the image declares, after its download if `pull` asks for one. */
  async imagePaths(spec: RunSpec, limits: Limits): Promise<readonly string[] | OperationResult> {
    const { image, pull } = spec;
    const present =
      pull === 'missing' || pull === 'never' ? await this.#look(image, limits) : undefined;
    if (present !== undefined && (!('status' in present) || pull === 'never')) return present;
    const pulled = await ask(['pull', '--quiet', ...pullOptions(spec), '--', image], limits);
    if (typeof pulled !== 'string' && pull !== 'newer') return pulled;
    const found = await this.#look(image, limits);
    return 'status' in found && typeof pulled !== 'string' ? pulled : found;
  }

  async #look(image: string, limits: Limits): Promise<readonly string[] | OperationResult> {
    const stamp = imagesStamp();
    const known = this.#known.get(image);
    if (this.#isUsualStorage && known?.stamp === stamp) return known.paths;
    const format = '--format={{json .Config.Volumes}}';
    const text = await ask(['image', 'inspect', format, '--', image], limits);
    if (typeof text !== 'string') return text;
    const paths = Object.keys(JSON.parse(text) ?? {}).map((path) => path.replace(/^\/*/, '/'));
    this.#known.set(image, { stamp, paths });
    return paths;
  }
}

function imagesStamp(): string {
  const files = imageLists.map((path) => statSync(path, { throwIfNoEntry: false }));
  return files.map((file) => `${file?.ino} ${file?.mtimeMs} ${file?.size}`).join();
}

/** The options of `podman run` that are about the download. */
function pullOptions(spec: RunSpec): readonly string[] {
  return [
    'authfile',
    'cert-dir',
    'creds',
    'decryption-key',
    'tls-verify',
    'platform',
    'arch',
    'os',
    'variant',
  ].flatMap((name) => optionValues(spec, name).map((value) => `--${name}=${value}`));
}

/** The paths at which `--volumes-from` mounts the volumes of other containers. */
async function inheritedPaths(
  spec: RunSpec,
  limits: Limits,
): Promise<readonly string[] | OperationResult> {
  const names = optionValues(spec, 'volumes-from').map((text) => text.replace(/:.*/, ''));
  if (names.length === 0) return [];
  const format = '--format={{range .Mounts}}{{println .Destination}}{{end}}';
  const text = await ask(['container', 'inspect', format, '--', ...names], limits);
  return typeof text === 'string' ? text.split('\n') : text;
}

/** The output of podman, or the failure of the start. */
async function ask(
  words: readonly string[],
  { until, signal }: Limits,
): Promise<string | OperationResult> {
  const { exitCode, stdout, stderr } = await podman(
    words,
    Math.max(1, until - performance.now()),
    signal,
  );
  if (exitCode === 0) return stdout;
  if (signal.aborted) return result('cancelled', ocf.error, 'cancelled');
  if (performance.now() >= until) {
    return result('timed-out', ocf.error, `podman ${words[0]} has not ended in time`);
  }
  return { ...result('done', ocf.error, podmanError(stderr) ?? 'podman has failed'), stderr };
}
