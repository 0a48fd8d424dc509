import { featureStatuses } from '../api/feature-status.ts';
import { problemsOf } from '../api/problems.ts';
import { causeOf, type ProgressReport } from '../api/progress-report.ts';
import { quorumState } from '../api/quorum.ts';
import type { StatusReport } from '../api/requests.ts';
import { viewOf } from '../api/view/cluster-view.ts';
import { nodeViews } from '../api/view/node-view.ts';
import { resourceViews } from '../api/view/resource-view.ts';
import { seenStatus } from '../api/view/seen-status.ts';
import { primitiveOf } from '../model/ids.ts';
import { loadKinds } from '../model/nodes/load.ts';
import { fitResources } from '../model/resources/fitness.ts';

type Labels = Readonly<Record<string, string>>;

interface Sample {
  readonly labels?: Labels;
  readonly value: number;
}

/** Everything here is a state of now: a gauge. */
interface Metric {
  readonly name: string;
  readonly help: string;
  readonly samples: readonly Sample[];
}

/**
 * The state of a cluster, as one node sees it, in Prometheus' text format 0.0.4. Without an answer of the agent there
 * is only `holdfast_up 0`, so that old values are never taken for new ones.
 */
export function metricsText(status: StatusReport | undefined): string {
  const up = gauge('up', 'whether the agent of this node answers', flag(status !== undefined));
  const metrics = [up, ...(status === undefined ? [] : metricsOf(seenStatus(status)))];
  return metrics.map(metricText).join('');
}

function metricsOf(status: StatusReport): readonly Metric[] {
  const ofFeatures = featureStatuses.flatMap((feature) => feature.metrics?.(status) ?? []);
  const byName = Map.groupBy([...(status.metrics ?? []), ...ofFeatures], ({ name }) => name);
  const ofSections = [...byName].map(([name, samples]) =>
    many(name, samples[0]?.help ?? '', samples),
  );
  return [
    ...clusterMetrics(status),
    ...nodeMetrics(status),
    ...progressMetrics(status),
    ...hiccupMetrics(status),
    ...resourceMetrics(status),
    ...ofSections,
  ];
}

function clusterMetrics(status: StatusReport): readonly Metric[] {
  const { raft, lease, failover, cluster, self, version } = status;
  const problems = problemsOf(status);
  const severities = ['critical', 'warning', 'note'] as const;
  const info = { cluster, node: self, version };
  return [
    many('info', 'version and names of this node', [{ labels: info, value: 1 }]),
    gauge(
      'quorate',
      'whether this node follows a leader that a majority of the voters follows',
      flag(quorumState(status) === 'quorate'),
    ),
    gauge('leader', 'whether this node leads', flag(raft.leader === self)),
    gauge('term', 'term of the election', raft.term),
    gauge('applied_index', 'last entry of the log that this node has applied', raft.appliedIndex),
    gauge('commit_index', 'last entry of the log that is known to be committed', raft.commitIndex),
    gauge('lease_standing', 'whether this node may run exclusive resources', flag(lease.standing)),
    gauge('settled', 'whether no action is in progress or pending', flag(status.settled)),
    gauge('maintenance', 'whether the cluster is in maintenance', flag(status.options.maintenance)),
    gauge('configuration_version', 'version of the configuration', status.configVersion),
    gauge('detect_seconds', 'silence after which a node is lost', failover.detectMs / 1000),
    gauge(
      'takeover_seconds',
      'silence after which the resources of a lost node may start elsewhere',
      failover.takeoverMs / 1000,
    ),
    many(
      'problems',
      'problems in holdfast status, by severity',
      severities.map((severity) => ({
        labels: { severity },
        value: problems.filter((item) => item.severity === severity).length,
      })),
    ),
  ];
}

function hiccupMetrics({ facts }: StatusReport): readonly Metric[] {
  const samples = (field: 'count' | 'forMs' | 'pausedMs', unit: number): readonly Sample[] =>
    facts.members.map(({ node, hiccups }) => ({
      labels: { node },
      value: (hiccups?.[field] ?? 0) / unit,
    }));
  return [
    many(
      'node_hiccups',
      'hiccups after which the same processes of a node continued',
      samples('count', 1),
    ),
    many('node_hiccup_seconds', 'sum of their lengths', samples('forMs', 1000)),
    many(
      'node_paused_seconds',
      'the part of it in which its resources were paused',
      samples('pausedMs', 1000),
    ),
  ];
}

function nodeMetrics(status: StatusReport): readonly Metric[] {
  const nodes = nodeViews(status);
  const isGone = (name: string): boolean =>
    nodes.some(
      ({ node, state, runsUnknown }) => node === name && state === 'silent' && runsUnknown,
    );
  const links = status.links.map((item) => ({
    ...item,
    labels: { peer: item.peer, link: item.link },
  }));
  return [
    many(
      'node_state',
      'state of each node: 1 for the current state',
      nodes.map(({ node, state }) => ({ labels: { node, state }, value: 1 })),
    ),
    many(
      'node_online',
      'whether a node is a member, and not known to be silent',
      status.facts.members.map(({ node, presence }) => ({
        labels: { node },
        value: flag(presence === 'joined' && !isGone(node)),
      })),
    ),
    many(
      'node_load_ratio',
      'how busy a node is: CPU, memory, disk space and I/O',
      nodes.flatMap(({ node, load }) =>
        loadKinds.flatMap((kind) => {
          const percent = load[kind];
          return percent === undefined ? [] : [{ labels: { node, kind }, value: percent / 100 }];
        }),
      ),
    ),
    many(
      'link_up',
      'whether a path from this node to another one works',
      links.map(({ labels, up }) => ({ labels, value: flag(up) })),
    ),
    many(
      'link_loss_ratio',
      'share of packets lost on it',
      links.map(({ labels, lossPercent }) => ({ labels, value: lossPercent / 100 })),
    ),
    many(
      'link_rtt_seconds',
      'round-trip time on it',
      links.flatMap(({ labels, rttMs }) =>
        rttMs === undefined ? [] : [{ labels, value: rttMs / 1000 }],
      ),
    ),
  ];
}

function progressMetrics(status: StatusReport): readonly Metric[] {
  const { progress = [] } = status;
  const samples = (read: (report: ProgressReport) => number | undefined): readonly Sample[] =>
    progress.flatMap((report) => {
      const value = read(report);
      return value === undefined ? [] : [{ labels: { node: report.node }, value }];
    });
  return [
    many(
      'node_behind',
      'whether a node says in its heartbeats that it cannot work',
      samples(({ node }) => flag(causeOf(status, node) !== undefined)),
    ),
    many(
      'node_applied_index',
      'last entry of the log that a node has applied',
      samples(({ appliedIndex }) => appliedIndex),
    ),
    many(
      'node_facts_age_seconds',
      'age of what this node knows about the resources of a node',
      samples(({ ageMs }) => (ageMs === undefined ? undefined : ageMs / 1000)),
    ),
  ];
}

function resourceMetrics(status: StatusReport): readonly Metric[] {
  const views = resourceViews(status).filter(({ kind }) => kind === 'primitive');
  const places = views.flatMap(({ name, runningOn, promoted }) =>
    runningOn.map((node) => ({
      labels: { resource: name, node, role: promoted.includes(node) ? 'promoted' : 'started' },
      value: 1,
    })),
  );
  const failures = new Map<string, number>();
  for (const { instance, node } of status.facts.failures) {
    const key = `${instance}\n${node}`;
    failures.set(key, (failures.get(key) ?? 0) + 1);
  }
  return [
    many(
      'resource_running',
      'whether a resource is known to run anywhere',
      views.map(({ name, runningOn }) => ({
        labels: { resource: name },
        value: flag(runningOn.length > 0),
      })),
    ),
    many(
      'resource_wanted',
      'whether it should run',
      views.map(({ name, stoppedByWish }) => ({
        labels: { resource: name },
        value: flag(!stoppedByWish),
      })),
    ),
    many(
      'resource_state',
      'state of each resource: 1 for the current state',
      views.map(({ name, state }) => ({ labels: { resource: name, state }, value: 1 })),
    ),
    many('resource_fit', 'whether a running copy meets its conditions (fit)', fitSamples(status)),
    many('resource_place', 'the nodes on which each resource runs, with its role', places),
    many(
      'resource_failures',
      'failures that are not cleared yet',
      [...failures].map(([key, value]) => {
        const [instance = '', node = ''] = key.split('\n');
        const [resource = '', copy] = instance.split(':');
        // Prometheus has a label `instance` of its own, and calls this one `exported_instance`.
        const own = { resource, ...(copy === undefined ? {} : { copy }) };
        return { labels: { instance, ...own, node }, value };
      }),
    ),
  ];
}

function fitSamples(status: StatusReport): readonly Sample[] {
  const checked = fitResources(status);
  return viewOf(status).instances.flatMap(({ instance, node, last, unfit }): readonly Sample[] => {
    const resource = primitiveOf(instance);
    if (last === 'stopped' || !checked.has(resource)) return [];
    return [{ labels: { resource, node }, value: flag(unfit === undefined) }];
  });
}

function gauge(name: string, help: string, value: number): Metric {
  return { name, help, samples: [{ value }] };
}

function many(name: string, help: string, samples: readonly Sample[]): Metric {
  return { name, help, samples };
}

function flag(on: boolean): number {
  return on ? 1 : 0;
}

function metricText({ name, help, samples }: Metric): string {
  const full = `holdfast_${name}`;
  const head = `# HELP ${full} ${help}\n# TYPE ${full} gauge\n`;
  return (
    head + samples.map(({ labels, value }) => `${full}${labelsText(labels)} ${value}\n`).join('')
  );
}

function labelsText(labels: Labels | undefined): string {
  if (labels === undefined) return '';
  const pairs = Object.entries(labels).map(([key, value]) => `${key}="${escaped(value)}"`);
  return `{${pairs.join(',')}}`;
}

function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
