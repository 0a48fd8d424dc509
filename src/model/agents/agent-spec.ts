import { kindNamed, kindOf } from '../kinds/kinds.ts';

/** The agents of each kind of resource. A feature adds its kind with `declare module`. */
export interface AgentSpecs {
  readonly ocf: { readonly kind: 'ocf'; readonly provider: string; readonly type: string };
  readonly systemd: { readonly kind: 'systemd'; readonly unit: string };
  readonly lsb: { readonly kind: 'lsb'; readonly script: string };
  /** Up where a check succeeds: a monitoring plugin, or with an empty name the command in its parameters. */
  readonly check: { readonly kind: 'check'; readonly program: string };
  /** A plain command line that holdfast runs and supervises. */
  readonly process: { readonly kind: 'process' };
  /** A floating IP address, native. */
  readonly address: { readonly kind: 'address' };
  /** A fence device whose checks have a place, as imported configurations have them. */
  readonly fence: { readonly kind: 'fence'; readonly type: string };
}

/** The program that manages a resource, as `class:…` names it. */
export type AgentSpec = AgentSpecs[keyof AgentSpecs];

/** The text that people write: `ocf:heartbeat:nginx`, `systemd:nginx`, `process`, `address`. */
export function agentName(agent: AgentSpec): string {
  const { name, naming } = kindOf(agent);
  return naming === undefined ? name : [name, ...naming.parts(agent)].join(':');
}

/** Reads the name of an agent; undefined: it is invalid. */
export function parseAgent(text: string): AgentSpec | undefined {
  const [name = '', ...parts] = text.split(':');
  const kind = kindNamed(name);
  if (kind?.naming !== undefined) return kind.naming.read(parts);
  // The agent of a kind without `naming` has no other field.
  return kind === undefined || parts.length > 0 ? undefined : ({ kind: kind.name } as AgentSpec);
}
