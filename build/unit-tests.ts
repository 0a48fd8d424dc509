import { globSync } from 'node:fs';
import { join } from 'node:path';

const root: string = join(import.meta.dirname, '..');

/**
 * Unit tests that `.ci/run` runs after `npm test`: some simulated clusters, and files that take more than about 2 s.
 * `.cache/test/unit.json` has the time of each file.
 */
export const slowUnitPatterns: readonly string[] = [
  'test/sim/scenarios/{databases,deleted-address,evidence,fencing,guard,health-patience,hiccups,loss,maintenance,manual-stops,overload,screens,self-stop}.test.ts',
  'test/build/hung-tests.test.ts',
  'test/build/soak-choice.test.ts',
  'test/cli/apply-add.test.ts',
  'test/cli/apply-again.test.ts',
  'test/cli/apply-part.test.ts',
  'test/cli/apply.test.ts',
  'test/cli/automation.test.ts',
  'test/cli/broken-service.test.ts',
  'test/cli/command-tree.test.ts',
  'test/cli/commands.test.ts',
  'test/cli/config-commands.test.ts',
  'test/cli/doctor/doctor.test.ts',
  'test/cli/drill/two-nodes.test.ts',
  'test/cli/dry-run-writes.test.ts',
  'test/cli/dry-run.test.ts',
  'test/cli/hostile-text.test.ts',
  'test/cli/input-limits.test.ts',
  'test/cli/packaged-command.test.ts',
  'test/cli/pair-faults.test.ts',
  'test/cli/pair-screens.test.ts',
  'test/cli/power.test.ts',
  'test/cli/process.test.ts',
  'test/cli/shared-config.test.ts',
  'test/cli/simulate.test.ts',
  'test/cli/small-mistakes.test.ts',
  'test/cli/timeline-long-ago.test.ts',
  'test/cli/two-nodes.test.ts',
  'test/cli/unfenced-node.test.ts',
  'test/cli/upgrade-run.test.ts',
  'test/cli/view-role.test.ts',
  'test/cli/wait-for-result.test.ts',
  'test/cli/without-failover.test.ts',
  'test/compatibility/recorded.test.ts',
  'test/compatibility/released.test.ts',
  'test/core/membership/loss-schedule.test.ts',
  'test/core/membership/promise-schedule.test.ts',
  'test/core/store/runs.test.ts',
  'test/core/membership/workers.test.ts',
  'test/core/raft/chaos.test.ts',
  'test/core/raft/repair.test.ts',
  'test/core/scheduler/local-restart.test.ts',
  'test/core/scheduler/properties.test.ts',
  'test/core/scheduler/stability.test.ts',
  'test/daemon/control-roles.test.ts',
  'test/daemon/read-config-text.test.ts',
  'test/daemon/stand-ins.test.ts',
  'test/docs/command-lines.test.ts',
  'test/example/new-feature.test.ts',
  'test/features/containers/data-commands.test.ts',
  'test/features/coordination/process/members.test.ts',
  'test/features/coordination/process/one-server.test.ts',
  'test/features/coordination/process/run-number.test.ts',
  'test/features/coordination/process/three-servers.test.ts',
  'test/features/farms/balancer/real-haproxy.test.ts',
  'test/features/farms/core/farm-controller.test.ts',
  'test/features/files/exchange.test.ts',
  'test/features/health/cli.test.ts',
  'test/features/legacy/legacy.test.ts',
  'test/features/mirrors/copy.test.ts',
  'test/features/positions/positions.test.ts',
  'test/features/services/process/consul-api.test.ts',
  'test/features/services/process/kv/kv.test.ts',
  'test/features/services/process/kv/restore.test.ts',
  'test/features/tasks/cli/tasks.test.ts',
  'test/features/tasks/host/task-runner.test.ts',
  'test/features/witness/witness.test.ts',
  'test/forecast/comes-true.test.ts',
  'test/forecast/properties.test.ts',
  'test/heart/agent-process.test.ts',
  'test/heart/disk-link.test.ts',
  'test/heart/outage-notices.test.ts',
  'test/import/keepalived/damaged.test.ts',
  'test/import/keepalived/import-keepalived.test.ts',
  'test/import/keepalived/same-verdict.test.ts',
  'test/import/pacemaker/nothing-is-lost.test.ts',
  'test/model/config-file/write-config.test.ts',
  'test/provision/remote/try-reaches.test.ts',
  'test/remedies/hints.test.ts',
  'test/remedies/remedies.test.ts',
  'test/runtime/checks/ask.test.ts',
  'test/runtime/decisions/decision-keeper.test.ts',
  'test/runtime/disk/damage.test.ts',
  'test/runtime/disk/log-store.test.ts',
  'test/runtime/net/datagrams.test.ts',
  'test/runtime/net/local-channel.test.ts',
  'test/runtime/net/streams-chaos.test.ts',
  'test/runtime/net/streams.test.ts',
  'test/runtime/systemd/unit-protection.test.ts',
  'test/sections/refused.test.ts',
  'test/sections/real-agent.test.ts',
  'test/sections/simulated.test.ts',
  'test/sim/coordination/run-group.test.ts',
  'test/sim/run-seed.test.ts',
];

/** Tests with whole simulated clusters. Those that the list above does not name are left to `npm run soak`. */
const scenarioPattern = 'test/sim/{scenarios,tasks,why}/*.test.ts';

/** The paths of all unit tests, by the run that has them. */
export function unitFiles(): {
  readonly quick: readonly string[];
  readonly slow: readonly string[];
  readonly soak: readonly string[];
} {
  const exclude = ['test/{lab,e2e,packaging,machines,kernels}/**'];
  const all = globSync('test/**/*.test.ts', { cwd: root, exclude }).toSorted();
  const slow = new Set(globSync(slowUnitPatterns, { cwd: root }));
  const soak = new Set(globSync(scenarioPattern, { cwd: root }).filter((it) => !slow.has(it)));
  return {
    quick: all.filter((it) => !slow.has(it) && !soak.has(it)),
    slow: all.filter((it) => slow.has(it)),
    soak: all.filter((it) => soak.has(it)),
  };
}
