import { readText } from '../../runtime/gate/proc.ts';
import { runProgram } from '../../runtime/run-program.ts';

/**
 * The mount point of a directory, if that is ext4 on flash memory without `lazytime`: the journal then records the time of each
 * disk check, which costs more than the check. Memory cards get hardly any of these writes.
 */
export async function eagerMountOf(directory: string): Promise<string | undefined> {
  const columns = 'TARGET,FSTYPE,SOURCE,MAJ:MIN,OPTIONS';
  const { stdout } = await runProgram(['findmnt', '-nr', '-o', columns, '-T', directory]);
  const topmost = stdout.trim().split('\n').at(-1) ?? '';
  const [point = '', type, source = '', device, options = ''] = topmost.split(' ');
  if (type !== 'ext4' || source.includes('mmcblk') || options.split(',').includes('lazytime')) {
    return undefined;
  }
  // A partition has no queue of its own.
  const isFlash = ['queue', '../queue'].some(
    (queue) => readText(`/sys/dev/block/${device}/${queue}/rotational`)?.trim() === '0',
  );
  return isFlash && /^[\w./-]+$/.test(point) ? point : undefined;
}
