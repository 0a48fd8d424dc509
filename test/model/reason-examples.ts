import { INFINITY_SCORE } from '../../src/model/config.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import type { Reason } from '../../src/model/reason.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const web = resourceId('web');
const ip = resourceId('ip');
const instance = instanceId('web');
const then = web;
const failedStop = { instance, node: alpha, action: 'stop', text: 'device busy' };

/** One of each rule: a rule without an example does not compile. */
export const reasonExamples: { readonly [R in Reason['rule']]: readonly [Reason, string] } = {
  'new-member': [{ rule: 'new-member', node: alpha }, 'alpha has no probe results yet'],
  'not-probed': [
    { rule: 'not-probed', resource: web, node: alpha },
    'web has not been probed on alpha yet',
  ],
  'copy-awaited': [
    { rule: 'copy-awaited', resource: web, nodes: [alpha], afterMs: 900_000 },
    'web gets another copy when the one on alpha has been missing for 15 min',
  ],
  'copy-replaced': [
    { rule: 'copy-replaced', resource: web, node: alpha },
    'it replaces the copy of web on alpha, which has been missing for too long',
  ],
  'should-run': [{ rule: 'should-run', resource: web }, 'web should run'],
  'intended-stop': [{ rule: 'intended-stop', resource: web }, 'web is set to stopped'],
  removed: [{ rule: 'removed', resource: web }, 'web is no longer in the configuration'],
  'node-lost': [{ rule: 'node-lost', node: alpha }, 'alpha is lost'],
  'node-left': [{ rule: 'node-left', node: alpha }, 'alpha has left the cluster'],
  'node-standby': [{ rule: 'node-standby', node: alpha }, 'alpha is on standby'],
  'node-unsteady': [
    { rule: 'node-unsteady', node: alpha, losses: 3, untilMs: 0 },
    'alpha was lost 3 times within an hour, too often to get resources now',
  ],
  unanswered: [
    { rule: 'unanswered', resource: web, node: alpha, text: 'status 500', score: 40_000 },
    'web did not answer on alpha (status 500)',
  ],
  'not-connected': [
    { rule: 'not-connected', node: alpha, device: 'eth1', score: 100_000 },
    'no carrier on eth1 of alpha',
  ],
  disruption: [
    { rule: 'disruption', what: 'node reboot alpha', by: 'root' },
    'root has just begun "node reboot alpha"',
  ],
  'return-after': [
    { rule: 'return-after', node: alpha, afterMs: 30_000, score: 4000 },
    'alpha has not been back for 30s yet (return-after)',
  ],
  'not-ready': [
    {
      rule: 'not-ready',
      node: alpha,
      resource: web,
      text: 'there is no unit nginx.service',
      score: 10_000,
    },
    'alpha is not ready for web (there is no unit nginx.service)',
  ],
  'node-behind': [
    { rule: 'node-behind', node: alpha, cause: 'disk-hangs' },
    'alpha is behind (its disk does not complete writes)',
  ],
  'node-leaving': [{ rule: 'node-leaving', node: alpha }, 'alpha is leaving the cluster'],
  'node-maintenance': [{ rule: 'node-maintenance', node: alpha }, 'alpha is in maintenance'],
  'cluster-maintenance': [{ rule: 'cluster-maintenance' }, 'the cluster is in maintenance'],
  'resource-maintenance': [
    { rule: 'resource-maintenance', resource: web },
    'web is in maintenance',
  ],
  unmanaged: [{ rule: 'unmanaged', resource: web }, 'web is not managed by the cluster'],
  witness: [{ rule: 'witness', node: alpha }, 'alpha is configured as a witness'],
  'not-joined': [{ rule: 'not-joined', node: alpha }, 'alpha is not online'],
  failed: [
    { rule: 'failed', instance, node: alpha, action: 'monitor', text: 'no answer' },
    'web failed on alpha (monitor: no answer)',
  ],
  'too-many-failures': [
    {
      rule: 'too-many-failures',
      resource: web,
      node: alpha,
      failures: 4,
      windowMs: 600_000,
      untilMs: 0,
      last: { action: 'start', text: 'port 80 is in use' },
    },
    'web failed 4 times on alpha within 10 min (start: port 80 is in use)',
  ],
  unusable: [
    { rule: 'unusable', resource: web, node: alpha, exitCode: 5, text: 'nginx', untilMs: 0 },
    'web cannot run on alpha (not installed: nginx)',
  ],
  blocked: [
    { rule: 'blocked', instance, node: alpha, text: 'device busy' },
    'web could not be stopped on alpha and may still be running there (device busy)',
  ],
  location: [
    { rule: 'location', id: 'l', node: alpha, score: -INFINITY_SCORE },
    'rule l forbids alpha',
  ],
  'not-allowed': [
    { rule: 'not-allowed', resource: web, node: alpha },
    'no rule allows web on alpha',
  ],
  colocation: [
    { rule: 'colocation', id: 'c', dependent: web, primary: ip, score: INFINITY_SCORE },
    'web must be with ip (rule c)',
  ],
  group: [
    { rule: 'group', group: resourceId('g'), member: web, waitsFor: ip },
    'web needs ip in group g',
  ],
  'warm-standby': [
    { rule: 'warm-standby', group: resourceId('g'), member: web, node: alpha },
    'web of group g does not work on alpha',
  ],
  order: [{ rule: 'order', id: 'o', first: ip, then }, 'rule o starts ip before web'],
  'no-rest': [
    { rule: 'no-rest', resource: web },
    'the rules would keep moving web, so the cluster holds it on one node',
  ],
  'order-cycle': [{ rule: 'order-cycle', resource: web }, 'the order rules of web form a cycle'],
  stickiness: [{ rule: 'stickiness', node: alpha, score: 1 }, 'it was on alpha before'],
  balance: [{ rule: 'balance', node: alpha }, 'alpha has the lowest load'],
  'better-node': [
    { rule: 'better-node', from: alpha, to: bravo, because: { rule: 'node-standby', node: alpha } },
    'bravo is preferred over alpha: alpha is on standby',
  ],
  update: [
    { rule: 'update', resource: web, node: alpha, score: 30_000 },
    'web is being updated on alpha',
  ],
  'restart-asked': [{ rule: 'restart-asked', resource: web }, 'a restart of web was requested'],
  'moved-by-hand': [
    { rule: 'moved-by-hand', resource: web, to: bravo },
    'a move of web to bravo was requested',
  ],
  'config-changed': [
    { rule: 'config-changed', resource: web },
    'the configuration of web has changed',
  ],
  'active-twice': [
    { rule: 'active-twice', instance, nodes: [alpha, bravo] },
    'web was found running on alpha and bravo at the same time',
  ],
  'waits-for-probe': [
    { rule: 'waits-for-probe', resource: web, nodes: [alpha] },
    'the probe of web on alpha has not finished yet',
  ],
  'waits-for-lost-node': [
    { rule: 'waits-for-lost-node', resource: web, node: alpha },
    'alpha is lost and may still be running web',
  ],
  'runs-everywhere': [
    { rule: 'runs-everywhere', resource: web },
    'web is a clone: its copies stay on their nodes',
  ],
  'no-node': [
    {
      rule: 'no-node',
      resource: web,
      refusals: [
        { node: alpha, because: { rule: 'node-lost', node: alpha } },
        { node: bravo, because: { rule: 'node-standby', node: bravo } },
      ],
    },
    'no node can run web: alpha is lost; bravo is on standby',
  ],
  'clone-limit': [{ rule: 'clone-limit', resource: web, max: 1 }, 'web may have at most 1 copy'],
  'no-quorum': [
    { rule: 'no-quorum', policy: 'stop' },
    'there is no quorum, and without quorum all resources must stop here',
  ],
  'needs-fencing': [
    { rule: 'needs-fencing', node: alpha, resource: web },
    'alpha must be fenced before web may start elsewhere',
  ],
  'cannot-be-fenced': [
    { rule: 'cannot-be-fenced', node: alpha },
    'no fence device can fence alpha',
  ],
  'needs-unfencing': [
    { rule: 'needs-unfencing', node: alpha },
    'alpha must be unfenced before it may run resources',
  ],
  'fence-asked': [{ rule: 'fence-asked', node: alpha }, 'fencing of alpha was requested'],
  'failure-fences': [
    { rule: 'failure-fences', ...failedStop },
    'web failed on alpha (stop: device busy), so alpha must be fenced (on-fail)',
  ],
  'failure-blocks': [
    { rule: 'failure-blocks', ...failedStop },
    'web failed on alpha (stop: device busy), and is not recovered (on-fail: block)',
  ],
  'failure-stops': [
    { rule: 'failure-stops', ...failedStop },
    'web failed on alpha (stop: device busy), and stays stopped until a cleanup (on-fail: stop)',
  ],
  'failure-standby': [
    { rule: 'failure-standby', ...failedStop },
    'web failed on alpha (stop: device busy), which put alpha on standby (on-fail: standby)',
  ],
  'backs-off': [
    { rule: 'backs-off', resource: web, node: alpha, failures: 2, untilMs: 1000 },
    'web failed 2 times on alpha recently and is retried after increasing delays',
  ],
  'stop-all': [{ rule: 'stop-all' }, 'all resources are set to stopped (stop-all)'],
  'intended-role': [
    { rule: 'intended-role', resource: web, role: 'unpromoted' },
    'web is set to run unpromoted',
  ],
  ticket: [
    { rule: 'ticket', resource: web, ticket: 'berlin', state: 'revoked' },
    'web needs ticket berlin, which is revoked',
  ],
  'node-health': [
    { rule: 'node-health', node: alpha, attribute: '#health-disk', value: 'red', score: -5 },
    'the health of alpha is red (#health-disk)',
  ],
  capacity: [
    { rule: 'capacity', resource: web, node: alpha, attribute: 'memory', needed: 8, free: 2 },
    'web needs 8 memory, but only 2 are free on alpha',
  ],
  'shutdown-lock': [
    { rule: 'shutdown-lock', resource: web, node: alpha, untilMs: undefined },
    'web waits for alpha to come back from its shutdown (shutdown lock)',
  ],
  'not-searched': [
    { rule: 'not-searched', id: 'l', resource: web, node: alpha },
    'rule l forbids probes of web on alpha',
  ],
  'remote-offline': [
    { rule: 'remote-offline', node: alpha, connection: ip },
    'ip, the connection to alpha, does not run',
  ],
  'copies-per-node': [
    { rule: 'copies-per-node', resource: web, node: alpha, max: 2 },
    'alpha has the maximum of 2 copies of web',
  ],
  promotion: [
    { rule: 'promotion', instance, node: alpha, score: 100 },
    'the agent gives web on alpha a promotion score of 100',
  ],
  'data-elsewhere': [
    {
      rule: 'data-elsewhere',
      resource: web,
      node: alpha,
      owner: instance,
      places: [{ owner: instance, node: nodeId('bravo'), names: ['pages', '/srv/uploads'] }],
    },
    'web has its data only on bravo (volume pages and /srv/uploads)',
  ],
  'files-outdated': [
    { rule: 'files-outdated', resource: web, node: alpha },
    'alpha has missed a push of the files of web',
  ],
  'data-unchosen': [
    { rule: 'data-unchosen', resource: web },
    'it is not decided yet which node has the data of web',
  ],
  'no-fit-replica': [
    { rule: 'no-fit-replica', resource: web, node: alpha },
    'alpha has no fit replica of web',
  ],
  'data-outdated': [
    { rule: 'data-outdated', resource: resourceId('web'), node: alpha, current: [nodeId('bravo')] },
    'web has written on bravo without alpha, which may have old data',
  ],
  unfit: [
    { rule: 'unfit', instance, node: alpha, text: 'only 3 % of the disk is free' },
    `${instance} on alpha is not fit: only 3 % of the disk is free`,
  ],
  'not-promotable': [
    { rule: 'not-promotable', instance, node: alpha, score: -INFINITY_SCORE },
    'the agent does not allow web to be promoted on alpha (promotion score -INFINITY)',
  ],
  'promoted-limit': [
    { rule: 'promoted-limit', resource: web, max: 1 },
    'web may have at most 1 promoted copy',
  ],
  serialized: [
    { rule: 'serialized', id: 's', first: ip, then },
    'rule s does not let ip and web start or stop at the same time',
  ],
  'waits-for': [
    {
      rule: 'waits-for',
      resource: web,
      first: ip,
      action: 'start',
      because: { rule: 'unmanaged', resource: ip },
    },
    'ip is not managed by the cluster, so ip cannot be started',
  ],
  migrates: [
    { rule: 'migrates', resource: web, from: alpha, to: bravo },
    'web moves from alpha to bravo by live migration',
  ],
  'probe-again': [
    { rule: 'probe-again', resource: web, node: alpha },
    'a new probe of web on alpha was requested',
  ],
};
