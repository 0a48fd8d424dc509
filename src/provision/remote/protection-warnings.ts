import type { Fault } from './fault.ts';
import type { HostFacts } from './host-facts.ts';

/** By the word with which the probe names a lack. A node tries the protections themselves when it runs. */
const lacks: Readonly<Record<string, Pick<Fault, 'text' | 'fix'>>> = {
  'control-groups': {
    text: 'has no writable control groups of version 2: a network cut stops services instead of pausing them, and some may still run after a takeover',
    fix: 'boot it with systemd.unified_cgroup_hierarchy=1; in a container, mount /sys/fs/cgroup writable',
  },
  freezer: {
    text: 'cannot freeze a control group: a network cut stops services instead of pausing them',
    fix: 'boot Linux 5.2 or newer',
  },
  clock: {
    text: 'hides /proc/uptime: if holdfast crashes there, a service may run on two nodes',
    fix: 'let root read /proc/uptime',
  },
  nft: {
    text: 'lacks nftables: a paused service still accepts connections, and planned moves drop them',
    fix: 'install the package nftables',
  },
  nftables: {
    text: 'cannot load rules of nftables: a paused service still accepts connections, and planned moves drop them',
    fix: 'load the module nf_tables; `nft list ruleset` shows the cause',
  },
};

/** The protections of the lease that will not work on a host, as far as that can be seen without holdfast. */
export function protectionWarnings(
  host: string,
  { unprotected, installed }: HostFacts,
): readonly Fault[] {
  // The package of holdfast brings nftables along.
  return unprotected
    .filter((name) => name !== 'nft' || installed !== undefined)
    .flatMap((name) => {
      const lack = lacks[name];
      return lack === undefined ? [] : { host, severity: 'warning', topic: 'protection', ...lack };
    });
}
