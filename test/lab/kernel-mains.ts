import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { runOrThrow } from './command.ts';
import type { KernelBoot } from './kernel-tier.ts';
import { hostFiles } from './qemu-command.ts';
import { QemuMonitor } from './qemu-monitor.ts';

/*
 * The first process of a host with a kernel, in a network of its own; its end takes qemu with it. It joins the lab's
 * cables to the cards of the emulated machine, records qemu's events, and keeps a connection to the management port.
 */
const files = hostFiles(process.argv[2] ?? '');
const boot = JSON.parse(readFileSync(files.boot, 'utf8')) as KernelBoot;
const pollMs = 20;
const loginPauseMs = 300;
let login: ChildProcess | undefined;

async function joinCables(): Promise<void> {
  const lines = boot.links.flatMap((link) => [
    `tuntap add tap${link} mode tap`,
    `link add join${link} type bridge stp_state 0 forward_delay 0 mcast_snooping 0 ageing_time 0`,
    // The card has the cable's hardware address, and the bridge must not take frames to it for its own.
    `link set net${link} address 02:6c:ff:00:01:0${link} addrgenmode none`,
    `link set tap${link} mtu ${boot.mtu} addrgenmode none`,
    `link set join${link} addrgenmode none`,
    `link set net${link} master join${link}`,
    `link set tap${link} master join${link}`,
    ...['net', 'tap', 'join'].map((device) => `link set ${device}${link} up`),
  ]);
  lines.push('tuntap add lab0 mode tap', 'link set lab0 addrgenmode none up', 'link set lo up');
  lines.push('address add fe80::1/64 dev lab0 nodad');
  await runOrThrow(['ip', '-batch', '-'], { input: `${lines.join('\n')}\n` });
}

/** A card has a carrier while its cable has one. */
async function followCarriers(monitor: QemuMonitor): Promise<void> {
  const changes = spawn('ip', ['monitor', 'link'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const known = new Map<string, boolean>();
  const copy = async (): Promise<void> => {
    const text = await runOrThrow(['ip', '-json', 'link', 'show', 'type', 'veth']);
    const cables = JSON.parse(text) as { readonly ifname: string; readonly flags: string[] }[];
    for (const { ifname, flags } of cables) {
      const up = flags.includes('LOWER_UP');
      if (up !== (known.get(ifname) ?? true)) await monitor.ask('set_link', { name: ifname, up });
      known.set(ifname, up);
    }
  };
  await copy();
  for await (const _ of changes.stdout) await copy();
}

async function keepLoggedIn(): Promise<never> {
  const [file = '', ...args] = boot.login;
  for (;;) {
    login = spawn(file, args, { stdio: 'ignore' });
    await once(login, 'exit');
    rmSync(files.ssh, { force: true });
    await pause(loginPauseMs);
  }
}

async function openMonitor(): Promise<QemuMonitor> {
  for (;;) {
    const monitor = await QemuMonitor.open(files.mainsMonitor, (event) => {
      if (event.name === 'RESET') {
        // No packet ends the connection of a machine that was reset.
        login?.kill('SIGKILL');
        rmSync(files.ssh, { force: true });
        rmSync(files.halted, { force: true });
      }
      appendFileSync(files.events, `${JSON.stringify(event)}\n`);
    }).catch(() => undefined);
    if (monitor !== undefined) return monitor;
    await pause(pollMs);
  }
}

// /proc is that of the machine, so this is the number that the machine knows.
console.log(`init ${readlinkSync('/proc/self')}`);
while (!existsSync(files.cabled)) await pause(pollMs);
await joinCables();
const [program = '', ...words] = boot.qemu;
const qemu = spawn(program, words, { stdio: ['ignore', 'ignore', 'inherit'] });
const monitor = await Promise.race([openMonitor(), once(qemu, 'exit').then(() => undefined)]);
if (monitor === undefined) process.exit(1);
await monitor.ask('cont');
console.log('up');
await Promise.race([monitor.closed, followCarriers(monitor), keepLoggedIn()]);
process.exit(0);
