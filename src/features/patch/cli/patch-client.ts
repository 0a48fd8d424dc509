import { setTimeout as pause } from 'node:timers/promises';
import { ignorePassing } from '../../../cli/waiting/wait-until-settled.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { Patch } from '../model.ts';

export const PATCH_POLL_MS = 250;

export async function newestPatch(client: ControlClient): Promise<Patch | undefined> {
  const { value } = await client.readSection('patch', 'show');
  return (value as { readonly newest?: Patch }).newest;
}

/** Repeats a request while the agent restarts or the cluster has no leader: both are part of a patch. */
export async function patiently<T>(request: () => Promise<T>, timeoutMs: number): Promise<T> {
  const endsAt = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      ignorePassing(error);
      if (performance.now() > endsAt) throw error;
    }
    await pause(PATCH_POLL_MS);
  }
}
