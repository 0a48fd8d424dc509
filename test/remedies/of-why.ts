import { vi } from 'vitest';
import { instanceId } from '../../src/model/ids.ts';
import { allDevices, loseOften } from './of-status.ts';
import type { RemedyCase, Scene } from './scene.ts';

const onlyCharlie = 'rule only db charlie';
const nowhereElse = ['rule never db alpha', 'rule never db bravo'];

/** Kills `db` after these commands, as often as it is started again within the time. */
const killing =
  (commands: readonly string[], times = 1) =>
  async (scene: Scene): Promise<void> => {
    await scene.type(...commands);
    const { cluster } = scene;
    for (let time = 0; time < times; time += 1) {
      cluster.untilActive(['db'], 20_000);
      scene.wait(500);
      cluster.simulation.world.kill(cluster.ownerOf('db').index, instanceId('db'), true);
    }
  };

/** `db` is stopped, the commands are typed, and it is to start again. */
const stoppedDuring = (...commands: readonly string[]): readonly string[] => [
  'resource stop db',
  ...commands,
  'resource start db',
];

/** The causes that `why` names, each with the command that it proposes. */
export const ofWhy: readonly RemedyCase[] = [
  {
    why: 'db',
    rule: 'intended-stop',
    cause: ['resource stop db'],
    proposes: 'holdfast resource start db',
  },
  {
    why: 'web',
    rule: 'intended-stop',
    cause: ['resource stop site'],
    proposes: 'holdfast resource start site',
  },
  {
    why: 'db',
    rule: 'cluster-maintenance',
    cause: stoppedDuring('maintenance on'),
    proposes: 'holdfast maintenance off',
  },
  {
    why: 'db',
    rule: 'node-standby',
    cause: [onlyCharlie, 'node standby charlie'],
    proposes: 'holdfast node online charlie',
  },
  {
    why: 'db',
    rule: 'node-maintenance',
    cause: stoppedDuring(onlyCharlie, 'node maintenance charlie'),
    proposes: 'holdfast node online charlie',
  },
  {
    why: 'db',
    rule: 'node-lost',
    cause: async (scene) => {
      await scene.type(onlyCharlie);
      scene.host('charlie').powerOff();
      scene.wait(3000);
    },
    proposes: 'holdfast rule delete only-db-charlie',
  },
  {
    why: 'db',
    rule: 'resource-maintenance',
    cause: stoppedDuring('resource maintenance db'),
    proposes: 'holdfast resource maintenance db --off',
  },
  {
    why: 'web',
    rule: 'resource-maintenance',
    cause: ['resource stop site', 'resource maintenance site', 'resource start site'],
    proposes: 'holdfast resource maintenance site --off',
  },
  {
    why: 'db',
    rule: 'unmanaged',
    cause: stoppedDuring('resource unmanage db'),
    proposes: 'holdfast resource manage db',
  },
  {
    why: 'web',
    rule: 'unmanaged',
    cause: ['resource stop site', 'resource unmanage site', 'resource start site'],
    proposes: 'holdfast resource manage site',
  },
  {
    why: 'db',
    rule: 'unmanaged',
    cause: stoppedDuring('defaults managed=false'),
    proposes: 'holdfast resource manage db',
  },
  {
    why: 'db',
    rule: 'intended-stop',
    cause: ['defaults stopped=true'],
    proposes: 'holdfast resource start db',
  },
  {
    why: 'db',
    rule: 'stop-all',
    cause: ['set stop-all=true'],
    proposes: 'holdfast set stop-all=false',
  },
  {
    why: 'db',
    rule: 'ticket',
    config: 'rules:\n  - ticket: { name: east, resource: db }',
    proposes: 'holdfast ticket grant east',
    answer: 'east',
  },
  {
    why: 'db',
    rule: 'location',
    cause: [...nowhereElse, 'rule never db charlie'],
    proposes: 'holdfast rule delete never-db-alpha',
  },
  {
    why: 'db',
    rule: 'location',
    config: `nodes: { alpha: { attributes: { disk: full } } }
rules: [never: { resource: db, when: disk != ok }]`,
    cause: ['node standby bravo', 'node standby charlie'],
    proposes: 'holdfast attribute list alpha',
    shows: /alpha +disk +full/,
    repair: (scene) => scene.type('node attribute alpha disk=ok'),
  },
  {
    why: 'db',
    rule: 'location',
    config: 'rules: [never: { id: frozen, resource: db, when: date from 2000-01-01 }]',
    proposes: 'holdfast rule list',
    shows: /frozen.*2000-01-01/,
  },
  {
    why: 'db',
    rule: 'capacity',
    config: 'options: { placement: balanced }',
    cause: ['resource set db uses.cpu=2'],
    proposes: 'holdfast why db --all-nodes',
    shows: /bravo +cannot run it: .*cpu/,
  },
  {
    why: 'db',
    rule: 'colocation',
    cause: ['rule only site alpha', 'rule only db alpha', 'rule apart db site --id apart'],
    proposes: 'holdfast rule delete apart',
  },
  {
    why: 'db',
    rule: 'too-many-failures',
    cause: killing([onlyCharlie, 'resource set db restarts=0']),
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'backs-off',
    cause: killing(['resource set db restarts=20'], 6),
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'failure-stops',
    cause: killing(['resource set db monitor.on-fail=stop']),
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'failure-blocks',
    cause: killing(['resource set db monitor.on-fail=block']),
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'failure-standby',
    cause: killing([onlyCharlie, 'resource set db monitor.on-fail=standby']),
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'blocked',
    cause: async (scene) => {
      scene.breakAgent('db', ['stop', 'monitor']);
      await scene.type('resource restart db');
    },
    before: (scene) => scene.repairAgents(),
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'unusable',
    cause: async (scene) => {
      scene.breakAgent('db', ['start'], 6);
      await scene.type('resource restart db');
    },
    before: (scene) => scene.repairAgents(),
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'no-node',
    config:
      'nodes:\n  alpha: { standby: true }\n  bravo: { standby: true }\n  charlie: { standby: true }',
    proposes: 'holdfast node online alpha',
  },
  {
    why: 'db',
    rule: 'node-unsteady',
    config: 'options: { loss-limit: 2 }',
    cause: async (scene) => {
      await scene.type(onlyCharlie);
      loseOften(scene);
    },
    proposes: 'holdfast resource cleanup --node charlie',
  },
  {
    why: 'db',
    rule: 'unmanaged',
    cause: [
      'resource stop db',
      'rule order site db',
      'resource stop site',
      'resource unmanage site',
      'resource start site',
      'resource start db',
    ],
    proposes: 'holdfast resource manage site',
  },
  {
    why: 'db',
    rule: 'shutdown-lock',
    config: 'options: { shutdown-lock: forever }',
    cause: async (scene) => {
      await scene.type('resource move db charlie');
      scene.cluster.askAndWait(2, { kind: 'leave', by: 'test' }, 1000);
    },
    proposes: 'holdfast resource cleanup db',
  },
  {
    why: 'db',
    rule: 'intended-stop',
    cause: ['rule order site db', 'resource stop site'],
    proposes: 'holdfast resource start site',
  },
  {
    why: 'db',
    rule: 'not-searched',
    config: 'rules:\n  - prefer: { id: there, resource: db, node: charlie, probe: exclusive }',
    cause: (scene) => scene.host('charlie').powerOff(),
    proposes: 'holdfast rule delete there',
  },
];

/** What `doctor` finds in the settings. */
export const ofDoctor: readonly RemedyCase[] = [
  {
    doctor: /rule old expired/,
    config:
      'rules:\n  - never: { id: old, resource: db, node: alpha, until: 2020-01-01T00:00:00Z }',
    proposes: 'holdfast rule delete old',
  },
  {
    doctor: /the rules allow only alpha for db/,
    cause: ['rule only db alpha --id here'],
    proposes: 'holdfast rule list db',
    shows: /here/,
  },
  {
    doctor: /rule here names brave, which is not a node/,
    config: 'rules: [only: { id: here, resource: db, nodes: [alpha, brave] }]',
    before: () => vi.stubEnv('VISUAL', 'sed -i s/brave/bravo/'),
    proposes: 'holdfast config edit, and correct rule here',
  },
  {
    doctor: /a failover of site waits for the start of web/,
    cause: ['resource set site overlap=allowed'],
    proposes: 'holdfast resource set site warm-standby=true',
  },
  {
    doctor:
      /a planned move or a restart takes site down for about 8 s, because web takes 8 s to stop/,
    cause: async (scene) => {
      scene.slowStop('web', 8000);
      await scene.type('resource restart web');
      scene.wait(10_000);
      scene.repairAgents();
    },
    proposes:
      'if it may run on all nodes at the same time: holdfast resource set site warm-standby=true',
  },
  {
    doctor: /the health check of web asks port 53 by TCP/,
    cause: ['resource set web health=53'],
    proposes: 'holdfast resource set web health=dns',
  },
  {
    doctor: /db has "on-fail: fence" for monitor and start/,
    shape: { level: 10 },
    cause: [
      'resource set db monitor.on-fail=fence start.on-fail=fence',
      'cluster upgrade --finish --yes',
    ],
    proposes:
      'if that is not intended: holdfast resource set db monitor.on-fail=restart start.on-fail=restart',
  },
  {
    doctor: /task odd is due on fewer days/,
    shape: { level: 10 },
    config: 'tasks: { odd: { run: /bin/true, schedule: "0 3 */2 * 1" } }',
    cause: ['cluster upgrade --finish --yes'],
    before: () => vi.stubEnv('VISUAL', "sed -i 's,[*]/2,1-31/2,'"),
    proposes: 'if that is not intended: holdfast config edit',
  },
  {
    doctor: /settings for delta/,
    config: 'nodes: { delta: { standby: true } }',
    before: () => vi.stubEnv('VISUAL', 'sed -i /delta/d'),
    proposes: 'holdfast config edit',
  },
  {
    doctor: /a monitor that hangs/,
    cause: ['resource set db monitor.every=2s monitor.timeout=5m'],
    proposes: 'set a shorter timeout: holdfast resource set db monitor.timeout=TIME',
    fills: { TIME: '10s' },
  },
  {
    doctor: /without waiting for a confirmed fencing/,
    shape: { protection: 'lease' },
    config: `${allDevices}options: { takeover: lease }`,
    proposes: 'holdfast set takeover=fencing',
  },
  {
    doctor: /the round trip on a link/,
    cause: ({ cluster }) =>
      cluster.faults.worsen({ loss: 0, duplication: 0, delayMs: 60, jitterMs: 0 }, () => true),
    proposes: 'holdfast set detect.min=1300ms',
  },
];
