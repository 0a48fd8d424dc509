import type { Fault } from '../../../provision/remote/fault.ts';

export function fault(host: string, text: string, fix: string): Fault {
  return { host, severity: 'fault', topic: 'leftover', text, fix };
}

export function warning(host: string, text: string, fix: string): Fault {
  return { ...fault(host, text, fix), severity: 'warning' };
}

export function hasFault(faults: readonly Fault[]): boolean {
  return faults.some(({ severity }) => severity === 'fault');
}
