import type { Host } from '../lab/host.ts';

/** Runs lines of sh(1) on a host, each of which must succeed. Returns their output. */
export function script(host: Host, lines: string): Promise<string> {
  return host.execOrThrow(['sh', '-ec', lines], { timeoutMs: 900_000 });
}
