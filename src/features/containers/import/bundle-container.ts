import type { Place } from '../../../import/notes.ts';
import { agentName } from '../../../model/agents/agent-spec.ts';
import type { BundleConfig, PrimitiveConfig } from '../../../model/config.ts';
import { isName } from '../../../model/ids.ts';
import { isIpv4 } from '../../../model/network/ip-address.ts';
import { isSecretName, SECRET_MASK } from '../../../model/security/mask-secrets.ts';
import { shellWord } from '../../../model/text/shell-words.ts';
import { splitWords } from '../../../model/text/words.ts';
import { isStrayWord, isVolume, optionRefusal, readPort } from '../model/container.ts';

type Texts = Readonly<Record<string, string>>;

/** Each replica lists the names of all, so more of them would not fit into a configuration. */
const NAMED_MAX = 128;

/** The address of each replica, counted as Pacemaker counts: x.254 is followed by (x+1).1. Empty without a range. */
export function replicaAddresses(
  { network, replicas }: BundleConfig,
  place: Place,
): readonly string[] {
  const { firstAddress } = network;
  if (firstAddress === undefined) return [];
  const [a, b, third = 0, fourth = 0] = firstAddress.split('.').map(Number);
  const addresses = [firstAddress];
  for (let c = third, d = fourth; addresses.length < replicas; ) {
    [c, d] = d > 253 ? [c + 1, 1] : [c, d + 1];
    addresses.push(`${a}.${b}.${c}.${d}`);
  }
  if (addresses.every(isIpv4)) return addresses;
  place.leftOut(
    `ip-range-start=${firstAddress}: there are no ${replicas} IPv4 addresses from it on`,
  );
  return [];
}

export function addressParameters({ network }: BundleConfig, ip: string, place: Place): Texts {
  const { netmask, interface: device } = network;
  const bits = (mask: string): number =>
    mask.split('.').flatMap((part) => Number(part).toString(2).match(/1/g) ?? []).length;
  const prefix = netmask !== undefined && isIpv4(netmask) ? bits(netmask) : netmask;
  const isPrefix = /^(?:[12]?\d|3[0-2])$/.test(String(prefix));
  if (netmask !== undefined && !isPrefix) place.leftOut(`host-netmask=${netmask} is not a netmask`);
  return { ip: isPrefix ? `${ip}/${prefix}` : ip, ...(device ? { device } : {}) };
}

/** The parameters of the agent `container` for one replica, as Pacemaker would have given them to the engine. */
export function containerParameters(
  bundle: BundleConfig,
  replica: number,
  addresses: readonly string[],
  place: Place,
): Texts {
  const { id, image, command, of } = bundle;
  const { options, mode = bundle.network.mode } = optionsOf(bundle, place);
  const network = mode === undefined || isName(mode) ? mode : undefined;
  if (network !== mode) place.leftOut(`network=${mode} has no counterpart`);
  const own = addresses[replica];
  const named = addresses.length > NAMED_MAX ? [] : addresses;
  if (named !== addresses) place.leftOut(`the host names of more than ${NAMED_MAX} replicas`);
  const names = named.map((address, i) => `--add-host=${id}-${i}:${address}`);
  const words = own === undefined ? options : [`--hostname=${id}-${replica}`, ...names, ...options];
  const lists = {
    ports: portsOf(bundle, network, own, place),
    volumes: volumesOf(bundle, replica, place),
    options: words,
  };
  return {
    image,
    ...(command === undefined || of !== undefined ? {} : { command }),
    ...(network === undefined ? {} : { network }),
    ...Object.fromEntries(
      Object.entries(lists).flatMap(([key, items]) =>
        items.length === 0 ? [] : [[key, items.map(shellWord).join(' ')]],
      ),
    ),
  };
}

function portsOf(
  { network: { ports } }: BundleConfig,
  network: string | undefined,
  address: string | undefined,
  place: Place,
): readonly string[] {
  return ports.flatMap((port) => {
    const pair = port.includes(':') ? port : `${port}:${port}`;
    if (network === 'host' || network === 'none') {
      place.leftOut(`port ${port} is not forwarded with network=${network}`);
    } else if (readPort(pair) === undefined) place.leftOut(`${port} is not a port`);
    else return address === undefined ? port : `${address}:${pair}`;
    return [];
  });
}

function volumesOf(
  { id, storage }: BundleConfig,
  replica: number,
  place: Place,
): readonly string[] {
  return storage.flatMap(({ source, target, perReplica, options }) => {
    const own = perReplica ? `${source}/${id}-${replica}` : source;
    const volume = [own, target, ...(options ? [options] : [])].join(':');
    if (!isVolume(volume)) {
      place.leftOut(`${volume} is not a volume`);
      return [];
    }
    if (perReplica)
      place.adapted(`create the directory of each replica below ${source} on all nodes`);
    return volume;
  });
}

const withoutValue = /^(?:-d|--detach|--rm|--replace)$|=/;

/** The options for the engine, without those that the agent refuses. */
function optionsOf(
  { options: text = '' }: BundleConfig,
  place: Place,
): { readonly options: readonly string[]; readonly mode?: string } {
  const words = splitWords(text);
  if (words === undefined) place.leftOut(`options=${text} has a quote without end`);
  if (/[$`]/.test(text)) place.adapted('no shell expands the variables and commands in options');
  const rest = [...(words ?? [])];
  const options: string[] = [];
  let mode: string | undefined;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const why = optionRefusal(word);
    if (why === undefined) {
      if (isStrayWord(word, options.at(-1))) place.leftOut(`'${word}' is not an option`);
      else options.push(word);
      continue;
    }
    const whole = withoutValue.test(word) ? word : `${word}=${rest.shift() ?? ''}`;
    if (/^--net(?:work)?=/.test(whole)) mode = whole.slice(whole.indexOf('=') + 1);
    else place.leftOut(`the option ${whole}: ${why}`);
  }
  return { options, ...(mode === undefined ? {} : { mode }) };
}

/** Names the settings of a bundle that its containers do not have. */
export function noteDifferences(bundle: BundleConfig, place: Place): void {
  const { engine, of, command, network, promotedMax, notify, image } = bundle;
  if (engine === 'docker') {
    place.adapted(`podman runs it, and does not see the images of Docker: pull or load ${image}`);
  }
  if (of !== undefined) {
    place.leftOut(
      `${primitiveText(of)}, with its operations: it ran inside the container by Pacemaker Remote, which holdfast does not have`,
    );
    place.adapted(
      `the container is stopped, and so is whatever needs it: give it a \`command\` that runs the service of ${of.id} in the foreground and a \`health\`, then remove \`stopped\``,
    );
    if (command !== undefined) place.leftOut(`run-command=${command}: it started Pacemaker Remote`);
  }
  const remote = [
    ...(network.controlPort === undefined ? [] : [`control-port=${network.controlPort}`]),
    ...(promotedMax === 0 ? [] : [`promoted-max=${promotedMax}`]),
    ...(notify ? ['notify=true'] : []),
  ];
  if (remote.length > 0) place.leftOut(`${remote.join(', ')}: only for a resource inside`);
}

function primitiveText({ id, agent, parameters }: PrimitiveConfig): string {
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `${name}=${isSecretName(name) ? SECRET_MASK : shellWord(value)}`,
  );
  return `${id} (${[agentName(agent), ...pairs].join(' ')})`;
}
