import type { ReplacedCode } from '../../api/host-check-up.ts';
import { runProgram } from '../../runtime/run-program.ts';
import type { OwnService } from './own-services.ts';

/** Only where packages install: Java and others delete the libraries that they have unpacked into temporary directories. */
const deletedCode = ' r-xp [^/]*/(usr|opt|s?bin|lib(64)?)/.* [(]deleted[)]$';

/** The services that still run a program or a library that an upgrade has replaced on the disk. */
export async function replacedCode(
  services: readonly OwnService[],
): Promise<readonly ReplacedCode[]> {
  const maps = services.flatMap(({ pids }) => pids.map((pid) => `/proc/${pid}/maps`));
  if (maps.length === 0) return [];
  // In a process of its own, because the read waits for a process that hangs in the kernel.
  const { stdout } = await runProgram(['grep', '-sHE', deletedCode, ...maps], { timeoutMs: 3000 });
  const lines = [...stdout.matchAll(/^\/proc\/(\d+)\/maps:[^/]*(.*) \(deleted\)$/gm)];
  return services.flatMap(({ resource, pids }) => {
    const files = lines.flatMap(([, pid, file = '']) => (pids.includes(Number(pid)) ? file : []));
    return files.length === 0 ? [] : [{ resource, files: [...new Set(files)] }];
  });
}
