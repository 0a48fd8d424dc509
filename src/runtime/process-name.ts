import { writeFileSync } from 'node:fs';

/**
 * Names this process `holdfast-PART` in ps, top and ss, which show the first 15 characters. `process.title` would also overwrite
 * the command line, by which scripts find the process.
 */
export function nameProcess(part: string): void {
  try {
    writeFileSync('/proc/self/comm', `holdfast-${part}`);
  } catch {
    // With a read-only /proc the process keeps the name that Node.js has given it.
  }
}
