import type { SourceFile } from './source-tree.ts';

/** The code of heart and agent. */
const ofNode = /^src\/(?:runtime|daemon|heart|host|features)\//;
/** Other processes, and folders that get no path from a configuration. */
const exempt =
  /\/(?:cli|provision|process|arbiter|udp)\/|\/cli\.ts$|^src\/runtime\/(?:decisions|disk|gate|pki|user-paths)\//;
const fileModules = /^node:fs(?:\/promises)?$|\/gate\/proc\.ts$|\/pki\/secure-files\.ts$/;

/** How often each file calls the file system directly. Files without such a call are left out. */
export function fileCalls(sources: readonly SourceFile[]): Readonly<Record<string, number>> {
  const counted = sources
    .filter(({ path }) => ofNode.test(path) && !exempt.test(path))
    .map(({ path, code, imports }) => {
      const names = imports
        .filter(({ target }) => fileModules.test(target))
        .flatMap(({ target, names = '' }) =>
          (names.match(/\w+/g) ?? []).filter(
            (name) => target.startsWith('node:') || name.startsWith('read'),
          ),
        );
      const calls = code.match(/(?<![.#\w])\w+(?=\()/g) ?? [];
      return [path, calls.filter((name) => names.includes(name)).length] as const;
    });
  return Object.fromEntries(counted.filter(([, count]) => count > 0));
}

/**
 * The calls that are known to touch only paths of holdfast or of the system. A path from a configuration, a request or a file
 * of a service needs `UserPaths` (docs/dev/adr/0112). For any other call, raise the number here.
 */
export const ownFileCalls: Readonly<Record<string, number>> = {
  'src/daemon/agent-questions.ts': 3,
  'src/daemon/audit-book.ts': 5,
  'src/daemon/audit.ts': 1,
  'src/daemon/command-server.ts': 2,
  'src/daemon/former-boots.ts': 5,
  'src/daemon/halt-mark.ts': 3,
  'src/daemon/host-weaknesses.ts': 1,
  'src/daemon/install-package.ts': 1,
  'src/daemon/log-key-share.ts': 1,
  'src/daemon/main.ts': 1,
  'src/daemon/package-carrier.ts': 7,
  'src/daemon/package-store.ts': 16,
  'src/daemon/remnants.ts': 2,
  'src/daemon/role-socket.ts': 5,
  'src/daemon/service-file.ts': 10,
  'src/daemon/stand-ins.ts': 10,
  'src/daemon/unit-commands.ts': 1,
  'src/features/adopt/port.ts': 1,
  'src/features/alerts/host/alert-sender.ts': 1,
  'src/features/bgp/host/bird-keeper.ts': 3,
  'src/features/bgp/host/install-file.ts': 7,
  'src/features/coordination/port/agent-access.ts': 1,
  'src/features/coordination/port/coordination-directory.ts': 4,
  'src/features/farms/balancer/balancer-effects.ts': 3,
  'src/features/farms/balancer/balancer-file.ts': 7,
  'src/features/farms/balancer/farm-keeper.ts': 1,
  'src/features/farms/balancer/file-copies.ts': 9,
  'src/features/farms/balancer/soft-stop.ts': 1,
  'src/features/farms/balancer/table-sharing.ts': 3,
  'src/features/farms/balancer/udp-runner.ts': 7,
  'src/features/gateways/port/connection-keeper.ts': 4,
  'src/features/handover/host/duty-rules.ts': 2,
  'src/features/handover/host/leftovers.ts': 3,
  'src/features/handover/host/mac-filter.ts': 1,
  'src/features/handover/port.ts': 1,
  'src/features/notify/host/node-watch.ts': 3,
  'src/features/notify/host/notifiers.ts': 8,
  'src/features/postgresql/host/postgresql-lag.ts': 1,
  'src/features/files/host/bases.ts': 4,
  'src/features/files/host/journal-place.ts': 1,
  'src/features/health/host/kernel-counts.ts': 1,
  'src/features/mirrors/port/catalogs.ts': 5,
  'src/features/patch/port.ts': 1,
  'src/features/secrets/host/secret-files.ts': 9,
  'src/features/sites/host/deadline-file.ts': 3,
  'src/features/tasks/host/local-runner.ts': 7,
  'src/features/tasks/host/output-store.ts': 9,
  'src/features/tasks/host/part-memory.ts': 3,
  'src/features/tasks/host/run-files.ts': 21,
  'src/features/tasks/host/task-places.ts': 2,
  'src/features/tasks/host/task-runner.ts': 2,
  'src/features/wake/host/connection-list.ts': 1,
  'src/heart/copied-node.ts': 2,
  'src/heart/disk-link.ts': 1,
  'src/heart/disk-watch.ts': 6,
  'src/heart/former-agent.ts': 2,
  'src/heart/guard/guard-scope.ts': 1,
  'src/heart/guard/guard.ts': 7,
  'src/heart/heart-memory.ts': 9,
  'src/heart/host-reset.ts': 3,
  'src/heart/kernel-log.ts': 3,
  'src/heart/main.ts': 1,
  'src/heart/network-memory.ts': 3,
  'src/heart/node-watchdog.ts': 5,
  'src/heart/watchdog-measure.ts': 3,
  'src/heart/outage-notices.ts': 5,
  'src/heart/restart-mark.ts': 2,
  'src/heart/run-number.ts': 5,
  'src/host/check-up/check-up.ts': 3,
  'src/host/check-up/measure.ts': 2,
  'src/host/init-fence-disks.ts': 7,
  'src/host/journal/read-journal.ts': 1,
  'src/features/containers/host/container-addresses.ts': 2,
  'src/features/containers/host/container-files.ts': 10,
  'src/features/containers/host/containers.ts': 2,
  'src/features/containers/host/end-cause.ts': 2,
  'src/features/containers/host/end-watch.ts': 1,
  'src/features/containers/host/finishes.ts': 5,
  'src/features/containers/host/forwarding.ts': 3,
  'src/features/containers/host/host-trouble.ts': 1,
  'src/features/containers/host/image-checks.ts': 1,
  'src/features/containers/host/known-containers.ts': 1,
  'src/features/containers/host/like-docker.ts': 4,
  'src/features/containers/runner.ts': 1,
  'src/features/containers/host/log-file.ts': 1,
  'src/features/containers/host/networks.ts': 1,
  'src/features/containers/host/podman.ts': 3,
  'src/features/containers/host/process-limit.ts': 1,
  'src/features/containers/host/run-arguments.ts': 3,
  'src/features/containers/host/running-volumes.ts': 5,
  'src/features/containers/host/volumes.ts': 1,
  'src/features/costs/port.ts': 1,
  'src/runtime/has-systemd.ts': 1,
  'src/runtime/identity/node-file.ts': 2,
  'src/runtime/kernel-settings.ts': 2,
  'src/runtime/kept-journal.ts': 3,
  'src/runtime/load-meter.ts': 1,
  'src/runtime/net/known-peers-file.ts': 3,
  'src/runtime/readiness/listeners.ts': 1,
  'src/runtime/readiness/unit-trouble.ts': 2,
  'src/runtime/remove-if-empty.ts': 1,
  'src/runtime/resources/address-agent.ts': 1,
  'src/runtime/resources/check.ts': 4,
  'src/runtime/resources/command.ts': 12,
  'src/runtime/resources/find-agents.ts': 1,
  'src/runtime/resources/frame-helper.ts': 1,
  'src/runtime/resources/life-watch.ts': 4,
  'src/runtime/resources/ocf.ts': 1,
  'src/runtime/resources/processes.ts': 12,
  'src/runtime/resources/program-announcer.ts': 3,
  'src/runtime/resources/resources.ts': 3,
  'src/runtime/resources/service-command.ts': 2,
  'src/runtime/resources/systemd-connection.ts': 1,
  'src/runtime/resources/systemd.ts': 1,
  'src/runtime/resources/unit-ties.ts': 13,
  'src/runtime/service/file-program.ts': 1,
  'src/runtime/service/socket-owners.ts': 1,
  'src/runtime/stored-secrets.ts': 2,
  'src/runtime/tcp-counters.ts': 1,
  'src/runtime/time/boot-id.ts': 1,
  'src/runtime/watchdog/device-facts.ts': 7,
  'src/runtime/watchdog/measurement-file.ts': 4,
  'src/runtime/watchdog/watchdog.ts': 15,
};
