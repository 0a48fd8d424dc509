interface TcpHandle {
  bind(address: string, port: number): number;
  bind6(address: string, port: number, flags: number): number;
  connect(request: object, address: string, port: number): number;
  connect6(request: object, address: string, port: number): number;
  close(): void;
}

interface TcpBinding {
  readonly TCP: new (type: number) => TcpHandle;
  readonly TCPConnectWrap: new () => object;
  readonly constants: { readonly SOCKET: number };
}

let binding: TcpBinding | undefined;

/**
 * Makes the kernel send one SYN, and closes the socket before this returns. It uses the handles below `net.Socket`: 10 000
 * of those take twice the time and 25 MB. The package brings its own Node.js, so the binding is that of the tests.
 * Nothing is sent if this host does not have the address, or no route to the peer.
 */
export function sendSyn(address: string, port: number, peer: string, peerPort: number): void {
  binding ??= (process as unknown as { binding(name: string): TcpBinding }).binding('tcp_wrap');
  const handle = new binding.TCP(binding.constants.SOCKET);
  const request = Object.assign(new binding.TCPConnectWrap(), { oncomplete: ignore });
  if (address.includes(':')) {
    if (handle.bind6(address, port, 0) === 0) handle.connect6(request, peer, peerPort);
  } else if (handle.bind(address, port) === 0) handle.connect(request, peer, peerPort);
  handle.close();
}

function ignore(): void {}
