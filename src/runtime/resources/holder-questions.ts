import { type ChildProcess, spawn } from 'node:child_process';
import { addressIdentity } from '../../model/network/address-identity.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { programPath } from '../run-program.ts';
import { arpFunctions } from './arping.ts';

/** The questions take a second, and more on a busy host. */
const answerMs = 30_000;

/**
 * Questions that claim nothing, for one second, and that this host does not answer itself: by arping(8), for IPv6 by
 * ndisc6. That one also hears what this host announces meanwhile, so its own hardware address is left out.
 *
 * Reads lines `ADDRESS DEVICE …`. Prints `ADDRESS DEVICE HARDWARE-ADDRESS` for each answer, and `done` after the last one. Ends
 * after an hour, because the other program called arping may have been installed.
 */
const script = `set -f
${arpFunctions}
ask() {
  case $1 in
    *:*) ndisc6 -q -m -r 2 -w 500 "$1" "$2" | grep -ivxf "/sys/class/net/$2/address" ;;
    *) ask_arp "$2" "$1" ;;
  esac | while read -r mac; do echo "$1 $2 $mac"; done
}
left=360
while [ $left -gt 0 ] && read -r line; do
  left=$((left - 1))
  set -- $line
  while [ $# -gt 0 ]; do ask "$1" "$2" & shift 2; done
  wait
  echo 'done'
done`;
const answerPattern = /^(\S+) (\S+) ([0-9A-Fa-f:]+)$/;

interface Asked {
  readonly holders: Map<string, string>;
  readonly done: (holders: ReadonlyMap<string, string> | undefined) => void;
}

/**
 * Asks the network which other hosts have addresses that this one has, too. One long-lived shell does it: to start a
 * process, the kernel copies the tables of the memory of this one, which costs as much as minutes of idling.
 */
export class HolderQuestions {
  readonly #prefixCommand: readonly string[];
  #shell: ChildProcess | undefined;
  #asked: Asked | undefined;

  /** @param prefixCommand put before the shell, for tests in a network namespace */
  constructor(prefixCommand: readonly string[] = []) {
    this.#prefixCommand = prefixCommand;
  }

  /**
   * Hardware addresses of the other holders, by `addressIdentity`; undefined: nothing is known, such as without memory for a
   * process. One question at a time.
   */
  ask(held: readonly HeldAddress[]): Promise<ReadonlyMap<string, string> | undefined> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.close(), answerMs).unref();
      const done = (holders: ReadonlyMap<string, string> | undefined): void => {
        clearTimeout(timer);
        this.#asked = undefined;
        resolve(holders);
      };
      this.#asked = { holders: new Map(), done };
      this.#shell ??= this.#start();
      const places = held.map(({ address, device }) => `${address} ${device}`);
      if (this.#shell === undefined) done(undefined);
      else this.#shell.stdin?.write(`${places.join(' ')}\n`);
    });
  }

  /** Ends the shell and what it has started; the next question begins another one. */
  close(): void {
    const { pid } = this.#shell ?? {};
    if (pid === undefined) return;
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // It has just ended.
    }
  }

  #start(): ChildProcess | undefined {
    const [file = 'sh', ...argv] = [...this.#prefixCommand, 'sh', '-c', script];
    let shell: ChildProcess;
    try {
      const env = { PATH: programPath, LANG: 'C.UTF-8' };
      shell = spawn(file, argv, { stdio: ['pipe', 'pipe', 'ignore'], detached: true, env });
    } catch {
      return undefined; // No memory for it now (ENOMEM).
    }
    shell.unref();
    let partial = '';
    shell.stdout?.setEncoding('latin1').on('data', (text: string) => {
      const lines = (partial + text).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) this.#read(line);
    });
    shell.stdin?.on('error', () => {}); // It has ended: 'close' follows.
    const ended = (): void => {
      if (this.#shell !== shell) return;
      this.#shell = undefined;
      this.#asked?.done(undefined);
    };
    shell.once('error', ended);
    shell.once('close', ended);
    return shell;
  }

  #read(line: string): void {
    if (line === 'done') return this.#asked?.done(this.#asked.holders);
    const [, address, device, mac] = answerPattern.exec(line) ?? [];
    if (address !== undefined && mac !== undefined) {
      this.#asked?.holders.set(addressIdentity({ address, device }), mac.toLowerCase());
    }
  }
}
