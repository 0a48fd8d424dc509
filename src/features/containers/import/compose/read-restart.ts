import type { Place } from '../../../../import/notes.ts';
import type { Finish } from '../../model/container.ts';
import type { Condition } from './start-order.ts';
import type { Value } from './value.ts';

/**
 * Whether a service may end, from its `restart` and from the conditions with which others wait for it. A failure is always
 * followed by a restart.
 */
export function readFinish(
  service: Value,
  awaited: ReadonlySet<Condition>,
  isServer: boolean,
  place: Place,
): Finish {
  const written = policyOf(service);
  if (awaited.has('service_completed_successfully')) return 'required';
  if (written?.isAlways) return 'never';
  if (!isServer) return 'allowed';
  if (written !== undefined) {
    const text = 'it has ports or a health check, so the cluster restarts it after every end';
    place.from(written.value).adapted(`${written.value.key}: ${written.value.text()}: ${text}`);
  }
  return 'never';
}

/** `deploy.restart_policy` is stronger than `restart`. Undefined: neither is written, which means `no`. */
function policyOf(service: Value): { value: Value; isAlways: boolean } | undefined {
  const restart = service.take('restart');
  const value = service.take('deploy')?.take('restart_policy')?.take('condition') ?? restart;
  if (value === undefined || value.text() === '') return undefined;
  if (/^(?:always|unless-stopped|any)$/.test(value.text())) return { value, isAlways: true };
  if (/^(?:no|none|false|on-failure(?::\d+)?)$/.test(value.text()))
    return { value, isAlways: false };
  throw value.mistake(`has '${value.text()}'`, 'use no, always, on-failure or unless-stopped');
}
