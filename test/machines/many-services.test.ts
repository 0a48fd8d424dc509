import { afterAll, beforeAll, expect, test } from 'vitest';
import { startClient } from '../bench/many/client.ts';
import { clusterManager, installCluster } from '../bench/many/cluster.ts';
import { installServices, servicesOf } from '../bench/many/services.ts';
import { Trials } from '../bench/many/trials.ts';
import { Lab } from '../lab/lab.ts';

const limitMs = 180_000;
const harmless = { 'without an answer': 0, 'moved twice': 0, failures: 0 };
let lab: Lab;
let client: ReturnType<typeof startClient>;
let hundred: Trials;

const sh = (host: string, script: string) =>
  lab.host(host).execOrThrow(['setsid', '--wait', 'sh', '-ec', script], { timeoutMs: limitMs });

function trialsFor(count: number) {
  const services = servicesOf(count);
  const manager = clusterManager(lab, services, { hasHealth: true, limitMs });
  return new Trials({ lab, client, manager, services, limitMs });
}

async function processes() {
  const answers = await client({ services: servicesOf(100), limitMs });
  return answers.map(({ name, host, pid }) => `${name} ${host} ${pid}`).sort();
}

/** The calls to systemd on all hosts, as their buses have seen them. */
async function callsOfApply(trials: Trials) {
  const each = (script: string) => Promise.all(lab.hosts.map(({ name }) => sh(name, script)));
  await each(`rm -f /srv/calls
    systemd-run --unit calls -p StandardOutput=file:/srv/calls dbus-monitor --system --profile destination=org.freedesktop.systemd1
    until grep -qs NameLost /srv/calls; do sleep 0.1; done`);
  expect((await trials.apply()).figures).toMatchObject(harmless);
  const counts = await each('systemctl stop calls; grep -c ^mc /srv/calls');
  return counts.reduce((sum, count) => sum + Number(count), 0);
}

beforeAll(async () => {
  lab = await Lab.up({ name: `many${process.pid % 1_000_000}`, machines: true, owned: true });
  client = startClient(lab);
  await installServices(lab, servicesOf(100));
  await installCluster(lab);
  hundred = trialsFor(100);
}, 900_000);
afterAll(() => lab?.down());

test('ten times the services cost systemd at most twelve times the calls', async () => {
  const ten = trialsFor(10);
  const few = await callsOfApply(ten);
  await ten.clear();
  const factor = (await callsOfApply(hundred)) / few;
  expect(factor).toBeGreaterThan(2);
  expect(factor).toBeLessThanOrEqual(12);
}, 600_000);

test('no unit starts by hand where it does not run', async () => {
  const before = await processes();
  const others = before.filter((it) => !it.includes(' beta ')).map((it) => it.split(' ')[0]);
  const units = others.slice(0, 8).join(' ');
  const states = await sh(
    'beta',
    `systemctl start ${units} || :; systemctl is-active ${units} || :`,
  );
  expect(new Set(states.trim().split('\n'))).toEqual(new Set(['inactive']));
}, 600_000);

test('a maintenance, a new agent and resource debug leave all processes running', async () => {
  const before = await processes();
  await sh('alpha', 'holdfast maintenance on; holdfast maintenance off');
  await sh('beta', 'systemctl restart holdfast; holdfast wait --timeout 2min');
  const [name, host] = before[0].split(' ');
  await Promise.all([1, 2].map(() => sh(host, `holdfast resource debug ${name} monitor`)));
  expect(await processes()).toEqual(before);
}, 600_000);

test('a leader with a twelfth of a processor moves a third of the services, and stays the leader', async () => {
  const raft = async () =>
    JSON.parse(
      await sh('alpha', 'curl -s --unix-socket /run/holdfast/agent.sock localhost/v1/status'),
    ).status.raft;
  const { leader, term } = await raft();
  const other = leader === 'gamma' ? 'beta' : 'gamma';
  const since = `--since @${Math.floor(Date.now() / 1000)}`;
  const events = await clusterManager(lab, [], { hasHealth: true, limitMs }).watchEvents(
    lab.host(other),
  );
  await sh(
    leader,
    `agent=$(pgrep -f 'dist/[a]gent.js'); cpu=$(taskset -cp $agent | grep -o '[0-9]*$'); taskset -acp $cpu $agent
    for n in $(seq 11); do systemd-run --unit rival$n --slice rivals taskset -c $cpu sh -c 'while :; do :; done'; done`,
  );
  try {
    // The command may give up waiting for its answer.
    await sh(other, `holdfast node standby ${other} || [ $? = 124 ]`);
    await client({ services: servicesOf(100), notFrom: other, limitMs });
  } finally {
    await sh(leader, 'systemctl stop rivals.slice');
  }
  expect(await sh(leader, `journalctl -u holdfast ${since}`)).toMatch(
    /agent was not scheduled for \d{4}/,
  );
  expect(await raft()).toMatchObject({ leader, term });
  expect((await events()).events.filter(({ what }) => /fail|behind|lost/.test(what.kind))).toEqual(
    [],
  );
  expect((await processes()).filter((it) => !it.includes(other))).toHaveLength(100);
}, 600_000);
