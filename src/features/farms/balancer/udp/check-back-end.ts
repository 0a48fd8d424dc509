import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { endText } from '../../../../base/program-end.ts';
import type { AddressPort } from '../../../../model/address-port.ts';
import { isIpv4 } from '../../../../model/ip-address.ts';
import { runProgram } from '../../../../runtime/run-program.ts';
import { REFUSED } from '../../core/udp-balancer.ts';
import type { UdpPlan } from '../../core/udp-plan.ts';

/** Why a back end does not work; undefined: it works. */
type Failure = string | undefined;

/** A refusal arrives within this time of the answer to a ping that was sent later. */
const REFUSAL_MS = 20;
const dnsErrors: Readonly<Record<number, string>> = { 2: 'SERVFAIL', 4: 'NOTIMP', 5: 'REFUSED' };

export async function checkBackEnd(target: AddressPort, plan: UdpPlan): Promise<Failure> {
  const { dns, http, host, port } = plan.check;
  const signal = AbortSignal.timeout(plan.connectMs);
  const other = { address: target.address, port: port ?? target.port };
  try {
    const obstacle = forwardingObstacle(target.address);
    if (obstacle !== undefined) return obstacle;
    if (dns !== undefined) return await askDns(target, dns, signal);
    if (http !== undefined) return await askHttp(other, http, host, signal);
    if (port !== undefined) return await askTcp(other, signal);
    return await askPort(target, plan.connectMs);
  } catch (error) {
    return signal.aborted ? 'no answer in time' : (error as Error).message;
  }
}

/** Forwarding concerns the whole host, so it is left to its administrator. */
function forwardingObstacle(address: string): Failure {
  const name = isIpv4(address) ? 'net.ipv4.ip_forward' : 'net.ipv6.conf.all.forwarding';
  if (readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8').trim() !== '0')
    return undefined;
  const own = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  if (own.some((item) => item.address === address)) return undefined;
  return `the balancer's host forwards no packets: it needs ${name}=1 in /etc/sysctl.d`;
}

/** Sends one datagram. Resolves with the first answer that `read` accepts, or with a failure; never, if none comes. */
function exchange(
  { address, port }: AddressPort,
  datagram: Buffer,
  read: (answer: Buffer) => { readonly failure: Failure } | undefined,
  signal: AbortSignal,
): Promise<Failure> {
  const { promise, resolve, reject } = Promise.withResolvers<Failure>();
  const socket = createSocket({ type: isIpv4(address) ? 'udp4' : 'udp6', signal });
  socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
    resolve(code === 'ECONNREFUSED' ? REFUSED : message),
  );
  socket.on('message', (answer) => {
    const result = read(answer);
    if (result !== undefined) resolve(result.failure);
  });
  socket.on('connect', () => socket.send(datagram));
  socket.on('close', () => reject(signal.reason));
  socket.connect(port, address);
  return promise;
}

/** For servers that answer nothing: the host answers a ping, and does not refuse an empty datagram. */
async function askPort(target: AddressPort, timeoutMs: number): Promise<Failure> {
  const end = new AbortController();
  const refusal = exchange(target, Buffer.alloc(0), () => ({ failure: undefined }), end.signal);
  const argv = ['ping', '-n', '-q', '-c', '1', '-W', String(timeoutMs / 1000), target.address];
  const pinged = runProgram(argv, { timeoutMs: timeoutMs + 5000 }).then(async (result) => {
    if (result.exitCode === 1) return 'its host does not answer a ping';
    if (result.exitCode !== 0) return endText(result);
    return await new Promise<Failure>((resolve) => setTimeout(resolve, REFUSAL_MS, undefined));
  });
  return await Promise.race([refusal, pinged]).finally(() => end.abort());
}

function askDns(target: AddressPort, name: string, signal: AbortSignal): Promise<Failure> {
  const id = randomInt(0x1_0000);
  const labels = name.split('.').filter((label) => label !== '');
  // Recursion is desired; one question, of the type SOA and the class IN.
  const query = Buffer.from([
    ...[id >> 8, id & 0xff, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0],
    ...labels.flatMap((label) => [label.length, ...Buffer.from(label)]),
    ...[0, 0, 6, 0, 1],
  ]);
  const read = (answer: Buffer): { readonly failure: Failure } | undefined => {
    if (answer.length < 12 || answer.readUInt16BE(0) !== id) return undefined;
    const code = answer.readUInt8(3) & 0x0f;
    // 3: the name does not exist, which a server that works may well say.
    const isGood = code === 0 || code === 3;
    return { failure: isGood ? undefined : `DNS answer ${dnsErrors[code] ?? code} for ${name}` };
  };
  return exchange(target, query, read, signal);
}

function askHttp(
  { address, port }: AddressPort,
  path: string,
  host: string | undefined,
  signal: AbortSignal,
): Promise<Failure> {
  return new Promise((resolve, reject) => {
    const headers = host === undefined ? {} : { host };
    const asked = request({ host: address, port, path, headers, signal, agent: false });
    asked.on('error', reject).on('response', ({ statusCode = 0 }) => {
      resolve(statusCode >= 200 && statusCode < 400 ? undefined : `HTTP status ${statusCode}`);
      asked.destroy();
    });
    asked.end();
  });
}

function askTcp({ address, port }: AddressPort, signal: AbortSignal): Promise<Failure> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: address, port, signal });
    socket.on('error', reject).on('connect', () => {
      resolve(undefined);
      socket.destroy();
    });
  });
}
