import { fileSettings } from './files.ts';
import { healthSettings } from './health.ts';
import { replicateSettings } from './replicate.ts';
import { updateSettings } from './update.ts';

/** Settings that primitives, groups, clones and bundles share, and that `defaults` can give all resources. */
export const resourceSettings = {
  stopped: { type: 'flag', default: false, omitted: true, means: '`true`: keep it stopped' },
  promoted: {
    type: 'flag',
    means: '`false`: it runs, and no copy of it is promoted',
  },
  managed: {
    type: 'flag',
    default: true,
    pacemaker: 'is-managed',
    means: '`false`: the cluster monitors it, and never starts or stops it',
  },
  maintenance: {
    type: 'flag',
    default: false,
    pacemaker: 'maintenance',
    means:
      'the cluster [keeps its hands off](../guides/maintenance.md), even if the node is cut off',
  },
  priority: {
    integer: [-1_000_000, 1_000_000],
    default: 0,
    pacemaker: 'priority',
    means: 'resources with a higher priority are placed first',
  },
  stickiness: {
    integer: [-1_000_000, 1_000_000],
    otherwise: 'that of the cluster',
    pacemaker: 'resource-stickiness',
    means: 'score for staying on its node',
  },
  returnAfterMs: {
    key: 'return-after',
    duration: ['1s', '1d'],
    otherwise: 'none; `10s` with `keep-connections`',
    since: 16,
    means:
      'delay before a failback: it returns to a node that it prefers only after that node has been back for this time ([more](../concepts/placement.md#a-delay-before-a-failback))',
  },
  drainMs: {
    key: 'drain',
    duration: ['0s', '1h'],
    otherwise: '`30s`; `2s` for a service that runs only once',
    since: 20,
    means:
      'for a floating address, its group or its server: time that open connections get in a [planned move](../guides/planned-moves.md). `0s`: none',
  },
  keepConnections: {
    key: 'keep-connections',
    type: 'flag',
    default: false,
    omitted: true,
    since: 16,
    means:
      '`true`, for a floating address or its group: connections through NAT and a stateful firewall survive a failover ([more](../guides/gateways.md#connections-through-nat))',
  },
  restarts: {
    integer: [0, 1_000_000],
    words: ['unlimited'],
    default: 3,
    pacemaker: 'migration-threshold',
    means: 'restarts on the same node within `failure-window` before it moves; or `unlimited`',
  },
  failureWindowMs: {
    key: 'failure-window',
    duration: ['1s', '30d'],
    words: ['forever'],
    default: '10min',
    pacemaker: 'failure-timeout',
    means: 'older failures do not count; `forever`: they count until a clean-up',
  },
  patienceMs: {
    key: 'patience',
    duration: ['0s', '2min'],
    otherwise: 'follows the cost of a restart',
    since: 18,
    means:
      'how long the cluster waits for its silent node, for a lost carrier or for an answer to `health` before it restarts or moves it; `0s`: no extra wait ([more](../concepts/hiccups.md#patience))',
  },
  onManualStop: {
    key: 'on-manual-stop',
    choice: ['hold', 'restart'],
    otherwise: '`hold`',
    since: 28,
    means:
      'effect of `systemctl stop` on its unit: `hold` (it stays down until you start it) or `restart` (the stop counts as a failure) ([more](../guides/systemctl.md))',
  },
  critical: {
    type: 'flag',
    default: true,
    pacemaker: 'critical',
    means: '`false`: its failures do not move the resources that are placed with it',
  },
  independent: {
    type: 'flag',
    default: false,
    omitted: true,
    since: 15,
    means:
      '`true`: the later members of its group do not wait for it, and keep running while it restarts or is stopped ([more](#independent-members))',
  },
  needs: {
    choice: ['nothing', 'quorum', 'fencing', 'unfencing'],
    pacemaker: 'requires',
    means:
      'condition for its start: `nothing`, `quorum`, `fencing` (lost nodes are fenced) or `unfencing`. With `nothing` or `quorum` it waits until a lost node must have stopped it, and needs a proof only if it is `unstoppable`',
  },
  onLeaseLost: {
    key: 'on-lease-lost',
    choice: ['pause', 'stop', 'demote', 'keep'],
    newer: ['pause'],
    wordsSince: 18,
    otherwise: 'that of the cluster',
    means:
      'effect of a lost lease: [`pause`](../concepts/hiccups.md#the-pause), `stop`, `demote` (promoted copies are demoted) or `keep` (it continues, and moves only once its node is proven off) ([more](../reference/special-cases-fencing.md#what-a-lost-lease-does))',
  },
  acceptSplitBrain: {
    key: 'accept-split-brain',
    type: 'flag',
    default: false,
    omitted: true,
    since: 5,
    means:
      '`true`: it may start on another node without [fencing](../concepts/protection.md#what-the-end-of-the-lease-cannot-stop), although a node that is cut off cannot stop it',
  },
  overlap: {
    choice: ['allowed', 'never'],
    default: 'never',
    since: 5,
    means:
      '`allowed`: two nodes may run it for a moment, so another node starts it as soon as its node is lost, without waiting until that one has stopped it ([more](../guides/two-nodes.md#stateless-services)). Only for services that write no shared data',
  },
  data: {
    choice: ['local', 'shared', 'disposable'],
    otherwise: 'it stays with its data, with a warning',
    since: 15,
    means:
      '`local` (it stays on the node of its data), `shared` (the data is on shared or replicated storage) or `disposable` (it may begin empty on another node). Without it, a service in which holdfast has found data stays on its node ([more](../guides/data.md))',
  },
  replicate: {
    map: replicateSettings as typeof replicateSettings,
    short: 'paths',
    since: 29,
    means:
      'directories that follow a resource or group, because each write reaches two nodes ([more](../guides/replicate.md))',
  },
  multiplyActive: {
    key: 'multiply-active',
    choice: ['restart', 'stop', 'block', 'stop-unexpected'],
    default: 'restart',
    pacemaker: 'multiple-active',
    means:
      'if it is active more than once: `restart` stops all and starts one, `stop` stops all, `block` changes nothing, `stop-unexpected` stops all but the right one',
  },
  migrate: {
    type: 'flag',
    default: false,
    pacemaker: 'allow-migrate',
    means:
      '`true` or `{ timeout, on-fail }`: it moves live, without a stop, if its agent supports that',
  },
  autoMemory: {
    key: 'auto-memory',
    type: 'flag',
    default: false,
    omitted: true,
    since: 12,
    means:
      '`true`: a `VirtualDomain` uses the `memory` that its definition names, in MiB ([more](../../examples/virtual-machine/README.md#memory))',
  },
  unhealthyNodes: {
    key: 'unhealthy-nodes',
    type: 'flag',
    default: false,
    omitted: true,
    pacemaker: 'allow-unhealthy-nodes',
    means: '`true`: it ignores the health of nodes',
  },
  files: {
    map: fileSettings as typeof fileSettings,
    since: 16,
    means:
      'the files and the test with which each node proves that it could take over; only for a primitive ([more](../guides/files.md))',
  },
  fit: {
    map: {
      lag: {
        amount: ['size', 'time'],
        means:
          'a replica of PostgreSQL may be behind its primary by this much: `16MB` of its log, or `10s` ([more](../concepts/fit.md))',
      },
      diskFree: {
        key: 'disk-free',
        amount: ['share', 'size'],
        means: 'the file system of `path` has at least this much free: `5%` or `2GB`',
      },
      path: {
        type: 'text',
        otherwise: 'the data directory in `with`, or else `/`',
        means: 'directory with the data of the copy, for `lag` and `disk-free`',
      },
      memoryFree: {
        key: 'memory-free',
        amount: ['share', 'size'],
        means: 'the node has at least this much memory available: `5%` or `500MB`',
      },
      check: {
        type: 'text',
        minLength: 1,
        maxLength: 10_000,
        means:
          'line for `/bin/sh`, run as root on the node of the copy: exit code 0 says that it is fit; otherwise its first line of output is the reason',
      },
      everyMs: {
        key: 'every',
        duration: ['500ms', '1h'],
        default: '1s',
        means: 'time between two checks. Two bad ones in a row make a copy unfit',
      },
      forMs: {
        key: 'for',
        duration: ['0s', '1d'],
        default: '10s',
        means: 'a copy is used again after all conditions have held for this time',
      },
      demote: {
        type: 'flag',
        default: true,
        omitted: true,
        since: 9,
        means: '`false`: a promoted copy that is not fit remains promoted',
      },
    },
    since: 8,
    means:
      'conditions for each copy: one that does not meet them gets no clients, and is not promoted ([more](../concepts/fit.md))',
  },
  health: {
    map: healthSettings as typeof healthSettings,
    short: 'check',
    since: 14,
    means:
      'how the cluster asks whether the service answers: a port, a path, a URL or a command ([more](../concepts/health.md))',
  },
  update: {
    map: updateSettings as typeof updateSettings,
    short: 'copiesMax',
    since: 16,
    means:
      'how its copies take a change or a restart: a number that restart at the same time, or `all` ([more](../guides/rolling-updates.md))',
  },
  reinit: {
    choice: ['manual', 'auto'],
    otherwise: '`manual`',
    since: 18,
    means:
      'for `ocf:heartbeat:pgsql`. `auto`: a copy that cannot follow the primary gets its data without `holdfast resource reinit` ([more](../../examples/postgresql-ocf/README.md#after-the-failure-of-a-primary))',
  },
  more: { key: 'meta', type: 'texts', means: 'further settings, passed on to the agent' },
} as const;
