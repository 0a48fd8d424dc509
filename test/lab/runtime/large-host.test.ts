/** A host with many network devices, as one with containers has. */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { MacAddresses } from '../../../src/runtime/gate/mac-addresses.ts';
import { RTM } from '../../../src/runtime/kernel/device-messages.ts';
import { NetlinkSocket } from '../../../src/runtime/kernel/netlink-socket.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { words } from '../../../src/runtime/kernel/socket-calls.ts';
import { AddressAgent } from '../../../src/runtime/resources/address-agent.ts';
import { TwoNetworks } from './network.ts';

const instance = instanceId('vip');
const v4 = { instance, address: '10.99.0.50', prefix: 24, device: 'net0' };
const v6 = { ...v4, address: 'fd99::50', prefix: 64 };
const virtual = { ...v4, device: 'vmac', virtualMac: { mac: '00:00:5e:00:01:07', parent: 'net0' } };
let networks: TwoNetworks;

const ip = (command) => networks.ip(networks.left, ...command.split(' '));
const isThere = ({ address }) => ip('-o addr show').includes(` ${address}/`);
const numbers = (count) => [...Array(count).keys()];

function batch(commands) {
  const input = `${commands.join('\n')}\n`;
  execFileSync('ip', ['-n', networks.left, '-batch', '-'], { input });
}

beforeAll(() => {
  networks = new TwoNetworks();
  batch(numbers(150).map((it) => `link add va${it} type veth peer name vb${it}`));
});
afterAll(() => networks.remove());

function connect(options?) {
  const network = new Network(networks.path(networks.left), options);
  onTestFinished(() => network.close());
  return network;
}

function startHeart() {
  const addresses = new MacAddresses(connect());
  addresses.start();
  return {
    setAddress: (held) => new Promise<string | undefined>((done) => addresses.set(held, done)),
    removeAddress: (held) =>
      new Promise<string | undefined>((done) => addresses.remove(held, done)),
  };
}

/** Counts the lists of all devices or all addresses from now on. */
function watchLists() {
  const list = vi.spyOn(NetlinkSocket.prototype, 'list');
  onTestFinished(() => list.mockRestore());
  const isOfAll = ([type, body]) =>
    type === RTM.getLink || (type === RTM.getAddress && body.readUInt32LE(4) === 0);
  return () => list.mock.calls.filter(isOfAll).length;
}

test.each([v4, v6, virtual])(
  'the heart sets and removes $address on $device without a list of the host',
  async (held) => {
    const lists = watchLists();
    const heart = startHeart();
    expect(await heart.setAddress(held)).toBeUndefined();
    expect(isThere(held)).toBe(true);
    expect(await heart.removeAddress(held)).toBeUndefined();
    expect([isThere(held), lists()]).toEqual([false, 0]);
  },
);

test.each([v4, v6])('$address is found on another device, also one that is down', async (held) => {
  const heart = startHeart();
  const elsewhere = `${held.address}/${held.prefix} dev va7`;
  ip(`addr add ${elsewhere}`);
  expect(await heart.setAddress(held)).toBe(
    `${held.address} is a static address of this host (va7)`,
  );
  ip(`addr del ${elsewhere}`);
  expect(await heart.setAddress(held)).toBeUndefined();
  ip(`addr add ${elsewhere} valid_lft 50 preferred_lft 0`);
  expect(await heart.removeAddress(held)).toBeUndefined();
  expect(isThere(held)).toBe(false);
});

test('the agent starts and stops an address without a list of the host', async () => {
  const namespace = networks.path(networks.left);
  const nothing = () => {};
  const agent = new AddressAgent({
    node: 'left',
    heart: startHeart(),
    onGone: nothing,
    onRestored: nothing,
    namespace,
  });
  onTestFinished(() => agent.close());
  // The first list shows that the host is large, and the second fills the copy.
  await agent.devices();
  await agent.devices();
  const lists = watchLists();
  const operation = {
    id: 1,
    instance,
    agent: { kind: 'address' },
    parameters: { ip: v4.address },
    meta: {},
    timeoutMs: 60_000,
    incarnation: 5,
    exclusive: true,
  };
  expect(await agent.perform({ ...operation, action: 'start' })).toMatchObject({ exitCode: 0 });
  expect(await agent.perform({ ...operation, action: 'stop' })).toMatchObject({ exitCode: 0 });
  expect(lists()).toBe(0);
});

test('the copy equals a new list after each change, also when reports were lost', async () => {
  const kept = connect({ keepsCopy: true });
  const fresh = connect();
  const random = new Prng(1);
  const changes = [
    (it) => `link add x${it} type veth peer name y${it}`,
    (it) => `link add m${it} link x${it} type macvlan`,
    (it) => `link del x${it}`,
    (it) => `link set x${it} name z${it}`,
    (it) => `link set z${it} name x${it}`,
    (it) => `link property add dev net0 altname a-long-other-name-${it}`,
    (it) => `link set x${it} address 02:00:00:00:00:0${random.integer(0, 9)}`,
    (it) => `addr add 10.5.${it}.${random.integer(1, 3)}/24 dev x${it}`,
    (it) => `addr del 10.5.${it}.${random.integer(1, 3)}/24 dev x${it}`,
    (it) => `addr add fd05:${it}::${random.integer(1, 3)}/64 dev x${it} nodad`,
    (it) => `addr flush dev x${it}`,
  ];
  const inOrder = async (network) =>
    (await network.devices()).toSorted((a, b) => a.index - b.index);
  await kept.devices();
  let made = 0;
  for (const step of numbers(200)) {
    try {
      ip(random.pick(changes)(random.integer(0, 2)));
      made += 1;
    } catch {
      // The change does not fit the devices of the moment.
    }
    if (step === 100)
      batch(
        numbers(3000)
          .map((it) => `addr ${it % 2 ? 'del' : 'add'} 10.6.0.1/24 dev va1`)
          .slice(0, -1),
      );
    expect(await inOrder(kept)).toEqual(await inOrder(fresh));
  }
  expect(made).toBeGreaterThan(30);
});

test('a list that is interrupted again and again is never returned', async () => {
  batch(numbers(2000).map((it) => `addr add 10.7.${it >> 8}.${it & 255}/32 dev va2`));
  onTestFinished(() => void ip('addr flush dev va2'));
  const socket = new NetlinkSocket('route', networks.path(networks.left));
  onTestFinished(() => socket.close());
  /** Changes an address while the kernel is at the start of each of its first lists. */
  const listWith = async (interruptions) => {
    let lists = 0;
    await socket.list(RTM.getAddress, words(2, 0), (body) => {
      if (!body.includes(Buffer.from([127, 0, 0, 1]))) return;
      lists += 1;
      if (lists <= interruptions)
        batch(['addr add 10.8.0.1/32 dev va3', 'addr del 10.8.0.1/32 dev va3']);
    });
    return lists;
  };
  expect(await listWith(6)).toBe(7);
  await expect(listWith(Infinity)).rejects.toThrow('changes faster than it can be read');
});
