/**
 * The only place that calls native code (docs/dev/adr/0164). A wrong signature crashes the process, so all signatures are in this
 * file, and they take only numbers, strings and buffers. Only `PacketSocket.accept` can wait for the lock of the network.
 * Constants and structures in this folder are those of Linux on amd64 and arm64, which agree.
 */

import { closeSync, existsSync, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { default as Koffi, LibraryHandle } from 'koffi';

const signatures = {
  socket: 'int socket(int, int, int)',
  bind: 'int bind(int, const void *, uint32_t)',
  sendto: 'long sendto(int, const void *, size_t, int, const void *, uint32_t)',
  recv: 'long recv(int, void *, size_t, int)',
  setsockopt: 'int setsockopt(int, int, int, const void *, uint32_t)',
  getsockopt: 'int getsockopt(int, int, int, void *, void *)',
  setns: 'int setns(int, int)',
  indexToName: 'const char *if_indextoname(uint32_t, void *)',
  clockGetTime: 'int clock_gettime(int, void *)',
  fadvise: 'int posix_fadvise(int, long, long, int)',
  listxattr: 'long listxattr(const char *, void *, size_t)',
  getxattr: 'long getxattr(const char *, const char *, void *, size_t)',
  lgetxattr: 'long lgetxattr(const char *, const char *, void *, size_t)',
  fsetxattr: 'int fsetxattr(int, const char *, const void *, size_t, int)',
  fremovexattr: 'int fremovexattr(int, const char *)',
  fanotifyInit: 'int fanotify_init(uint32_t, uint32_t)',
  fanotifyMark: 'int fanotify_mark(int, uint32_t, uint64_t, int, const char *)',
  read: 'long read(int, void *, size_t)',
  /** For calls that glibc 2.28 has no function for. */
  syscall: 'long syscall(long, long, long)',
  strerror: 'const char *strerror(int)',
} as const;

type Name = keyof typeof signatures;
type Argument = number | string | Uint8Array | null;
type NativeFunction = (...values: readonly Argument[]) => unknown;

/** The kernel has refused something. The message is its reason, in the words that ip(8) would print. */
export class KernelError extends Error {
  readonly errno: number;

  constructor(errno: number, message: string = String(native('strerror')(errno))) {
    super(message);
    this.errno = errno;
  }
}

let library: { readonly koffi: typeof Koffi; readonly libc: LibraryHandle } | undefined;
const functions = new Map<Name, NativeFunction>();

/** A bundle has koffi's binary beside it. A checkout and an installation by npm have it in the package for their architecture. */
function load(): NonNullable<typeof library> {
  const beside = join(import.meta.dirname, `koffi-${process.arch}.node`);
  const packaged = `@koromix/koffi-linux-${process.arch}/linux_${process.arch}/koffi.node`;
  const koffi = createRequire(import.meta.url)(
    existsSync(beside) ? beside : packaged,
  ) as typeof Koffi;
  return { koffi, libc: koffi.load('libc.so.6') };
}

function koffi(): typeof Koffi {
  library ??= load();
  return library.koffi;
}

function native(name: Name): NativeFunction {
  library ??= load();
  const found = functions.get(name) ?? (library.libc.func(signatures[name]) as NativeFunction);
  functions.set(name, found);
  return found;
}

/** Returns the result of a call, or its error number with a minus sign. */
export function tryCall(name: Name, ...values: readonly Argument[]): number {
  const result = Number(native(name)(...values));
  return result < 0 ? -koffi().errno() : result;
}

/** The same, but it throws a `KernelError`. */
export function call(name: Name, ...values: readonly Argument[]): number {
  const result = tryCall(name, ...values);
  if (result < 0) throw new KernelError(-result);
  return result;
}

/** Undefined: the device is gone. */
export function deviceName(index: number): string | undefined {
  return (native('indexToName')(index, Buffer.alloc(16)) as string | null) ?? undefined;
}

/** For a structure that contains a pointer. The caller must keep the buffer until the call has returned. */
export function addressOf(buffer: Buffer): bigint {
  return koffi().address(buffer);
}

/** Calls back as long as a descriptor has data or an error. That keeps no process alive. Call the result before closing it. */
export function whileReadable(descriptor: number, onReadable: () => void): () => void {
  let turn: NodeJS.Immediate | undefined;
  // koffi calls back outside Node's scopes, where promises do not continue. And libuv stops polling after an error.
  const wake = (): void => {
    handle.stop();
    turn = setImmediate(() => {
      handle.start({ readable: true }, wake);
      onReadable();
    });
  };
  const handle = koffi().node.poll(descriptor, { readable: true }, wake);
  handle.unref();
  return () => {
    clearImmediate(turn);
    handle.close();
  };
}

const CLONE_NEWNET = 0x4000_0000;

/** Sockets that `open` makes belong to the network namespace at that path, which tests use. Undefined: that of this process. */
export function inNamespace<T>(namespace: string | undefined, open: () => T): T {
  if (namespace === undefined) return open();
  const own = openSync('/proc/thread-self/ns/net', 'r');
  const other = openSync(namespace, 'r');
  try {
    call('setns', other, CLONE_NEWNET);
    return open();
  } finally {
    call('setns', own, CLONE_NEWNET);
    for (const descriptor of [own, other]) closeSync(descriptor);
  }
}
