import { describe, expect, test } from 'vitest';
import type { Happening } from '../../src/model/event.ts';
import { happeningText } from '../../src/model/event-text.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const local = { node: alpha, report: 1 };
const web = instanceId('web');

/** One of each kind: a missing one does not compile. */
const all: { readonly [K in Happening['kind']]: [Happening & { readonly kind: K }, string] } = {
  'contact-lost': [
    { kind: 'contact-lost', ...local, peers: [{ node: bravo, incarnation: 4, silentMs: 480 }] },
    'alpha has lost contact with bravo and has no quorum (last heard 480 ms before)',
  ],
  'lease-ended': [
    {
      kind: 'lease-ended',
      ...local,
      incarnation: 3,
      stopped: [web],
      demoted: [instanceId('db:1')],
    },
    'alpha has lost its lease: it stops web and demotes db:1',
  ],
  'alone-begun': [
    { kind: 'alone-begun', ...local, peer: bravo, hasBooted: false },
    'alpha continues without bravo, with the resources that may overlap',
  ],
  'alone-ended': [
    { kind: 'alone-ended', ...local, stopped: [web] },
    'alpha is no longer alone: it stops web to join again',
  ],
  'alone-started': [
    { kind: 'alone-started', ...local, instance: web, reason: undefined },
    'web is started on alpha (without a quorum)',
  ],
  resumed: [
    { kind: 'resumed', ...local, instance: web, action: 'start', downMs: 23_000 },
    'web runs on alpha, which had lost its lease 23 s before',
  ],
  'alone-stopped': [
    { kind: 'alone-stopped', ...local, instance: web },
    'stop web on alpha (without a quorum)',
  ],
  'alone-failed': [
    { kind: 'alone-failed', ...local, instance: web, action: 'exit', exitCode: 7, text: 'killed' },
    'web died on alpha: killed (without a quorum)',
  ],
  'node-reset': [
    { kind: 'node-reset', ...local, cause: 'fault', reason: 'process 7 (dd) did not stop in time' },
    'alpha reset itself: process 7 (dd) did not stop in time',
  ],
  'events-dropped': [
    { kind: 'events-dropped', ...local, count: 12 },
    '12 events of alpha are missing here: it was without a quorum for too long',
  ],
  'cluster-created': [
    { kind: 'cluster-created', name: 'demo', node: alpha },
    'cluster demo created on alpha',
  ],
  'cluster-stopping': [{ kind: 'cluster-stopping', by: 'root' }, 'root stopped the whole cluster'],
  'cluster-starting': [{ kind: 'cluster-starting', by: 'root' }, 'root started the cluster again'],
  'join-refused': [
    { kind: 'join-refused', node: alpha, text: 'the join token has expired' },
    'a request to join as alpha was refused: the join token has expired',
  ],
  'links-changed': [
    { kind: 'links-changed', node: alpha, links: ['net0=10.0.0.1', 'net2=10.2.0.1:7401'] },
    'the addresses of alpha are now net0=10.0.0.1, net2=10.2.0.1:7401',
  ],
  'program-changed': [
    { kind: 'program-changed', node: alpha, version: '2.0.0', level: 2 },
    'alpha now runs version 2.0.0',
  ],
  'level-raised': [
    { kind: 'level-raised', level: 2, by: 'root' },
    'root raised the feature level to 2: nodes with older versions can no longer join',
  ],
  'clock-set': [
    { kind: 'clock-set', node: alpha, byMs: -86_400_000 },
    'alpha, the leader, set the clock of the cluster: all times moved back by 24 h',
  ],
  'node-added': [{ kind: 'node-added', node: alpha }, 'alpha was admitted to the cluster'],
  'node-removed': [{ kind: 'node-removed', node: alpha }, 'alpha was removed from the cluster'],
  'node-joined': [
    { kind: 'node-joined', node: alpha, incarnation: 5 },
    'alpha joined (incarnation 5)',
  ],
  'node-left': [
    { kind: 'node-left', node: alpha, incarnation: 5 },
    'alpha left the cluster after stopping its resources',
  ],
  'node-leaving': [
    { kind: 'node-leaving', node: alpha, incarnation: 5 },
    'alpha is leaving the cluster: its resources move away first',
  ],
  'node-behind': [
    { kind: 'node-behind', node: alpha, cause: 'leader-stream' },
    'alpha is behind (it has no working TCP connection to the leader): it gets no new resources',
  ],
  'node-caught-up': [
    { kind: 'node-caught-up', node: alpha },
    'alpha has caught up: it gets resources again',
  ],
  'node-stays': [
    { kind: 'node-stays', node: alpha, incarnation: 5 },
    'alpha is no longer leaving: it stays in the cluster',
  ],
  'node-lost': [
    { kind: 'node-lost', node: alpha, incarnation: 5 },
    'alpha is lost: its heartbeats do not reach a majority of the voters',
  ],
  'node-down': [
    { kind: 'node-down', node: alpha, incarnation: 5, proof: 'lease' },
    'alpha is down: its lease has ended, so its resources count as stopped',
  ],
  'went-alone': [
    { kind: 'went-alone', node: alpha, peer: nodeId('bravo'), proof: 'confirmed', by: 'root' },
    'alpha continues alone: bravo is off, root confirmed it',
  ],
  'fence-wanted': [
    { kind: 'fence-wanted', node: alpha, action: 'reboot', cause: { kind: 'lost' }, by: 'cluster' },
    'alpha must be fenced (reboot): it is lost, and its resources may still be running',
  ],
  'fence-begun': [
    { kind: 'fence-begun', node: alpha, device: 'ipmi', action: 'off', runner: nodeId('bravo') },
    'ipmi switches alpha off, run by bravo',
  ],
  'fence-done': [
    { kind: 'fence-done', node: alpha, device: 'ipmi', action: 'off', text: 'it says off' },
    'ipmi switched alpha off: it says off',
  ],
  'fence-tried': [
    { kind: 'fence-tried', node: alpha, device: 'ipmi', action: 'off', text: 'wrong password' },
    'ipmi did not switch alpha off: wrong password',
  ],
  'fence-failed': [
    { kind: 'fence-failed', node: alpha, text: 'ipmi: wrong password' },
    'alpha could not be fenced: ipmi: wrong password',
  ],
  'fence-void': [
    { kind: 'fence-void', node: alpha, text: 'it has joined again' },
    'alpha no longer needs fencing: it has joined again',
  ],
  'fence-device-failed': [
    { kind: 'fence-device-failed', device: 'ipmi', node: alpha, text: 'wrong password' },
    'fence device ipmi does not answer alpha: wrong password',
  ],
  'fence-device-mended': [
    { kind: 'fence-device-mended', device: 'ipmi', node: alpha, text: 'answers for bravo' },
    'fence device ipmi answers alpha again: answers for bravo',
  ],
  'leader-elected': [
    { kind: 'leader-elected', node: alpha, term: 3 },
    'alpha is the leader (term 3)',
  ],
  'voters-changed': [
    { kind: 'voters-changed', voters: [alpha, nodeId('bravo')] },
    'the voters are alpha, bravo',
  ],
  configured: [
    { kind: 'configured', version: 7, by: 'ann', text: 'resource stop web' },
    'configuration 7 by ann: resource stop web',
  ],
  ordered: [
    {
      kind: 'ordered',
      decision: 1,
      order: 2,
      action: 'start',
      instance: web,
      node: alpha,
      reason: { rule: 'should-run', resource: resourceId('web') },
    },
    'start web on alpha, because web should run',
  ],
  done: [
    {
      kind: 'done',
      order: 2,
      action: 'start',
      instance: web,
      node: alpha,
      outcome: 'started',
      durationMs: 41.6,
    },
    'web is started on alpha (42 ms)',
  ],
  failed: [
    { kind: 'failed', instance: web, node: alpha, action: 'exit', exitCode: 1, text: 'killed' },
    'web died on alpha: killed',
  ],
  forced: [
    { kind: 'forced', instance: web, node: alpha, text: 'device busy' },
    'web did not stop on alpha (device busy): its remaining processes were killed',
  ],
  degraded: [
    { kind: 'degraded', instance: web, node: alpha, text: 'load is high' },
    'web is degraded on alpha: load is high',
  ],
  unanswered: [
    {
      kind: 'unanswered',
      resource: resourceId('site'),
      node: alpha,
      isCopy: false,
      forMs: 1000,
      step: 'move',
      text: 'connection refused',
      askedBy: [bravo],
      isOutside: true,
    },
    'site on alpha does not answer other nodes (bravo): connection refused. It moves',
  ],
  answered: [
    {
      kind: 'answered',
      resource: resourceId('site'),
      node: alpha,
      isCopy: false,
      downMs: 1240,
      agoMs: 0,
    },
    'site answers on alpha, after 1.2 s without answers',
  ],
  'update-turn': [
    { kind: 'update-turn', resource: resourceId('webs'), node: alpha },
    'the update of webs begins on alpha',
  ],
  'update-passed': [
    { kind: 'update-passed', resource: resourceId('webs'), node: alpha },
    'the update of webs is done on alpha',
  ],
  'update-halted': [
    {
      kind: 'update-halted',
      resource: resourceId('webs'),
      text: 'web died on alpha',
      isBack: true,
    },
    'the update of webs has stopped, and goes back: web died on alpha',
  ],
  'update-ended': [
    { kind: 'update-ended', resource: resourceId('webs') },
    'the update of webs is finished',
  ],
  'brake-released': [
    { kind: 'brake-released', resource: resourceId('site'), node: alpha },
    'site on alpha is restarted or moved again if it stops answering',
  ],
  fitness: [
    { kind: 'fitness', instance: web, node: alpha, text: 'it is 24 MB behind its primary' },
    'web on alpha is not fit: it is 24 MB behind its primary',
  ],
  'notice-late': [
    {
      kind: 'notice-late',
      type: 'pre',
      action: 'stop',
      instance: web,
      node: alpha,
      silent: [nodeId('beta'), nodeId('gamma')],
    },
    'copies on beta, gamma did not finish the notify action before stop web on alpha in time: the cluster continues without them',
  ],
  disarmed: [
    { kind: 'disarmed', by: 'ann', manager: 'keepalived' },
    'ann left the resources to keepalived: the cluster only watches',
  ],
  arming: [
    { kind: 'arming', by: 'ann' },
    'ann arms the cluster: it waits until all nodes have probed their resources',
  ],
  armed: [{ kind: 'armed' }, 'the cluster is armed: it starts, stops and recovers resources'],
  adopted: [
    { kind: 'adopted', instance: web, node: alpha },
    'web was taken over on alpha without a restart',
  ],
  mended: [
    { kind: 'mended', instance: web, node: alpha, report: 7, text: 'it was set again' },
    'web was repaired on alpha: it was set again',
  ],
  asked: [
    { kind: 'asked', by: 'ann', what: 'move', resource: resourceId('web'), node: alpha },
    'ann requested: move web to alpha',
  ],
  'ticket-granted': [
    { kind: 'ticket-granted', ticket: 'west', by: 'ann' },
    'ticket west was granted by ann',
  ],
  'ticket-revoked': [
    { kind: 'ticket-revoked', ticket: 'west', by: 'ann' },
    'ticket west was revoked by ann',
  ],
  'ticket-standby': [
    { kind: 'ticket-standby', ticket: 'west', by: 'ann' },
    'ticket west was put on standby by ann',
  ],
  'alert-failed': [
    { kind: 'alert-failed', alert: 'ops', text: 'no such host' },
    'alert ops could not be sent: no such host',
  ],
  'files-pushed': [
    { kind: 'files-pushed', resource: resourceId('web'), node: alpha, by: 'ann' },
    'ann pushes the files of web from alpha',
  ],
  'files-taken': [
    { kind: 'files-taken', resource: resourceId('web'), node: alpha, text: '1 change, reloaded' },
    'alpha has the pushed files of web: 1 change, reloaded',
  ],
  'files-not-taken': [
    {
      kind: 'files-not-taken',
      resource: resourceId('web'),
      node: alpha,
      text: 'a disk is full there',
    },
    'the push of the files of web has failed on alpha: a disk is full there',
  ],
  'alert-mended': [{ kind: 'alert-mended', alert: 'ops' }, 'alert ops works again'],
  'coordination-serves': [
    { kind: 'coordination-serves', node: alpha, reason: undefined },
    'the coordination service runs on alpha',
  ],
  'coordination-fails': [
    { kind: 'coordination-fails', node: alpha, reason: 'the disk is full' },
    'the coordination service does not serve clients on alpha: the disk is full',
  ],
  'coordination-restored': [
    { kind: 'coordination-restored', node: alpha, by: 'ann' },
    'ann restored the data of the coordination service from a backup on alpha',
  ],
  'coordination-reset': [
    { kind: 'coordination-reset', by: 'ann' },
    'ann deleted all data of the coordination service',
  ],
  'service-maintenance': [
    { kind: 'service-maintenance', service: 'web', node: alpha, text: 'new disk', by: 'ann' },
    'ann put service web on alpha into maintenance: new disk',
  ],
  'service-address': [
    {
      kind: 'service-address',
      service: 'ldap',
      address: '192.0.2.31:389',
      text: 'refused',
      nodes: [alpha, nodeId('bravo')],
    },
    'ldap at 192.0.2.31:389 does not answer alpha and bravo: refused',
  ],
  'service-removed': [
    {
      kind: 'service-removed',
      service: 'cart',
      node: alpha,
      id: 'cart-1',
      check: 'ttl',
      criticalMs: 60_000,
    },
    'cart-1 (cart) on alpha was removed from the services: ttl was critical for 60 s',
  ],
  'task-failed': [
    { kind: 'task-failed', task: resourceId('backup'), node: alpha, run: 7, text: 'disk full' },
    'task backup failed on alpha: disk full',
  ],
  'provider-news': [
    {
      kind: 'provider-news',
      resource: resourceId('ip'),
      node: nodeId('alpha'),
      text: 'OVH sends 192.0.2.1 to alpha',
    },
    'ip: OVH sends 192.0.2.1 to alpha',
  ],
  'task-works': [{ kind: 'task-works', task: resourceId('backup') }, 'task backup works again'],
  'alert-test': [
    { kind: 'alert-test', alert: 'ops', node: alpha, by: 'ann' },
    'this is a test of alert ops from alpha, requested by ann; no action is needed',
  ],
  'wish-ended': [
    { kind: 'wish-ended', resource: resourceId('web'), fulfilled: false },
    'the requested move or restart of web cannot be done',
  ],
  refused: [{ kind: 'refused', text: 'bravo owns it' }, 'refused: bravo owns it'],
};

test('a node that is down names the resources that may still run there', () => {
  const outlasting = ['vm', 'disk'].map(resourceId);
  const what = { kind: 'node-down', node: alpha, incarnation: 5, proof: 'lease' } as const;
  expect(happeningText({ ...what, outlasting })).toBe(
    'alpha is down: its lease has ended, so its resources count as stopped except vm and disk, which may still run there',
  );
});

describe('the sentence of an event', () => {
  for (const [kind, [what, text]] of Object.entries(all)) {
    test(`says what happened: ${kind}`, () => {
      expect(happeningText(what)).toBe(text);
    });
  }

  test('a failed operation tells its exit code, a clean-up its scope', () => {
    expect(
      happeningText({
        kind: 'failed',
        instance: web,
        node: alpha,
        action: 'start',
        exitCode: 5,
        text: 'nginx is not installed',
      }),
    ).toBe('start of web failed on alpha (exit code 5): nginx is not installed');
    expect(
      happeningText({
        kind: 'asked',
        by: 'ann',
        what: 'cleanup',
        resource: undefined,
        node: alpha,
      }),
    ).toBe('ann requested: cleanup all resources on alpha');
  });
});
