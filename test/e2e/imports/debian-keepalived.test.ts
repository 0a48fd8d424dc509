import { afterAll, beforeAll, expect, test } from 'vitest';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import { Imported } from '../../import/keepalived/imported.ts';
import { configOf } from '../../import/keepalived/samples.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';

/** One VRRP instance that tracks one thing. */
interface Case {
  readonly kind: 'script' | 'file';
  readonly weight: string;
  /** Further settings of its sync group; undefined: it has none. */
  readonly group: string | undefined;
}

const weights = [
  '',
  'weight 0',
  'weight 5',
  'weight 20',
  'weight -20',
  'weight 20 reverse',
  'weight -20 reverse',
  'weight 0 reverse',
  'weight -253',
];
const cases: readonly Case[] = (['script', 'file'] as const).flatMap((kind) =>
  [undefined, '', 'sync_group_tracking_weight'].flatMap((group) =>
    [...weights, ...(kind === 'file' ? ['weight -254', 'weight 254 reverse'] : [])].map(
      (weight) => ({ kind, weight, group }),
    ),
  ),
);

const addressOf = (id: number): string => `198.51.100.${id}`;
const idOf = (i: number): number => 2 * i + 1;

function instance(id: number, priority: number, tracking: string): string {
  return `vrrp_instance V${id} {
  state BACKUP
  interface net0
  virtual_router_id ${id}
  priority ${priority}
  advert_int 0.5
  virtual_ipaddress {
    ${addressOf(id)}/32
  }
  ${tracking}
}`;
}

function caseText({ kind, weight, group }: Case, id: number, priority: number): string {
  const first = instance(id, priority, `track_${kind} {\n ${kind} ${weight}\n}`);
  if (group === undefined) return first;
  const members = `vrrp_sync_group G${id} {\n group {\n V${id}\n V${id + 1}\n }\n ${group}\n}`;
  // With weights, keepalived needs the same priority in all members.
  return [
    members,
    first,
    instance(id + 1, priority, `track_${kind} {\n ${kind} ${weight}\n}`),
  ].join('\n');
}

const head = `global_defs {
  vrrp_version 3
  script_user root
}
vrrp_script script {
  script "/usr/bin/grep -qx 0 /run/trouble"
  interval 1
}
track_file file {
  file /run/trouble
}
`;
const priorities: Readonly<Record<string, number>> = { alpha: 110, bravo: 100 };
const fileOf = (node: string, texts: (priority: number) => readonly string[]): string =>
  `${head}${texts(priorities[node] ?? 0).join('\n')}\n`;

/** Longer than a check and a takeover together, so that a passing state does not count. */
const STEADY_POLLS = 8;

let lab: Lab;

beforeAll(async () => {
  lab = await Lab.up({
    name: `vrrpd-${process.pid % 100_000}`,
    hosts: ['alpha', 'bravo'],
    owned: true,
  });
  for (const host of lab.hosts) {
    const text = fileOf(host.name, (priority) =>
      cases.map((item, i) => caseText(item, idOf(i), priority)),
    );
    await host.writeFile('/etc/keepalived/keepalived.conf', text);
    await host.writeFile('/run/trouble', '0\n');
    await host.startUnit({
      name: 'keepalived',
      argv: ['keepalived', '--dont-fork', '--log-console', '--vrrp'],
    });
  }
});
afterAll(async () => {
  await lab?.down();
});

const title = ({ kind, weight, group }: Case): string =>
  `track_${kind} ${weight}${group === undefined ? '' : ` in a sync group ${group}`}`;

/** The hosts that have the address of each case. */
async function ownersByKeepalived(): Promise<Readonly<Record<string, string>>> {
  const shown = await Promise.all(
    lab.hosts.map((host) => host.execOrThrow(['ip', '-o', 'address'])),
  );
  const owners = (i: number): readonly Host[] =>
    lab.hosts.filter((_, at) => shown[at]?.includes(` ${addressOf(idOf(i))}/`));
  return Object.fromEntries(
    cases.map((item, i) => [
      title(item),
      owners(i)
        .map(({ name }) => name)
        .join(),
    ]),
  );
}

const commandResults = new Map<string, string>();

/** Runs the command of an imported check on a host. */
async function resultOn(host: Host, command: string): Promise<string> {
  const key = `${host.name} ${command}`;
  const known =
    commandResults.get(key) ??
    (await host.execOrThrow(['sh', '-c', `if ${command}; then printf ok; else printf failed; fi`]));
  commandResults.set(key, known);
  return known;
}

async function ownerByImport(item: Case): Promise<string> {
  const files = lab.hosts.map(({ name }) => ({
    node: name,
    path: `${name}.conf`,
    bytes: Buffer.from(fileOf(name, (priority) => [caseText(item, 1, priority)])),
  }));
  const cluster = new Imported(files);
  for (const resource of configOf(importKeepalived(files)).resources) {
    if (resource.kind !== 'clone' || resource.of.kind !== 'primitive') continue;
    const { id, parameters } = resource.of;
    for (const host of lab.hosts)
      cluster.report(host.name, id, await resultOn(host, parameters.command ?? ''));
  }
  return cluster.placeOf(item.group === undefined ? 'V1' : 'V1-ip') ?? '';
}

test.each([
  [0, 0],
  [1, 0],
  [0, 1],
  [1, 1],
])(
  'with trouble %i on alpha and %i on bravo, each address is where keepalived has it',
  async (...values) => {
    for (const [at, host] of lab.hosts.entries())
      await host.execOrThrow(['sh', '-c', `echo ${values[at]} > /run/trouble`]);
    commandResults.clear();
    const expected: Record<string, string> = {};
    for (const item of cases) expected[title(item)] = await ownerByImport(item);
    const seen: Readonly<Record<string, string>>[] = [];
    const latest = async (): Promise<unknown> => {
      seen.push(await ownersByKeepalived());
      return seen.slice(-STEADY_POLLS);
    };
    await expect.poll(latest, { interval: 500 }).toEqual(new Array(STEADY_POLLS).fill(expected));
  },
);
