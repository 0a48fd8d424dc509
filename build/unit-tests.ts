import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const root: string = join(import.meta.dirname, '..');

/**
 * Unit tests that `.ci/run` runs after `npm test`: some simulated clusters, servers with real sockets and disks, files that
 * need a large Debian package, and those that take more than about 2 s. The reports in `.cache/test` have the time of each file.
 */
export const slowUnitPatterns: readonly string[] = [
  'test/sim/scenarios/{database-repairs,databases,deleted-address,evidence,fencing,guard,health-patience,hiccups,loss,maintenance,manual-stops,one-view,overload,screens,self-stop,volume-returns,volumes}.test.ts',
  'test/api/quorum.test.ts',
  'test/features/postgresql/archive/world.test.ts',
  'test/bench/scheduler/clusters.test.ts',
  'test/build/hung-tests.test.ts',
  'test/build/man-pages.test.ts',
  'test/build/release-check.test.ts',
  'test/build/soak-choice.test.ts',
  'test/cli/apply-add.test.ts',
  'test/cli/apply-again.test.ts',
  'test/cli/apply-decisions.test.ts',
  'test/cli/apply-part.test.ts',
  'test/cli/apply.test.ts',
  'test/cli/automation.test.ts',
  'test/cli/backup.test.ts',
  'test/cli/broken-service.test.ts',
  'test/cli/checks.test.ts',
  'test/cli/command-tree.test.ts',
  'test/cli/commands.test.ts',
  'test/cli/config-commands.test.ts',
  'test/cli/doctor/doctor.test.ts',
  'test/cli/drill/two-nodes.test.ts',
  'test/cli/dry-run-writes.test.ts',
  'test/cli/dry-run.test.ts',
  'test/cli/fence.test.ts',
  'test/cli/help-words.test.ts',
  'test/cli/hostile-text.test.ts',
  'test/cli/input-limits.test.ts',
  'test/cli/late-problems.test.ts',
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
  'test/cli/upgrade-advice.test.ts',
  'test/cli/upgrade-run.test.ts',
  'test/cli/view-role.test.ts',
  'test/cli/wait-for-result.test.ts',
  'test/cli/without-failover.test.ts',
  'test/compatibility/former-logs.test.ts',
  'test/compatibility/recorded.test.ts',
  'test/compatibility/released.test.ts',
  'test/core/membership/loss-schedule.test.ts',
  'test/core/membership/promise-schedule.test.ts',
  'test/core/scheduler/faults.test.ts',
  'test/core/store/runs.test.ts',
  'test/core/membership/workers.test.ts',
  'test/core/raft/chaos.test.ts',
  'test/core/raft/repair.test.ts',
  'test/core/raft/rest.test.ts',
  'test/core/scheduler/behind.test.ts',
  'test/core/scheduler/local-restart.test.ts',
  'test/core/scheduler/migrations.test.ts',
  'test/core/scheduler/properties.test.ts',
  'test/core/scheduler/stability.test.ts',
  'test/core/scheduler/updates/update-course.test.ts',
  'test/core/store/snapshot.test.ts',
  'test/daemon/authority-change.test.ts',
  'test/daemon/authority-share.test.ts',
  'test/daemon/control-roles.test.ts',
  'test/daemon/log-keys.test.ts',
  'test/daemon/raise-level.test.ts',
  'test/daemon/read-config-text.test.ts',
  'test/daemon/stand-ins.test.ts',
  'test/docs/command-lines.test.ts',
  'test/docs/screens.test.ts',
  'test/example/new-feature.test.ts',
  'test/features/*/process/**/*.test.ts',
  'test/features/containers/data-commands.test.ts',
  'test/features/coordination/core/member-changes.test.ts',
  'test/features/coordination/tree/model.test.ts',
  'test/features/costs/slow-stops.test.ts',
  'test/features/farms/balancer/haproxy-pair.test.ts',
  'test/features/farms/balancer/real-haproxy.test.ts',
  'test/features/farms/core/farm-controller.test.ts',
  'test/features/farms/core/real-haproxy.test.ts',
  'test/features/files/exchange.test.ts',
  'test/features/health/cli.test.ts',
  'test/features/legacy/legacy.test.ts',
  'test/features/mirrors/copy.test.ts',
  'test/features/positions/positions.test.ts',
  'test/features/postgresql/commands.test.ts',
  'test/features/services/cli/register-service.test.ts',
  'test/features/tasks/calendar/due-times.test.ts',
  'test/features/tasks/cli/tasks.test.ts',
  'test/features/tasks/host/task-runner.test.ts',
  'test/features/witness/cli/witness.test.ts',
  'test/features/witness/witness.test.ts',
  'test/forecast/comes-true.test.ts',
  'test/forecast/properties.test.ts',
  'test/heart/agent-process.test.ts',
  'test/heart/disk-link.test.ts',
  'test/heart/outage-notices.test.ts',
  'test/import/keepalived/damaged.test.ts',
  'test/import/keepalived/decisions.test.ts',
  'test/import/keepalived/import-keepalived.test.ts',
  'test/import/keepalived/same-verdict.test.ts',
  'test/import/pacemaker/beside-bash.test.ts',
  'test/import/pacemaker/nothing-is-lost.test.ts',
  'test/import/pacemaker/odd-values.test.ts',
  'test/model/config-file/newer-settings.test.ts',
  'test/model/config-file/write-config.test.ts',
  'test/model/settings/one-declaration.test.ts',
  'test/model/short-times.test.ts',
  'test/provision/provision.test.ts',
  'test/provision/recover.test.ts',
  'test/provision/remote/try-reaches.test.ts',
  'test/remedies/hints.test.ts',
  'test/remedies/remedies.test.ts',
  'test/runtime/checks/ask.test.ts',
  'test/runtime/decisions/decision-keeper.test.ts',
  'test/runtime/pki/node-credentials.test.ts',
  'test/runtime/systemd/unit-protection.test.ts',
  'test/runtime/{disk,fence,net}/*.test.ts',
  'test/sections/refused.test.ts',
  'test/sections/real-agent.test.ts',
  'test/sections/served.test.ts',
  'test/sections/simulated.test.ts',
  'test/sim/bugs/hunt.test.ts',
  'test/sim/coordination/run-group.test.ts',
  'test/sim/disks/run-disks.test.ts',
  'test/sim/run-seed.test.ts',
  'test/sim/tickets/run-tickets.test.ts',
  'test/sim/users/commands.test.ts',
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

/** Tests of pure code, which has no state that one file could leave to the next. */
const purePatterns: readonly string[] = [
  'test/{core,model,forecast,sim,import}/**/*.test.ts',
  'test/features/*/{core,tree,calendar,model,node,config}/**/*.test.ts',
  'test/features/*/{config,model}.test.ts',
];
/** The code of these folders keeps timers, caches and handles for the life of its process. */
const hostCode = /\/(?:runtime|heart|daemon|host|host-answers|process)\//;
/** A module that is imported only for its effect adds something to a registry of the product. */
const changesProcess =
  /^import '|\bvi\.(?:mock|doMock|stub|spyOn|useFake)|\bprocess\.(?:env|chdir|on|umask)/m;
/** `npm test` gives the shared process only idle time, in which programs and timers can be very late. */
const usesRealTime = /runProgram|child_process|execa|node:net|setTimeout|performance\.now/;

/**
 * The unit tests that run one after the other in the same process. Loading the sources again for each file takes longer
 * than most tests. These are the tests of pure code, and the quick tests that leave the process as it was.
 */
export function filesSharingProcess(): readonly string[] {
  const tidy = unitFiles().quick.filter((it) => {
    const text = readFileSync(join(root, it), 'utf8');
    return !hostCode.test(it) && !changesProcess.test(text) && !usesRealTime.test(text);
  });
  return [...new Set([...globSync(purePatterns, { cwd: root }), ...tidy])];
}
