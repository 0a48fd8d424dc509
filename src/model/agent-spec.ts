import { unreachable } from '../base/assert.ts';

/** The program that manages a resource, as `class:…` names it. */
export type AgentSpec =
  | { readonly kind: 'ocf'; readonly provider: string; readonly type: string }
  | { readonly kind: 'systemd'; readonly unit: string }
  | { readonly kind: 'lsb'; readonly script: string }
  /** Up where a check succeeds: a monitoring plugin, or with an empty name the command in its parameters. */
  | { readonly kind: 'check'; readonly program: string }
  /** A plain command line that holdfast runs and supervises. */
  | { readonly kind: 'process' }
  /** An image that holdfast runs with podman. */
  | { readonly kind: 'container' }
  /** A floating IP address, native. */
  | { readonly kind: 'address' }
  /** A fence device whose checks have a place, as imported configurations have them. */
  | { readonly kind: 'fence'; readonly type: string };

/** The text that people write: `ocf:heartbeat:nginx`, `systemd:nginx`, `process`, `address`. */
export function agentName(agent: AgentSpec): string {
  switch (agent.kind) {
    case 'ocf':
      return `ocf:${agent.provider}:${agent.type}`;
    case 'systemd':
      return `systemd:${agent.unit}`;
    case 'lsb':
      return `lsb:${agent.script}`;
    case 'fence':
      return `fence:${agent.type}`;
    case 'check':
      return agent.program === '' ? 'check' : `check:${agent.program}`;
    case 'process':
    case 'container':
    case 'address':
      return agent.kind;
    default:
      return unreachable(agent);
  }
}

/** Reads the name of an agent; undefined: it is invalid. */
export function parseAgent(text: string): AgentSpec | undefined {
  const [kind, ...rest] = text.split(':');
  const [first, second] = rest;
  // Fence agents of cluster-glue have a family before their name: `external/ipmi`.
  if (kind === 'fence' && rest.length === 1 && first !== undefined) {
    return /^[\w.-]+(?:\/[\w.-]+)?$/.test(first) ? { kind, type: first } : undefined;
  }
  // An init script may be in any directory if its absolute path is given.
  if (kind === 'lsb' && first?.startsWith('/') === true && rest.length === 1) {
    const isPlain = /^(?:\/[\w-][\w.-]*)+$/.test(first);
    return isPlain ? { kind, script: first } : undefined;
  }
  if (rest.some((part) => part === '' || part.includes('/'))) return undefined;
  if (kind === 'ocf' && rest.length === 2 && first && second) {
    return { kind, provider: first, type: second };
  }
  if (kind === 'systemd' && rest.length === 1 && first) return { kind, unit: first };
  if (kind === 'lsb' && rest.length === 1 && first) return { kind, script: first };
  if (kind === 'check' && rest.length === 0) return { kind, program: '' };
  if (kind === 'check' && rest.length === 1 && first) return { kind, program: first };
  const isNative = kind === 'process' || kind === 'container' || kind === 'address';
  if (isNative && rest.length === 0) return { kind };
  return undefined;
}
