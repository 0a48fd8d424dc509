/** Something that a server lacks before it can be a node. */
export interface Fault {
  readonly host: string;
  /** A fault prevents the start; a warning is only shown. */
  readonly severity: 'fault' | 'warning';
  readonly topic: FaultTopic;
  /** Goes on after the name of the host: `has no address in 10.0.1.0/24`. */
  readonly text: string;
  readonly fix: string;
}

export type FaultTopic =
  | 'ssh'
  | 'host-key'
  | 'privileges'
  | 'distribution'
  | 'architecture'
  | 'systemd'
  | 'time'
  | 'name'
  | 'address'
  | 'path'
  | 'mtu'
  | 'port'
  | 'watchdog'
  | 'protection'
  | 'disk'
  | 'leftover'
  | 'package'
  | 'agent'
  | 'application';

/** One line: host, fault, fix. */
export function faultText({ host, severity, text, fix }: Fault): string {
  const word = severity === 'warning' ? 'warning: ' : '';
  return `${host}: ${word}${text}; fix: ${fix}`;
}
