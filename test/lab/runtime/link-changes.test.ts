import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { FloatingHost } from './floating-host.ts';
import { TwoNetworks } from './network.ts';
import { temporaryDirectory } from './support.ts';

const patience = { timeout: 20_000 };
const older = '10.99.0.50';
const newer = 'fd99::50';

describe('floating IPs while others change their link', () => {
  let networks: TwoNetworks;
  let host: FloatingHost;

  beforeEach(async () => {
    networks = new TwoNetworks();
    // As the heart sets it for the devices of its host.
    const promotes = 'net.ipv4.conf.net0.promote_secondaries=1';
    networks.run(networks.left, 'sysctl', '-qw', promotes);
    host = new FloatingHost(networks);
    expect(await host.perform('start', `${older}, ${newer}`)).toMatchObject({ exitCode: 0 });
  });
  afterEach(async () => {
    await host.perform('stop', `${older}, ${newer}`);
    host.close();
    networks.remove();
  });

  /** What a command says inside of one of the networks; meanwhile the heart goes on. Undefined: it failed. */
  async function say(network: string, ...command: readonly string[]): Promise<string | undefined> {
    const [file = '', ...argv] = [...networks.in(network), ...command];
    try {
      return (await promisify(execFile)(file, argv)).stdout;
    } catch {
      return undefined;
    }
  }

  const left = (...argv: readonly string[]): Promise<string | undefined> =>
    say(networks.left, 'ip', ...argv);

  const sourceOf = (answer: string | undefined): string | undefined =>
    / src (\S+)/.exec(answer ?? '')?.[1];

  async function untilSource(address: string): Promise<void> {
    const source = async (): Promise<unknown> => sourceOf(await left('route', 'get', '10.99.0.2'));
    await expect.poll(source, patience).toBe(address);
  }

  /** Both answer, and what the host itself sends has its own address. */
  async function untilWell(own = '10.99.0.1'): Promise<void> {
    for (const address of [older, newer]) {
      const ping = (): Promise<unknown> => say(networks.right, 'ping', '-c1', '-W1', address);
      await expect.poll(ping, patience).toBeDefined();
    }
    await untilSource(own);
    // The first one may still see that an announcement failed while the address was missing, and repeats it.
    const monitor = (): Promise<unknown> => host.perform('monitor', `${older}, ${newer}`);
    await expect.poll(monitor, patience).toMatchObject({ exitCode: 0 });
    expect(host.gone).toEqual([]);
  }

  test('they come back after the link was taken down and set up again', async () => {
    await left('addr', 'flush', 'dev', 'net0');
    await left('link', 'set', 'net0', 'down');
    await new Promise((resolve) => setTimeout(resolve, 1_000)); // Renewals in vain.
    await left('link', 'set', 'net0', 'up');
    await left('addr', 'add', '10.99.0.1/24', 'dev', 'net0');
    await left('addr', 'add', 'fd99::1/64', 'dev', 'net0', 'nodad');
    await untilWell();
  });

  test("they come back only after the host's own addresses, which NetworkManager would not set otherwise", async () => {
    const floating = `${older}, ${newer}`;
    const shown = async (): Promise<string> => (await left('addr', 'show', 'dev', 'net0')) ?? '';
    await left('addr', 'flush', 'dev', 'net0', 'scope', 'global');
    const monitor = (): Promise<unknown> => host.perform('monitor', floating);
    await expect.poll(monitor, patience).toMatchObject({
      exitCode: 190,
      reason: `net0 has lost the host's own address: ${older} and 1 more will return with it`,
    });
    await expect.poll(shown, patience).not.toMatch(/ (10\.99\.|fd99:)/);
    await host.renewed(3);
    expect(await shown()).not.toMatch(/ (10\.99\.|fd99:)/);
    await left('addr', 'add', '10.99.0.1/24', 'dev', 'net0');
    await expect.poll(shown, patience).toContain(` ${older}/24 `);
    expect(await shown()).not.toContain(newer);
    await left('addr', 'add', 'fd99::1/64', 'dev', 'net0', 'nodad');
    await untilWell();
  });

  test("they come back alone where the host's own addresses do not return", async () => {
    await left('addr', 'flush', 'dev', 'net0', 'scope', 'global');
    await untilWell(older);
    // Restorations that follow each other closely have one report.
    await expect.poll(() => host.mended.length, patience).toBeGreaterThan(0);
    // Now the device has no other address, and the next restoration waits for none.
    await left('addr', 'flush', 'dev', 'net0', 'scope', 'global');
    await expect.poll(() => host.mended.length, { timeout: 3_000 }).toBeGreaterThan(1);
    await untilWell(older);
  });

  test('they fail immediately when their device is renamed, and start on the new one', async () => {
    await host.renewed(2);
    await left('link', 'set', 'net0', 'down');
    await left('link', 'set', 'net0', 'name', 'lan0', 'up');
    await expect
      .poll(() => host.gone, { timeout: 5_000 })
      .toContain(`net0, which had ${older}, is now lan0`);
    expect(await host.perform('stop', `${older}, ${newer}`)).toMatchObject({ exitCode: 0 });
    expect(await host.perform('start', older)).toMatchObject({ reason: `${older}/24 is on lan0` });
    const ping = (): Promise<unknown> => say(networks.right, 'ping', '-c1', '-W1', older);
    await expect.poll(ping, patience).toBeDefined();
  });

  test('they stay when the MTU changes', async () => {
    for (const mtu of ['1400', '9000', '1500']) {
      await left('link', 'set', 'net0', 'mtu', mtu);
      await untilWell();
    }
  });

  test("they stay when the link's own address comes again, and are no source of what the host sends", async () => {
    await left('addr', 'del', '10.99.0.1/24', 'dev', 'net0');
    await untilSource(older);
    await left('addr', 'add', '10.99.0.1/24', 'dev', 'net0');
    await untilWell();
  });

  describe('that has its address by DHCP', () => {
    const directory = temporaryDirectory();
    const children: ChildProcess[] = [];
    afterEach(() => {
      for (const child of children.splice(0)) child.kill('SIGKILL');
      directory.remove();
    });

    function run(network: string, script: string): ChildProcess {
      const [file = '', ...argv] = [...networks.in(network), 'sh', '-c', script];
      const child = spawn(file, argv, { stdio: 'ignore' });
      children.push(child);
      return child;
    }

    async function untilLeased(isThere: boolean): Promise<void> {
      const leased = async (): Promise<unknown> =>
        (await left('addr', 'show', 'dev', 'net0'))?.includes('10.99.0.20/24');
      await expect.poll(leased, patience).toBe(isThere);
    }

    test('they stay when the lease is renewed, released and had again', async () => {
      const configuration = join(directory.path, 'udhcpd.conf');
      const leases = join(directory.path, 'leases');
      writeFileSync(leases, '');
      writeFileSync(
        configuration,
        `start 10.99.0.20\nend 10.99.0.20\ninterface net0\nlease_file ${leases}\npidfile ${leases}.pid\noption subnet 255.255.255.0\noption lease 60\n`,
      );
      run(networks.right, `exec udhcpd -f ${configuration}`);
      // Its script writes the name servers; those of this machine stay as they are.
      const aside = 'mount --bind /dev/null /etc/resolv.conf';
      const client = run(networks.left, `${aside} && exec udhcpc -f -i net0`);
      await untilLeased(true);
      await untilWell('10.99.0.20');
      client.kill('SIGUSR1'); // Renews.
      await untilWell('10.99.0.20');
      client.kill('SIGUSR2'); // Releases.
      await untilLeased(false);
      client.kill('SIGUSR1');
      await untilLeased(true);
      await untilWell('10.99.0.20');
    });
  });
});
