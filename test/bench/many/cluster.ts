import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../../src/api/requests.ts';
import { currentPackage } from '../../kernels/current-package.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { LabError } from '../../lab/lab-error.ts';
import { formCluster, holdfast, until } from '../../machines/machine-cluster.ts';
import { askAgent } from './agent-socket.ts';
import { watchEvents } from './event-watch.ts';
import type { Manager } from './manager.ts';
import { PREFIX_LENGTH, type Service } from './services.ts';

/** In the first 5.1 s after its start a heart declares no node lost. */
const STEADY_AFTER_MS = 6000;
/** A new leader is not in the steady state either. */
const LEADING_MS = 1500;
/** As after a login. Linux shares the processors by session, and the client is in ours. */
const ownSession: readonly string[] = ['setsid', '--wait'];

/** The services as groups of a cluster with default settings. */
export function clusterManager(
  lab: Lab,
  services: readonly Service[],
  { hasHealth, limitMs }: { readonly hasHealth: boolean; readonly limitMs: number },
): Manager {
  const running = (): readonly Host[] => lab.hosts.filter(({ state }) => state === 'on');
  const status = async (): Promise<StatusReport> =>
    (
      await askAgent<{ readonly status: StatusReport }>(
        lab.host(running()[0]?.name ?? ''),
        'status',
      )
    ).status;
  const apply = async (wanted: readonly Service[]): Promise<string> => {
    const script = `cat >/srv/cluster.yaml; holdfast apply -f /srv/cluster.yaml --yes --wait=${Math.ceil(limitMs / 1000)}s 2>&1`;
    const options = { input: configOf(wanted, hasHealth), timeoutMs: limitMs + 30_000 };
    const { stdout, exitCode } = await lab
      .host('alpha')
      .exec([...ownSession, 'sh', '-c', script], options);
    // A wait that runs out is a result: the client counts the services without an answer.
    if (exitCode === 0 || exitCode === 124) return stdout;
    throw new LabError(`apply has ended with ${exitCode}: ${stdout.slice(-2000)}`);
  };
  const isSettled = async (): Promise<boolean> => {
    const { settled, facts, raft } = await status();
    const joined = facts.members.filter(({ presence }) => presence === 'joined');
    const count = running().length;
    return settled && raft.quorate && joined.length === count && raft.voters.length >= count;
  };
  const settled = (): Promise<void> => until('the cluster has settled', isSettled, limitMs);
  return {
    apply: () => apply(services),
    clear: () => apply([]).then(settled),
    standby: async (host) =>
      void (await host.execOrThrow([...ownSession, 'holdfast', 'node', 'standby', host.name])),
    online: async (host) => void (await holdfast(host, 'node', 'online', host.name)),
    recover: () => Promise.resolve(),
    settled,
    watchEvents,
    async steady(leader) {
      const steadyAtMs = Math.max(...(await Promise.all(lab.hosts.map(startOf)))) + STEADY_AFTER_MS;
      const leads = async (): Promise<boolean> => {
        if ((await status()).raft.leader !== leader.name) {
          await askAgent(leader, 'leadership', { to: leader.name });
          await pause(LEADING_MS);
        }
        await pause(Math.max(0, steadyAtMs - Date.now()));
        return (await status()).raft.leader === leader.name;
      };
      await until(`${leader.name} leads`, leads, limitMs);
    },
  };
}

async function startOf(host: Host): Promise<number> {
  const script =
    'date +%s%3N -d "$(systemctl show --timestamp=us+utc -P ActiveEnterTimestamp holdfast)"';
  return Number(await host.execOrThrow(['sh', '-c', script]));
}

function configOf(services: readonly Service[], hasHealth: boolean): string {
  const resources = services.flatMap(({ name, ip, port }) => [
    `  ${name}: { agent: "systemd:${name}"${hasHealth ? `, health: "http://:${port}/"` : ''} }`,
    `  ${name}-ip: { agent: address, with: { ip: ${ip}/${PREFIX_LENGTH} } }`,
  ]);
  const groups = services.map(({ name }) => `  ${name}-site: { members: [${name}-ip, ${name}] }`);
  const body = services.length > 0 ? ['resources:', ...resources, 'groups:', ...groups] : [];
  return ['cluster: machines', ...body, ''].join('\n');
}

export async function installCluster(lab: Lab): Promise<void> {
  const deb = await currentPackage();
  await Promise.all(
    lab.hosts.map(async (host) => {
      await host.copyIn(deb, '/srv/holdfast.deb');
      // One sync for all files, so that none is written during a trial.
      const script = 'dpkg --force-unsafe-io --install /srv/holdfast.deb && sync -f /usr';
      await host.execOrThrow(['setsid', '--wait', 'sh', '-c', script]);
    }),
  );
  await formCluster(lab);
}
