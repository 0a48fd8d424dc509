import type { PrimitiveConfig } from '../../../model/config.ts';
import type { Lack } from '../../../model/readiness/lacks.ts';
import { readContainer } from '../model/container.ts';
import { imageFix } from './host-trouble.ts';
import { Volumes } from './volumes.ts';

/** No client waits for this download, so it may take longer than a start. */
const DOWNLOAD_MS = 600_000;
const REASON_MAX_CHARS = 300;

/** Gets the image of a container as its start would. */
export async function downloadImage(
  { id, parameters, operations }: PrimitiveConfig,
  signal: AbortSignal,
): Promise<Lack | undefined> {
  const { spec } = readContainer(parameters);
  if (spec.pull === 'never') return undefined;
  const until = performance.now() + Math.max(DOWNLOAD_MS, operations.startTimeoutMs);
  const found = await new Volumes().imagePaths(spec, { until, signal });
  if (!('status' in found)) return undefined;
  const text = `the image ${spec.image} cannot be downloaded: ${found.reason.slice(0, REASON_MAX_CHARS)}`;
  return { resources: [id], text, fix: imageFix(spec.image) };
}
