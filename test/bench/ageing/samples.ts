import { join } from 'node:path';
import { exchange } from '../../../src/client/exchange.ts';
import type { Host } from '../../lab/host.ts';
import type { Unit } from '../../lab/unit.ts';

const processes = ['heart', 'agent', 'coordination', 'discovery'];
const directories = ['/run/holdfast', '/var/lib/holdfast', '/var/lib/holdfast-coordination'];
const answerMaxMs = 20_000;

export type Figure =
  | 'pid'
  | 'heapKb'
  | 'residentKb'
  | 'descriptors'
  | 'threads'
  | 'files'
  | 'sizeKb'
  | 'count';
type Figures = Readonly<Partial<Record<Figure, number>>>;

/** A process or a directory of a host at one time. Without figures it could not be read. */
export interface Sample extends Figures {
  readonly minute: number;
  readonly host: string;
  readonly of: string;
}

/** The same unit, whose processes answer `samplesOf`. */
export function withProbe(unit: Unit): Unit {
  const probe = `--import=${new URL('probe.mjs', import.meta.url)}`;
  return { ...unit, env: { ...unit.env, NODE_OPTIONS: probe } };
}

export async function samplesOf(host: Host, minute: number): Promise<readonly Sample[]> {
  const samples: Sample[] = [];
  const add = async (of: string, figures: Promise<Figures>): Promise<void> => {
    samples.push({ minute, host: host.name, of, ...(await figures.catch(() => ({}))) });
  };
  for (const name of processes) await add(name, processFigures(host, name));
  for (const directory of directories) await add(directory, directoryFigures(host, directory));
  await add('control groups', countOf(host, ['/sys/fs/cgroup', '-type', 'd']));
  await add('processes', countOf(host, ['/proc', '-maxdepth', '1', '-name', '[0-9]*']));
  return samples;
}

async function processFigures(host: Host, name: string): Promise<Figures> {
  const socket = join('/proc', String(host.pid), 'root', `run/probe-${name}.sock`);
  const answer = await exchange({ socket, method: 'GET', path: '/', timeoutMs: answerMaxMs });
  return JSON.parse(answer) as Figures;
}

async function directoryFigures(host: Host, directory: string): Promise<Figures> {
  const sizes = await found(host, [directory, '-printf', '%s\\n']);
  const bytes = sizes.reduce((total, size) => total + Number(size), 0);
  return { files: sizes.length, sizeKb: Math.round(bytes / 1024) };
}

async function countOf(host: Host, search: readonly string[]): Promise<Figures> {
  return { count: (await found(host, search)).length };
}

/** The exit code says nothing: find fails if a file is removed while it reads. */
async function found(host: Host, search: readonly string[]): Promise<readonly string[]> {
  const { stdout, stderr } = await host.exec(['find', ...search]);
  if (stdout === '') throw new Error(stderr);
  return stdout.trim().split('\n');
}
