import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { freezeLoopDisk } from '../../lab/loop-disk.ts';

/** Each host of a cluster for these faults has a loop disk here. */
export const stateDirectory = '/var/lib/holdfast';

export type Repair = () => Promise<unknown>;

/** A fault with which a host continues to run. */
export interface GrayFault {
  readonly name: string;
  /**
   * `disables`: the node keeps its heartbeats and cannot work. `hampers`: it works, slowly or by a detour, or reports its own
   * failures. `network`: heartbeats are lost too, so the same fault on all nodes ends the quorum.
   */
  readonly effect: 'disables' | 'hampers' | 'network';
  /** The fault has no repair. */
  readonly needsNewDisk?: true;
  /** `peer`: the other end of a fault between two hosts. */
  strike(host: Host, around: { readonly lab: Lab; readonly peer: Host }): Promise<Repair>;
}

const agentPid = "$(pgrep -o -f '/agent[.]js')";
const streams = ['tcp dport 7400 drop', 'tcp sport 7400 drop'];
const large = 'meta length > 1400 drop';

export const grayFaults: readonly GrayFault[] = [
  { name: 'port blocked', effect: 'disables', strike: (host) => filter(host, streams) },
  {
    name: 'port blocked to one peer',
    effect: 'disables',
    strike: (host, { peer }) =>
      filter(
        host,
        streams.map((rule) => `ip saddr { ${peer.address(0)}, ${peer.address(1)} } ${rule}`),
      ),
  },
  { name: 'large packets lost', effect: 'disables', strike: (host) => filter(host, [large]) },
  {
    name: 'disk hangs',
    effect: 'disables',
    async strike(host) {
      const thaw = await freezeLoopDisk(host, stateDirectory);
      return async () => thaw();
    },
  },
  { name: 'write errors', effect: 'disables', strike: (host) => switchOn(host, 'write-errors') },
  {
    name: 'agent killed again and again',
    effect: 'disables',
    strike: (host) => repeat(host, `kill -KILL ${agentPid}; sleep 1.5`),
  },
  {
    name: 'calls to it blocked',
    effect: 'hampers',
    strike: (host) => filter(host, ['tcp dport 7400 drop']),
  },
  {
    name: 'its calls blocked',
    effect: 'hampers',
    strike: (host) => filter(host, ['tcp sport 7400 drop']),
  },
  {
    name: 'streams blocked on one path',
    effect: 'hampers',
    strike: (host) =>
      filter(
        host,
        streams.map((rule) => `iifname net0 ${rule}`),
      ),
  },
  {
    name: 'small MTU on one path',
    effect: 'hampers',
    strike: (host) => filter(host, [`iifname net0 ${large}`]),
  },
  { name: 'slow disk', effect: 'hampers', strike: (host) => switchOn(host, 'slow-writes') },
  { name: 'disk full', effect: 'hampers', strike: (host) => fill(host, stateDirectory) },
  {
    name: '/run full',
    effect: 'hampers',
    async strike(host) {
      await host.execOrThrow(['mount', '-o', 'remount,size=8m', '/run']);
      return await fill(host, '/run');
    },
  },
  { name: 'fork fails', effect: 'hampers', strike: (host) => switchOn(host, 'fork-errors') },
  {
    name: 'no file descriptors',
    effect: 'hampers',
    async strike(host) {
      await shell(host, `prlimit --pid ${agentPid} --nofile=8:`);
      return () => shell(host, `prlimit --pid ${agentPid} --nofile=1024:`);
    },
  },
  {
    name: 'agent runs 5 % of the time',
    effect: 'hampers',
    async strike(host) {
      const turn = `pid=${agentPid}; kill -STOP $pid; sleep 1.8; kill -CONT $pid; sleep 0.1`;
      const end = await repeat(host, turn);
      return () => end().then(() => shell(host, `kill -CONT ${agentPid}`));
    },
  },
  {
    name: 'heartbeats blocked',
    effect: 'network',
    strike: (host) => filter(host, ['udp dport 7400 drop']),
  },
  {
    name: 'cut from one peer',
    effect: 'network',
    async strike(host, { lab, peer }) {
      await lab.partition([[host.name], [peer.name]]);
      return () => lab.heal();
    },
  },
  {
    name: '30 % loss',
    effect: 'network',
    async strike(host, { lab }) {
      for (const link of [0, 1]) await lab.loss(host.name, link, 30);
      return () => lab.heal();
    },
  },
  {
    name: 'paths flap',
    effect: 'network',
    async strike(host) {
      const cut = `nft '${table(['iifname != lo drop'])}'`;
      const end = await repeat(host, `${cut}; sleep 1.5; nft delete table inet gray; sleep 2`);
      return () => end().then(() => host.exec(['nft', 'delete table inet gray']));
    },
  },
  {
    name: 'file system aborted',
    effect: 'disables',
    needsNewDisk: true,
    async strike(host) {
      await shell(host, `findmnt -nro MAJ:MIN --mountpoint ${stateDirectory} | grep -q '^7:'`);
      await host.execOrThrow(['mount', '-o', 'remount,abort', stateDirectory]);
      return async () => {};
    },
  },
];

function table(rules: readonly string[]): string {
  return `table inet gray { chain in { type filter hook input priority 0; ${rules.join('; ')}; }; }`;
}

async function filter(host: Host, rules: readonly string[]): Promise<Repair> {
  await host.execOrThrow(['nft', table(rules)]);
  return () => host.execOrThrow(['nft', 'delete table inet gray']);
}

/** A fault of `call-faults.c`. */
export async function switchOn(host: Host, fault: string): Promise<Repair> {
  await host.writeFile(`/run/${fault}`, '');
  return () => host.execOrThrow(['rm', `/run/${fault}`]);
}

async function repeat(host: Host, script: string): Promise<Repair> {
  await host.startUnit({ name: 'fault', argv: ['sh', '-c', `while :; do ${script}; done`] });
  return () => host.stopUnit('fault');
}

/** Only a small file system of its own. */
async function fill(host: Host, directory: string): Promise<Repair> {
  await shell(host, `mountpoint -q ${directory} && ! head -c 64M /dev/zero > ${directory}/fill`);
  return () => host.execOrThrow(['rm', `${directory}/fill`]);
}

function shell(host: Host, script: string): Promise<string> {
  return host.execOrThrow(['sh', '-c', script]);
}
