import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { linkId } from '../../../src/model/ids.ts';
import { faultText } from '../../../src/provision/remote/fault.ts';
import { type Reach, reachFaults } from '../../../src/provision/remote/reach-probe.ts';
import type { RemoteHost } from '../../../src/provision/remote/remote-host.ts';
import { tryReaches } from '../../../src/provision/remote/try-reaches.ts';
import { freePorts } from '../../free-ports.ts';

/** Runs the probe on this machine, after a line of the shell. */
function local(before: string): Pick<RemoteHost, 'converse'> {
  return {
    converse: async (command, onText) => {
      const shell = spawn('sh', ['-c', `${before}; exec ${command}`]);
      let all = '';
      shell.stdin.on('error', () => {});
      shell.stdout.on('data', (text: Buffer) => {
        all += text;
        onText(all);
      });
      const ended = once(shell, 'close').then(() => all);
      return { say: (line) => shell.stdin.write(`${line}\n`), end: () => shell.stdin.end(), ended };
    },
  };
}

/** The faults of the ways between two addresses of the loopback device. `peer`: where alpha looks for bravo. */
async function faults(
  before: string,
  peer: string,
  patienceMs?: number,
): Promise<readonly string[]> {
  const [port = 0] = await freePorts(1);
  const link = linkId('net0');
  const way = { link, port, mtu: 1500, peerMtu: 1500 };
  const reaches: readonly Reach[] = [
    { ...way, from: 'alpha', to: 'bravo', own: '127.0.0.1', peer },
    { ...way, from: 'bravo', to: 'alpha', own: '127.0.0.2', peer: '127.0.0.1' },
  ];
  const hosts = [
    { host: 'alpha', remote: local(':') },
    { host: 'bravo', remote: local(before) },
  ];
  const surveyed = reaches.map(({ from, own }) => ({
    host: from,
    links: [{ link, host: own, port }],
  }));
  return reachFaults(reaches, await tryReaches(hosts, surveyed, reaches, patienceMs)).map(
    faultText,
  );
}

it.concurrent('a host that begins after all rounds would have ended is no dead cable', async () => {
  expect(await faults('sleep 5', '127.0.0.2')).toEqual([]);
});

it.concurrent('a host that never begins is called slow', async () => {
  expect(await faults('cat >/dev/null; exit', '127.0.0.2', 1000)).toEqual([
    expect.stringMatching(/^bravo: warning: is too slow/),
  ]);
});

it.concurrent('a host without Perl is no dead cable', async () => {
  expect(await faults('exit 127', '127.0.0.2')).toEqual([]);
});

it.concurrent('a path that does not answer is a fault', async () => {
  expect(await faults(':', '127.0.0.3')).toEqual([
    expect.stringMatching(/^alpha: does not reach bravo on net0/),
  ]);
});
