import { vi } from 'vitest';
import { ControlClient } from '../../src/client/control-client.ts';
import { instanceId } from '../../src/model/ids.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { FitHost } from '../sim/features/fit.ts';
import { grayFaults, mildFaults } from '../sim/gray-faults.ts';
import { goodAgents } from '../sim/operation-script.ts';
import { primitive } from '../sim/sample-cluster.ts';
import type { RemedyCase, Scene } from './scene.ts';

const device = (node: string): string =>
  `    power-${node}: { agent: fence_sim, nodes: { ${node}: ${node} } }\n`;
const devices = (...nodes: readonly string[]): string =>
  `fencing:\n  devices:\n${nodes.map(device).join('')}`;
export const allDevices: string = devices('alpha', 'bravo', 'charlie');
const fenced = { shape: { protection: 'fencing' }, config: allDevices } as const;
const pair = {
  shape: { nodes: 2, protection: 'pair' },
  config: devices('alpha', 'bravo'),
} as const;
const byFencing = 'options: { takeover: fencing }\n';
const backupTask = 'tasks:\n  backup: { run: "true", schedule: 1h }\n';
const nothingLeft = ['resource delete db --yes', 'resource delete site --yes'];
const copies = 'cache systemd:cache --stopped';

/** The checkers of the simulator read from the first configuration what may run twice. */
const overlapping = (id: string) => primitive(id, { kind: 'process' }, { overlap: 'allowed' });

const powerOff =
  (...names: readonly string[]) =>
  (scene: Scene): void => {
    for (const name of names) scene.host(name).powerOff();
  };

export function loseOften(scene: Scene): void {
  for (let time = 0; time < 3; time += 1) {
    scene.host('charlie').powerOff();
    scene.wait(8000);
    scene.host('charlie').powerOn();
    scene.wait(8000);
  }
}

async function holdUpReport(scene: Scene): Promise<void> {
  const { cluster } = scene;
  const owner = cluster.otherThan(cluster.leader(), scene.host('alpha'));
  await scene.type(`resource move db ${owner.id}`);
  cluster.simulation.streams.holdUp(owner.index, cluster.leader().index, 8000);
  cluster.simulation.world.kill(owner.index, instanceId('db'), true);
  scene.until('reports-late');
}

function refuseFencing(scene: Scene, node: string): void {
  scene.cluster.simulation.devices.setMode(`power-${node}`, 'refuses');
  scene.host(node).powerOff();
}

/** The problems of `status`, each with the command that it proposes. */
export const ofStatus: readonly RemedyCase[] = [
  { status: 'maintenance', cause: ['maintenance on'], proposes: 'holdfast maintenance off' },
  {
    status: 'upgrade-unfinished',
    shape: { level: FEATURE_LEVEL - 1 },
    proposes: 'holdfast cluster upgrade --finish',
    answer: 'simulated',
  },
  {
    status: 'times-too-short',
    config: 'options: { profile: fastest }',
    proposes: 'holdfast set detect.min=150ms',
  },
  {
    status: 'maintenance-late',
    config: 'options: { maintenance: true, maintenance-until: 2020-01-01T00:00:00Z }',
    proposes: 'holdfast maintenance off',
  },
  { status: 'disarmed', cause: ['maintenance on --disarm'], proposes: 'holdfast maintenance off' },
  {
    status: 'node-unarmed',
    cause: async (scene) => {
      await scene.type('maintenance on --disarm --for 5s');
      scene.host('charlie').powerOff();
      scene.until('node-unarmed');
    },
    proposes: 'once it is off: holdfast fence confirm charlie',
    answer: 'charlie',
  },
  {
    status: 'node-maintenance',
    cause: ['node maintenance bravo'],
    proposes: 'holdfast node online bravo',
  },
  {
    status: 'node-idle',
    cause: [
      ...['node standby bravo --wait', 'node standby charlie --wait'],
      ...['resource create proxy systemd:squid --wait', 'node online bravo --wait'],
    ],
    proposes: 'holdfast rebalance',
  },
  { status: 'standby', cause: ['node standby bravo'], proposes: 'holdfast node online bravo' },
  {
    status: 'node-unsteady',
    config: 'options: { loss-limit: 2 }',
    cause: loseOften,
    proposes: 'holdfast resource cleanup --node charlie',
  },
  {
    status: 'node-reset',
    cause: (scene) => {
      const note = { atMs: 0, reason: 'process 7 (dd) did not stop in time' };
      const host = scene.host('charlie');
      host.powerOff();
      scene.wait(3000);
      host.examined = { formerBoots: [{ report: 1, agoMs: 0, note, isByWatchdog: false }] };
      host.powerOn();
      scene.wait(8000);
    },
    proposes: 'holdfast resource cleanup --node charlie',
  },
  {
    status: 'resource-unmanaged',
    cause: ['resource unmanage site'],
    proposes: 'holdfast resource manage site',
  },
  {
    status: 'resource-unmanaged',
    cause: ['resource maintenance web'],
    proposes: 'holdfast resource maintenance web --off',
  },
  {
    status: 'resource-stopped',
    cause: ['resource stop site'],
    proposes: 'holdfast resource start site',
  },
  {
    status: 'resource-not-running',
    cause: ['rule never db alpha', 'rule never db bravo', 'node standby charlie'],
    proposes: 'holdfast node online charlie',
  },
  {
    status: 'resource-not-running',
    config: 'rules:\n  - ticket: { name: east, resource: db }',
    proposes: 'holdfast ticket list',
    shows: /east/,
  },
  {
    status: 'resource-blocked',
    cause: async (scene) => {
      scene.breakAgent('db', ['stop', 'monitor']);
      await scene.type('resource restart db');
    },
    before: (scene) => scene.repairAgents(),
    proposes: 'holdfast resource cleanup db',
  },
  {
    status: 'node-barred',
    cause: ({ cluster }) => {
      const { index } = cluster.ownerOf('db');
      for (let time = 0; time < 4; time += 1) {
        cluster.simulation.world.kill(index, instanceId('db'), true);
        cluster.run(6000);
      }
    },
    proposes: 'holdfast resource cleanup db',
  },
  {
    status: 'resource-failed',
    cause: async (scene) => {
      await scene.type('resource unmanage db');
      const { cluster } = scene;
      cluster.simulation.world.kill(cluster.ownerOf('db').index, instanceId('db'), true);
    },
    proposes: 'holdfast why db',
    shows: /db.*(failed|died|unmanaged)/,
  },
  {
    status: 'resource-unfit',
    cause: async (scene) => {
      for (const { ports } of scene.cluster.simulation.hosts) ports.settle();
      await scene.type(`resource create ${copies}`, 'clone create cache fit.check=/bin/true');
      await scene.type('resource start cache');
      scene.host('bravo').ports.of(FitHost).trouble = 'it is far behind';
    },
    proposes: 'holdfast why cache',
    shows: /it is far behind/,
  },
  {
    status: 'not-promoted',
    cause: [
      `resource create ${copies}`,
      'clone create cache promotable=true',
      'resource start cache',
    ],
    proposes: 'holdfast logs --resource=cache',
    shows: /cache/,
  },
  {
    line: /sql-clone has no primary/,
    cause: async (scene) => {
      for (const { ports } of scene.cluster.simulation.hosts) {
        ports.settle();
        ports.of(FitHost).missingBytes = 1 << 30;
      }
      await scene.type('resource create sql ocf:heartbeat:pgsql --stopped');
      await scene.type('clone create sql promotable=true fit.lag=16MB', 'resource start sql');
      scene.wait(10_000);
      await scene.type('node attribute alpha promotion-sql=10');
    },
    proposes: 'holdfast resource set sql-clone fit=',
  },
  {
    line: /no resources yet/,
    cause: nothingLeft,
    proposes: 'holdfast resource create NAME AGENT',
    fills: { NAME: 'mail', AGENT: 'systemd:postfix' },
  },
  { line: /no resources yet/, cause: nothingLeft, proposes: 'holdfast apply -f FILE' },
  { line: /1 task/, config: backupTask, proposes: 'holdfast task list', shows: /backup/ },
  {
    status: 'no-quorum',
    cause: powerOff('bravo', 'charlie'),
    proposes: 'holdfast link status',
    shows: /bravo.*down/s,
  },
  {
    status: 'no-quorum',
    ...pair,
    cause: (scene) => {
      for (const host of scene.cluster.simulation.hosts) host.powerOff();
      scene.cluster.simulation.devices.setMode('power-bravo', 'refuses');
      scene.host('alpha').powerOn();
    },
    proposes: 'once bravo is off for certain: holdfast quorum override bravo',
    answer: 'bravo',
  },
  {
    status: 'lease-lost',
    cause: ({ cluster }) => cluster.faults.partition([0]),
    proposes: 'holdfast link status',
    shows: /charlie.*down/s,
  },
  {
    status: 'node-silent',
    cause: ({ cluster }) => cluster.faults.cutPair(0, cluster.leader().index === 2 ? 1 : 2),
    proposes: 'holdfast link status',
    shows: /down/,
  },
  {
    status: 'reports-late',
    cause: holdUpReport,
    isBrief: true,
    proposes: 'holdfast doctor',
    // That it finds a closed port needs hosts: `test/e2e/late-reports.test.ts`.
    shows: /do not reach the cluster/,
    repair: (scene) => scene.wait(6000),
  },
  {
    status: 'node-behind',
    cause: (scene) => scene.host('charlie').disk.hang(),
    proposes: 'on charlie: journalctl --dmesg -e',
  },
  {
    status: 'slow-disk',
    cause: ({ cluster }) => {
      mildFaults['disk takes seconds'](cluster.simulation, cluster.host(2));
      cluster.run(15_000);
    },
    proposes: 'on charlie: journalctl --dmesg -e',
  },
  {
    status: 'node-behind',
    cause: (scene) => scene.host('charlie').disk.fail(),
    proposes: 'on charlie: journalctl -u holdfast -e',
  },
  {
    status: 'node-behind',
    cause: ({ cluster }) => grayFaults['port blocked'](cluster.simulation, cluster.host(2)),
    proposes: 'holdfast doctor',
    shows: /charlie is behind/,
  },
  {
    status: 'link-down',
    cause: ({ cluster }) => cluster.faults.cutLink(1),
    proposes: 'holdfast link status',
    shows: /net1.*down/s,
  },
  {
    status: 'quorum-at-risk',
    cause: powerOff('charlie'),
    proposes: 'holdfast quorum status',
    shows: /charlie/,
  },
  {
    status: 'node-lost',
    config: `${byFencing}${devices('alpha', 'bravo')}`,
    cause: powerOff('charlie'),
    proposes: 'once it is off: holdfast fence confirm charlie',
    answer: 'charlie',
  },
  {
    status: 'fence-failed',
    ...fenced,
    cause: (scene) => refuseFencing(scene, 'charlie'),
    proposes: 'switch charlie off by hand, then: holdfast fence confirm charlie',
    answer: 'charlie',
  },
  {
    status: 'fencing',
    ...fenced,
    cause: (scene) => {
      scene.cluster.simulation.devices.setMode('power-charlie', 'hangs');
      scene.host('charlie').powerOff();
    },
    proposes: 'holdfast fence status',
    shows: /charlie.*power-charlie|power-charlie.*charlie/,
  },
  {
    status: 'fence-device',
    ...fenced,
    cause: async (scene) => {
      scene.cluster.simulation.devices.setMode('power-bravo', 'refuses');
      await scene.served.run('fence', 'test');
    },
    before: ({ cluster }) => cluster.simulation.devices.heal(),
    proposes: 'holdfast fence test',
  },
  {
    status: 'unfenceable',
    config: `${byFencing}${devices('alpha')}`,
    proposes: 'holdfast help protection',
    shows: /fence device/,
  },
  { status: 'unprotected', proposes: 'holdfast help protection', shows: /watchdog/ },
  ...['needs=fencing', 'accept-split-brain=true'].map((setting) => ({
    status: 'unstoppable',
    cause: ['resource create ip2 ocf:heartbeat:IPaddr2 ip=10.0.0.101'],
    proposes: `holdfast resource set ip2 ${setting}`,
  })),
  {
    status: 'unstoppable',
    cause: ['resource create ip2 ocf:heartbeat:IPaddr2 ip=10.0.0.101'],
    proposes: 'holdfast fence create --help',
    shows: /fence/,
  },
  {
    status: 'single-point-of-failure',
    cause: ['node role bravo learner', 'node role charlie learner'],
    proposes: 'holdfast node role NODE auto',
    before: (scene) => scene.type('node role charlie auto'),
    fills: { NODE: 'bravo' },
  },
  { status: 'single-node', shape: { nodes: 1 }, proposes: 'holdfast set accept-outage=true' },
  {
    status: 'single-point-of-failure',
    ...pair,
    config: `${pair.config}options: { two-node: false, takeover: lease }`,
    proposes: 'holdfast set two-node=true takeover=fencing on-lease-lost=keep',
  },
  {
    status: 'single-point-of-failure',
    shape: { nodes: 2 },
    cause: ['resource delete db --yes'],
    proposes: 'holdfast resource set site overlap=allowed',
  },
  {
    status: 'single-point-of-failure',
    shape: { nodes: 2 },
    proposes: 'holdfast fence create --help',
    shows: /--nodes/,
  },
  {
    status: 'single-path',
    cause: ['link delete charlie net1'],
    proposes: 'holdfast link set charlie net1=ADDRESS',
    fills: { ADDRESS: '10.0.1.3' },
  },
  {
    status: 'disk-trouble',
    cause: (scene) => {
      scene.host('charlie').disk.fill();
      return scene.type('resource restart db');
    },
    proposes: 'on charlie: df -h /var/lib/holdfast',
  },
  {
    status: 'own-trouble',
    cause: async (scene) => {
      scene.host('alpha').disk.fill();
      scene.cluster.askAndWait(
        1,
        { kind: 'cleanup', resource: undefined, node: undefined, by: 'test' },
        1000,
      );
      scene.host('charlie').killAgent();
      await scene.served.run('node', 'standby', 'charlie');
    },
    proposes: 'journalctl -u holdfast -e',
  },
  {
    status: 'agent-down',
    cause: (scene) => scene.host('charlie').breakAgent(60_000),
    proposes: 'on charlie: journalctl -u holdfast -e',
  },
  {
    status: 'node-lost',
    cause: powerOff('charlie'),
    proposes: 'switch it on if it is off; otherwise on charlie: systemctl status holdfast',
  },
  {
    status: 'unit-shared',
    // The agent accepts it, as it does the text of a backup.
    cause: async ({ served }) => {
      const client = new ControlClient({ socket: served.socket(), by: 'ann', timeoutMs: 60_000 });
      const { source = '', version } = await client.config();
      const text = source.replace(
        'groups:',
        '  twin: { agent: "systemd:postgresql", data: shared }\ngroups:',
      );
      await client.configure({ text, ifVersion: version, what: 'a restore', dryRun: false });
    },
    proposes: 'holdfast resource delete twin',
    answer: 'twin',
  },
  {
    status: 'node-leaving',
    cause: async (scene) => {
      await scene.type('resource move db charlie');
      scene.host('charlie').quality = { ...goodAgents, hang: 1 };
      scene.cluster.askAndWait(2, { kind: 'leave', by: 'test' }, 1000);
    },
    proposes: 'holdfast status charlie',
    shows: /db/,
  },
  {
    status: 'no-quorum',
    ...pair,
    config: `${devices('alpha', 'bravo')}options: { two-node: true, takeover: fencing, on-lease-lost: keep }`,
    cause: async (scene) => {
      scene.host('bravo').powerOff();
      scene.cluster.simulation.devices.setMode('power-bravo', 'hangs');
    },
    proposes: 'holdfast fence status',
    shows: /power-bravo/,
  },
  {
    status: 'fence-held',
    shape: { nodes: 5, protection: 'fencing' },
    config: `${devices('alpha', 'bravo', 'charlie', 'delta', 'echo')}  storm-limit: 1\n  action: off`,
    cause: (scene) => {
      scene.host('delta').powerOff();
      scene.wait(5000);
      scene.host('echo').powerOff();
    },
    proposes: 'holdfast fence echo',
    answer: 'echo',
  },
  {
    status: 'copies-differ',
    cause: async (scene) => {
      await scene.type(`resource create ${copies}`, 'clone create cache max=2 replace-after=1h');
      await scene.type('rule never cache-clone alpha', 'resource start cache');
      scene.host('charlie').powerOff();
    },
    proposes: 'holdfast why cache-clone',
    shows: /charlie/,
  },
  {
    status: 'task-failed',
    config: 'tasks:\n  backup: { run: "true", schedule: 1h, interrupted: leave }',
    cause: async (scene) => {
      await scene.type('rule only backup charlie');
      await scene.served.run('task', 'run', 'backup');
      scene.host('charlie').powerOff();
    },
    proposes: 'holdfast task history backup',
    shows: /charlie/,
  },
  {
    status: 'service-open',
    cause: async (scene) => {
      const body = { node: 'bravo', id: 'x1', service: 'ldap' };
      await new ControlClient({
        socket: scene.served.socket(),
        by: 'ann',
        timeoutMs: 60_000,
      }).changeSection('services', 'register', body);
      vi.stubEnv(
        'VISUAL',
        `sed -i '$a services: { ldap: { at: [10.0.0.31:389], check: { tcp: false } } }'`,
      );
      await scene.type('config edit');
    },
    before: () => vi.stubEnv('VISUAL', `sed -i 's/ldap: {/& open: true,/'`),
    proposes: 'holdfast config edit',
  },
  {
    status: 'discovery-open',
    config: 'discovery: { listen: [eth0] }',
    before: () => vi.stubEnv('VISUAL', `sed -i -E 's/listen: (.eth0.)/listen-for: { dns: \\1 }/'`),
    proposes: 'holdfast config edit',
  },
  {
    status: 'legacy-http',
    shape: { level: 10 },
    config: 'discovery: {}',
    cause: ['cluster upgrade --finish --yes'],
    proposes: 'holdfast set legacy-http=false',
  },
  {
    status: 'legacy-http',
    shape: { level: 10 },
    cause: async (scene) => {
      await scene.type('cluster upgrade --finish --yes');
      await scene.type('set legacy-http=true');
      const client = new ControlClient({
        socket: scene.served.socket(),
        by: 'ann',
        timeoutMs: 60_000,
      });
      await client.changeSection('legacy', 'seen', { kind: 'host', name: 'alpha.example.org' });
    },
    proposes: "holdfast set http-names='alpha.example.org' legacy-http=false",
  },
  {
    status: 'service-down',
    config: 'services:\n  shop: { of: db, port: 5432 }',
    cause: ['rule never db alpha', 'rule never db bravo', 'rule never db charlie'],
    proposes: 'holdfast service list shop',
    shows: /shop/,
  },
  {
    status: 'task-unfenced',
    ...fenced,
    config: `${byFencing}${allDevices}${backupTask}`,
    cause: async (scene) => {
      await scene.type('rule only backup charlie');
      await scene.served.run('task', 'run', 'backup');
      refuseFencing(scene, 'charlie');
    },
    proposes: 'once it is off: holdfast fence confirm charlie',
    answer: 'charlie',
  },
  {
    status: 'task-late',
    config: `${backupTask}rules:\n  - only: { resource: backup, nodes: [charlie] }`,
    cause: ['node standby charlie', 'task run backup'],
    proposes: 'holdfast why backup',
    shows: /standby/,
  },
  {
    status: 'coordination-servers',
    shape: { nodes: 1 },
    config: 'coordination: {}',
    proposes: 'holdfast help coordination',
    shows: /nodes/,
  },
  {
    status: 'no-leader',
    cause: (scene) => {
      for (const name of ['bravo', 'charlie']) scene.host(name).breakAgent(4000);
      scene.until('no-leader');
    },
    isBrief: true,
    proposes: 'holdfast quorum status',
    shows: /electing a leader/,
    repair: (scene) => scene.wait(5000),
  },
  {
    status: 'outdated',
    cause: (scene) => {
      scene.slowDisks(4500, 'alpha', 'bravo', 'charlie');
      void scene.cluster.ask(0, {
        kind: 'refresh',
        resource: undefined,
        node: undefined,
        by: 'test',
      });
      scene.until('outdated');
    },
    isBrief: true,
    proposes: 'holdfast doctor',
    shows: /has not received the latest changes/,
    repair: (scene) => scene.slowDisks(1, 'alpha', 'bravo', 'charlie'),
  },
  {
    status: 'peer-back',
    shape: { nodes: 2, resources: ['ip', 'web'].map(overlapping) },
    cause: async (scene) => {
      await scene.type('resource set site overlap=allowed', 'node role alpha learner');
      await scene.type('resource move site bravo');
      scene.wait(5000);
      scene.host('bravo').powerOff();
      scene.wait(10_000);
      scene.slowDisks(500, 'bravo');
      scene.host('bravo').powerOn();
      scene.until('peer-back');
    },
    isBrief: true,
    proposes: 'holdfast wait',
    before: (scene) => scene.slowDisks(1, 'bravo'),
  },
  {
    status: 'even-voters',
    shape: { nodes: 4 },
    cause: async (scene) => {
      scene.slowDisks(700, 'alpha', 'bravo', 'charlie', 'delta');
      await scene.served.run('node', 'role', 'delta', 'voter');
      scene.until('even-voters');
    },
    isBrief: true,
    proposes: 'holdfast quorum status',
    shows: /delta +voter/,
    repair: (scene) => scene.slowDisks(1, 'alpha', 'bravo', 'charlie', 'delta'),
  },
  {
    status: 'two-node',
    ...pair,
    config: `${devices('alpha', 'brave')}options: { two-node: true, takeover: fencing, on-lease-lost: keep }`,
    proposes: 'holdfast fence status',
    shows: /bravo/,
    repair: (scene) => scene.configure(pair.config),
  },
];
