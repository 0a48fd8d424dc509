import { ifNotFound, type JsonApi } from './json-api.ts';
import { unknownServer } from './provider.ts';

/** The number of a server, given by its name or number. Hetzner Cloud and DigitalOcean differ only in the noun. */
export async function findServer(
  api: JsonApi,
  noun: 'server' | 'droplet',
  server: string,
  signal: AbortSignal,
): Promise<string> {
  if (/^\d+$/.test(server)) {
    const one = await api
      .get(`/${noun}s/${server}`, signal)
      .catch(ifNotFound(unknownServer(server)));
    return one.at(noun).at('id').text;
  }
  const list = await api.get(`/${noun}s?name=${encodeURIComponent(server)}`, signal);
  const { items } = list.at(`${noun}s`);
  const [found] = items;
  if (found === undefined || items.length > 1) throw unknownServer(server, items.length);
  return found.at('id').text;
}
