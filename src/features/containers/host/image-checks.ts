import { join } from 'node:path';
import type { ReadyCheck } from '../../../model/health/ready-check.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import type { ContainerRecord } from './container-files.ts';
import { containerName, podman } from './podman.ts';

/** No later check can pass after this answer. */
export const noImageCheckText =
  'its image has no HEALTHCHECK, which `podman build` keeps only with `--format docker`; build it so, or give `health` a command';

/** podman ignores the `HEALTHCHECK` of an image in OCI format, as Docker builds them. It is then read from podman's storage. */
export class ImageChecks {
  readonly #found = new Map<InstanceId, { readonly id: string; readonly check: ReadyCheck }>();

  /** Why the container is not healthy, by `check` or by its replacement; undefined: it is healthy. */
  async problem(
    instance: InstanceId,
    record: ContainerRecord,
    check: ReadyCheck,
    ask: (check: ReadyCheck) => Promise<string | undefined>,
  ): Promise<string | undefined> {
    const known = this.#found.get(instance);
    if (known?.id === record.id) return await ask(known.check);
    const problem = await ask(check);
    if (!problem?.endsWith(`${record.id} has no defined healthcheck`)) return problem;
    const config = await imageConfig(record);
    if (config === undefined) return problem;
    const command = commandIn(config);
    if (command.length === 0) return noImageCheckText;
    const argv = ['podman', 'exec', containerName(instance), ...command];
    this.#found.set(instance, { id: record.id, check: { kind: 'command', argv } });
    return await ask({ kind: 'command', argv });
  }
}

/** The configuration of the image as it was downloaded. containers/storage names the file after its digest, in Base64. */
async function imageConfig({ id, bundle }: ContainerRecord): Promise<string | undefined> {
  const image = (await podman(['container', 'inspect', '--format={{.Image}}', id])).stdout.trim();
  const images = bundle.replace(/-containers\/[^/]+\/userdata$/, '-images');
  return readText(join(images, image, `=${Buffer.from(`sha256:${image}`).toString('base64')}`));
}

function commandIn(config: string): readonly string[] {
  const test: unknown = JSON.parse(config).config?.Healthcheck?.Test;
  const [kind, ...words] = Array.isArray(test) ? test.map(String) : [];
  if (kind === 'CMD-SHELL') return ['/bin/sh', '-c', words.join(' ')];
  return kind === 'CMD' ? words : [];
}
