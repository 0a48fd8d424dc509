import type { Route } from '../../src/runtime/routes/route.ts';

const types = /^(?:local|broadcast|anycast|multicast|blackhole|unreachable|prohibit|throw)$/;
/** `ip` prints these words, but the kernel or `ip` refuses them in a command. */
const states = / (?:linkdown|dead|(?:rt_)?(?:offload|trap)|rt_offload_failed|error -?\d+)(?= |$)/g;

/** Reads a line of `ip -o route`. Undefined: the line is about something else. */
export function readRoute(line: string): Route | undefined {
  const words = line.replaceAll('\\', ' ').trim().split(/\s+/);
  const type = types.test(words[0] ?? '') ? words.splice(0, 1) : [];
  const [network = '', ...others] = words;
  if (!/^(?:default|[\d.]+(?:\/\d+)?|[\da-f]*:[\da-f]*:[\da-f:./]*)$/.test(network))
    return undefined;
  // The attributes of a tunnel have a `src` and a `tos` of their own.
  const [, head = '', tunnel = '', tail = ''] =
    /^(.*?)(?:( encap .*?)( (?:via|dev) .*))?$/.exec(` ${others.join(' ')}`) ?? [];
  let rest = `${head}${tunnel && ' encap'}${tail}`.replaceAll(states, '');
  const take = (name: string): string | undefined => {
    const [found = '', value] = new RegExp(` ${name} (\\S+)`).exec(rest) ?? [];
    rest = rest.replace(found, '');
    return value;
  };
  const isIpv6 = network.includes(':') || rest.includes(' pref ');
  const everything = isIpv6 ? '::/0' : '0.0.0.0/0';
  const selectors = ['from', 'tos'].flatMap((name) => {
    const value = take(name);
    return value === undefined ? [] : [name, value];
  });
  const destination = [...type, network === 'default' ? everything : network, ...selectors];
  const [table = 'main', metric = '0', protocol = 'boot', source] = [
    'table',
    'metric',
    'proto',
    'src',
  ].map(take);
  const device = / dev (\S+)/.exec(rest)?.[1];
  // The gateways of a next hop object are printed, but a command must name only the object.
  const path = rest.includes(' nhid ')
    ? rest.replaceAll(/ nexthop .*| (?:via(?: inet6?)?|dev) \S+| onlink| encap/g, '')
    : rest.replace(' encap', tunnel);
  const place = { isIpv6, table, destination: destination.join(' '), metric };
  return { ...place, protocol, source, device, path: path.trim() };
}
