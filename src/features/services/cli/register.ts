import { string } from '@oclif/core/args';
import { integer, string as text } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { durationFlag } from '../../../cli/flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { LocalDiscovery } from './local-discovery.ts';

interface RegisterFlags {
  port: number | undefined;
  id: string | undefined;
  address: string | undefined;
  tag: string[] | undefined;
  meta: string[] | undefined;
  ttl: number | undefined;
  http: string | undefined;
  tcp: string | undefined;
  every: number | undefined;
}

const EVERY_MS = 10_000;

export default class ServiceRegister extends ClusterCommand {
  static override summary = 'Register a program on this node as an instance of a service.';
  static override description =
    'With --ttl clients get it for as long as the program reports itself: "service beat". With --http or --tcp the node asks the program. Without any of them clients get it until it is deregistered or the node fails.';
  static override examples: string[] = [
    'service register web --port 8080 --ttl 10s',
    'service register web --port 8080 --http http://127.0.0.1:8080/health --every 5s',
    'service register web --id web-2 --port 8081 --tag v2 --tcp 127.0.0.1:8081',
  ];
  static override args: ArgInput<{ service: string }> = {
    service: string({ description: 'service', required: true }),
  };
  static override flags: FlagInput<RegisterFlags> = {
    port: integer({ description: 'port at which it answers', min: 1, max: 65_535 }),
    id: text({ description: 'name of this instance on the node, if not that of the service' }),
    address: text({ description: 'address for clients, if not that of the node' }),
    tag: text({ description: 'tag by which clients can choose', multiple: true }),
    meta: text({
      description: 'metadata for clients',
      helpValue: 'KEY=VALUE',
      multiple: true,
    }),
    ttl: durationFlag('ttl', 'longest time between two reports of the program'),
    http: text({
      description: 'address that must answer with a status of 200 to 299',
      helpValue: 'URL',
    }),
    tcp: text({ description: 'address that must accept a connection', helpValue: 'HOST:PORT' }),
    every: durationFlag('every', 'interval between checks by --http or --tcp (10s)'),
  };

  async run(): Promise<{ readonly service: string; readonly id: string }> {
    const { args, flags } = await this.parse(ServiceRegister);
    const { service } = args;
    const { port, id = service, address, tag = [], meta = [] } = flags;
    const check = checkOf(flags);
    await new LocalDiscovery(process.env).register({
      Name: service,
      ID: id,
      Port: port ?? 0,
      Address: address ?? '',
      Tags: tag,
      Meta: Object.fromEntries(meta.map(pairOf)),
      ...(check === undefined ? {} : { Check: check }),
    });
    this.log(`${id} is registered as an instance of ${service}`);
    return { service, id };
  }
}

/** A program that registers itself is alive; one that is asked has to answer first. */
function checkOf({ ttl, http, tcp, every }: RegisterFlags): object | undefined {
  const given = [ttl, http, tcp].filter((item) => item !== undefined);
  if (given.length > 1) {
    throw new UserError('bad-request', '--ttl, --http and --tcp cannot be combined');
  }
  if (ttl !== undefined) return { TTL: `${ttl}ms`, Status: 'passing' };
  if (given.length > 0) return { HTTP: http, TCP: tcp, Interval: `${every ?? EVERY_MS}ms` };
  if (every === undefined) return undefined;
  throw new UserError('bad-request', '--every belongs to --http or --tcp');
}

function pairOf(text: string): readonly [string, string] {
  const equals = text.indexOf('=');
  if (equals > 0) return [text.slice(0, equals), text.slice(equals + 1)];
  throw new UserError('bad-request', `--meta: '${text}' is not KEY=VALUE`, '--meta version=2');
}
