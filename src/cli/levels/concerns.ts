import { agentName } from '../../model/agents/agent-spec.ts';
import type { ClusterConfig, ResourceConfig } from '../../model/config.ts';
import { healthChecks } from '../../model/health/health-checks.ts';
import { UNKNOWN_COST_LEVEL } from '../../model/levels.ts';
import { withUnknownCost } from '../../model/patience/patience.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { isWarm } from '../../model/resources/warm-standby.ts';
import type { ClusterStatus, MemberStatus } from '../../model/status.ts';
import { isOptionWritten, unitLimitedActions } from '../../model/written.ts';

/** For these, `doctor` has a sentence of its own about each setting (`UpgradeChange`). */
export type DetailedConcern =
  | 'on-fail-fence'
  | 'on-fail-monitors'
  | 'task-days'
  | 'task-commands'
  | 'open-services';

export type Concern =
  | ('nodes' | 'pair' | 'watchdogs' | 'witnesses')
  | ('addresses' | 'containers' | 'pgsql' | 'units' | 'health' | 'pausable' | 'unmeasured')
  | ('copies' | 'standbys' | 'promotable' | 'notified' | 'preferences')
  | ('disks' | 'webhooks' | 'tasks' | 'tickets' | 'farms' | 'discovery' | 'coordination');

/** The names of the parts of a cluster that a change of behaviour may concern. */
export function concernedIn(
  config: ClusterConfig,
  facts: Pick<ClusterStatus, 'members' | 'instances' | 'costs'>,
): Readonly<Record<Concern, readonly string[]>> {
  const { members, costs } = facts;
  const ids = (all: readonly { readonly id: string }[] = []): readonly string[] =>
    all.map(({ id }) => id);
  const nodes = (has: (it: MemberStatus) => boolean): readonly string[] =>
    members.filter(has).map(({ node }) => node);
  const resources = (has: (it: ResourceConfig) => boolean): readonly string[] =>
    ids(config.resources.filter(has));
  const primitives = allPrimitives(config);
  const agents = (pattern: RegExp): readonly string[] =>
    ids(primitives.filter(({ agent }) => pattern.test(agentName(agent))));
  return {
    nodes: nodes(() => members.length > 1),
    pair: nodes(() => members.length === 2),
    watchdogs: nodes((it) => it.watchdogMs !== undefined),
    witnesses: nodes((it) => it.isSharedWitness === true),
    addresses: agents(/^address$/),
    containers: agents(/^container$/),
    pgsql: agents(/:pgsql$/),
    units: ids(primitives.filter((it) => unitLimitedActions(config, it).length > 0)),
    health: healthChecks(config).map(({ subject }) => subject),
    pausable: resources(
      ({ meta }) => meta.onLeaseLost === undefined && !isOptionWritten(config, 'onLeaseLost'),
    ),
    unmeasured: withUnknownCost({ config, costs, level: UNKNOWN_COST_LEVEL, facts: () => facts }),
    copies: resources((it) => it.kind === 'clone' || isWarm(it)),
    standbys: resources(isWarm),
    promotable: resources((it) => it.kind === 'clone' && it.promotable !== undefined),
    notified: resources((it) => it.kind === 'clone' && it.notify === true),
    preferences: [
      ...config.rules.flatMap((it) => (it.kind === 'location' && it.score > 0 ? it.resource : [])),
      ...ids([...config.resources, ...primitives].filter(({ meta }) => (meta.stickiness ?? 0) > 0)),
    ],
    disks: ids(config.fencing?.devices.filter(({ disks }) => disks !== undefined)),
    webhooks: ids(config.alerts?.filter(({ channel }) => channel.kind === 'webhook')),
    tasks: ids(config.tasks),
    tickets: ids(config.tickets),
    farms: (config.farms ?? []).map(({ name }) => name),
    discovery: config.discovery === undefined ? [] : ['service discovery'],
    coordination: config.coordination === undefined ? [] : ['the coordination service'],
  };
}
