import { runOrThrow } from '../../lab/command.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Manager } from './manager.ts';
import { PREFIX_LENGTH, type Service } from './services.ts';

/** One `ip -batch` and one `systemctl` on each host. It detects nothing, and checks nothing. */
export function floorManager(lab: Lab, services: readonly Service[]): Manager {
  // Stands for the announcements of the addresses.
  const forget = lab.outsideCommand('client', ['ip', 'neighbour', 'flush', 'all'], 'exec:client');
  const start = async (wanted: readonly Service[], except?: Host): Promise<void> => {
    const hosts = lab.hosts.filter((host) => host !== except);
    await Promise.all(
      hosts.slice(0, wanted.length).map(async (host, index) => {
        const own = wanted.filter((_, at) => at % hosts.length === index);
        const lines = own.map(({ ip }) => `address add ${ip}/${PREFIX_LENGTH} dev net0\n`);
        await host.execOrThrow(['ip', '-batch', '-'], { input: lines.join('') });
        await Promise.all([
          host.execOrThrow(['systemctl', 'start', ...own.map(({ name }) => name)]),
          runOrThrow(forget.argv, { env: forget.env }),
        ]);
      }),
    );
  };
  const nothing = (): Promise<void> => Promise.resolve();
  return {
    apply: () => start(services).then(() => ''),
    clear: () => Promise.all(lab.hosts.map(stopAll)).then(nothing),
    standby: (host, own) => stopAll(host).then(() => start(own, host)),
    recover: start,
    watchEvents: async () => async () => ({ events: [], missed: 0 }),
    online: nothing,
    settled: nothing,
    steady: nothing,
  };
}

async function stopAll(host: Host): Promise<void> {
  const script = "systemctl stop 'app[0-9]*.service' && ip -4 address flush dev net0 secondary";
  await host.execOrThrow(['sh', '-c', script]);
}
