import { once } from 'node:events';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import type { Host } from '../../lab/host.ts';

const SOCKET = '/run/holdfast/agent.sock';

/** Asks the API of a host. A command for each question would take the processors from the hosts. With a body it is a POST. */
export async function askAgent<Reply>(host: Host, path: string, body?: object): Promise<Reply> {
  const sent = request({
    socketPath: `/proc/${host.pid}/root${SOCKET}`,
    path: `/v1/${path}`,
    method: body === undefined ? 'GET' : 'POST',
    agent: false,
    signal: AbortSignal.timeout(30_000),
  });
  // A power-off can break the connection after the head. The reading of the body then rejects.
  sent.on('error', () => {}).end(JSON.stringify(body));
  const [response] = await once(sent, 'response');
  const reply = await json(response);
  if (response.statusCode >= 300) throw new Error(`${path}: ${JSON.stringify(reply)}`);
  return reply as Reply;
}
