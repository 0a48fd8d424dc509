import { sortedBy } from '../../base/order.ts';
import { commandFeatures } from '../feature-commands.ts';
import { wordsTopic } from './help-words.ts';

/** Topics of `holdfast help`: terms in the output of `status`, and what to do in an emergency. */
export const helpTopics: ReadonlyMap<string, readonly string[]> = new Map([
  ['words', wordsTopic],
  [
    'protection',
    [
      'Without a fence device or watchdog, a node that loses contact to the majority stops its resources itself (self-fencing). They start elsewhere only after the time for this has certainly passed, so that a network partition causes no split brain.',
      '',
      'One case remains: a host that freezes completely and wakes up later. Its kernel removes floating addresses on time. Other resources may continue for a moment after the freeze, and write to shared storage. A fence device or a watchdog closes this gap.',
      '',
      'With fence devices (holdfast fence create) a lost node is switched off. With takeover: fencing, its resources start elsewhere only after the device has confirmed that the power is off. holdfast fence status shows the devices and their last successful test; holdfast fence test tests all of them now. If no device can switch the node off: do it by hand, then run holdfast fence confirm NODE.',
    ],
  ],
  [
    'rules',
    [
      'prefer, avoid: a preference with a score; the node with the highest sum wins. never, only: mandatory. together (colocation), apart (anti-affinity): place a resource relative to another one, mandatory or with a score. order: starts first, stops last. ticket: runs only while the cluster holds the ticket.',
      '',
      'In a file: rules: [{ prefer: { resource: site, node: alpha } }, { order: { first: db, then: web } }]. A role may stand before a name (promoted db), an action in an order (promote db). Instead of a node: when: rack = r1 and memory >= 64. Ends by itself with until:, or on the command line with --for=2h.',
      '',
      'holdfast rule list shows each rule as a sentence, with its id; holdfast config check FILE does the same for a file. To see which rule was decisive: holdfast why RESOURCE --scores.',
    ],
  ],
  [
    'roles',
    [
      'view (group holdfast-view): read only, without secrets. register (holdfast-register): also register services. operate (holdfast-operate): move, restart, stop and start, standby, maintenance. configure (holdfast-configure): the whole configuration. admin (holdfast, and root): everything.',
      '',
      'usermod -aG holdfast-operate ann gives a role on one node, from the next login on. A user with the role configure can run any program as root on every node, because resources are such programs.',
      '',
      'holdfast audit shows who changed what, and which requests were denied.',
    ],
  ],
  ...sortedBy(
    commandFeatures.flatMap(({ topics = {} }) => Object.entries(topics)),
    ([topic]) => topic,
  ),
  [
    'files',
    [
      '/etc/holdfast: certificate and key of the node. /var/lib/holdfast: its log, snapshots, and the decisions that it made as leader. /run/holdfast: the control sockets, one for each role (holdfast help roles). Log messages are in the journal: journalctl -u holdfast.',
      '',
      'Environment: HOLDFAST_SOCKET (another control socket), NO_COLOR (no colours).',
    ],
  ],
]);
