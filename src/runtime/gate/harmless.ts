import { readdirSync } from 'node:fs';
import { readText } from './proc.ts';

/*
 * A process that was killed or frozen runs no more code, but the kernel may hold it in one last system call. These are parts of the
 * names of functions in which it waits then. Both lists are also extended regular expressions for the guard.
 */

/** Storage that another node may use without mounting it in place of this one. */
export const sharedWaits: string =
  'nfs|rpc_|cifs|smb2?_|ceph|fuse_|gfs2|ocfs2|v9fs|blkdev_(write|direct|fsync)|sg_io|scsi_ioctl';
/**
 * Local file systems, also frozen ones, memory and children. Such a call ends in the cache or on the disks of this host,
 * like the writes before it.
 */
export const localWaits: string =
  'percpu_rwsem_wait|sb_start_write|ext4_|jbd2_|xfs_|xlog_|btrfs_|f2fs_|zfs_|zpl_|' +
  'page_fault|mem_abort|exit_mm|mmap|mprotect|munmap|madvise|kernel_clone|_do_fork|synchronize_s?rcu|fsnotify_';

const shared = new RegExp(sharedWaits);
const local = new RegExp(localWaits);

/** Whether a process that was killed or frozen can write nothing more that another node may see. */
export function isHarmless(pid: number): boolean {
  return threadsOf(pid).every((thread) => {
    if (!isBlocked(thread)) return true; // It meets the signal before its next instruction.
    // Only root of the host can read the stack.
    const place = `${readText(`${thread}/wchan`)} ${readText(`${thread}/stack`)}`;
    return (local.test(place) && !shared.test(place)) || !isBlocked(thread);
  });
}

/** Whether a process is harmless, and has got SIGKILL or is ending by itself. */
export function isDying(pid: number): boolean {
  const hasKill = (thread: string): boolean => {
    const status = readText(`${thread}/status`) ?? '';
    // SIGKILL is the ninth bit of the pending signals. A thread that is ending has given up its memory.
    return /^S(?:ig|hd)Pnd:.*[13579bdf]..$/m.test(status) || !status.includes('VmSize:');
  };
  return threadsOf(pid).every(hasKill) && isHarmless(pid);
}

function isBlocked(thread: string): boolean {
  return /^State:\s+[DI]/m.test(readText(`${thread}/status`) ?? '');
}

function threadsOf(pid: number): readonly string[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`);
  } catch {
    return []; // It has just ended.
  }
}
