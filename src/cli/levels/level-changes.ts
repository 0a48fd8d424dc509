import type { Concern, DetailedConcern } from './concerns.ts';

/** A row of "What an upgrade changes" in docs/reference/upgrade-notes.md, in Markdown. */
export interface LevelChange {
  /** Its first sentence must be clear without the others. */
  readonly change: string;
  readonly remedy: string;
  /** The clusters in which `doctor` names it. Undefined: neither configuration nor status shows whether it matters. */
  readonly concerns?: Concern | DetailedConcern;
}

export interface LevelChanges {
  readonly level: number;
  /** The last version of the level before it. */
  readonly after: string;
  readonly changes: readonly LevelChange[];
}

/**
 * The changes of behaviour of each feature level, newest first. Levels up to 10 were all released as 0.1.0, so their changes are
 * among those of level 11. `HOLDFAST_REWRITE=1 npm run unit -- test/docs/levels.test.ts` writes the tables of the manual.
 */
export const levelChanges: readonly LevelChanges[] = [
  {
    level: 30,
    after: '0.2.3125',
    changes: [
      {
        change:
          'If a resource will behave differently, `cluster upgrade` lists it and exits with 107 before it raises the level',
        remedy: 'run `holdfast cluster upgrade --finish`, in a script with `--yes`',
      },
      {
        change:
          'After `--finish`, every service in which holdfast has found data [stays on its node](../guides/data.md), including containers and databases from older releases',
        remedy: 'set `replicate`, or set `data` to `shared` or `disposable`, before you finish',
      },
      {
        change:
          'After `--finish`, a resource that [the lease cannot stop](../concepts/protection.md#what-the-end-of-the-lease-cannot-stop), such as a mount, fails over only when its node is confirmed to be off, even with `needs: quorum`',
        remedy: 'add fence devices, or set `accept-split-brain: true` if it may run twice',
      },
      {
        change:
          'A copy of a volume whose node has crashed or was lost gets a [full resync](../guides/replicate.md#failures), so the next failover is possible later',
        remedy: 'nothing; a clean reboot still copies only the changes',
      },
      {
        change:
          'After `--finish`, a restored cluster asks before it uses [an earlier volume](../reference/special-cases-data.md#an-earlier-volume) of which one copy is gone',
        remedy: 'run the command that `status` gives',
      },
      {
        change:
          '`apply` keeps every setting that a command has made, if the file does not mention it',
        remedy: 'end such a setting with `--exact`, or with `holdfast resource set NAME KEY=`',
      },
      {
        change:
          'In a script, `apply`, `config rollback` and `config delete-part` refuse to remove a resource, an alert, a mandatory rule or a protection. `apply` also refuses to replace the value of a command, and like `resource create` to add a unit while a node is off',
        remedy: 'add `--yes`. In Ansible, set `confirm` or `holdfast_confirm`',
      },
      {
        change:
          '`replicate` refuses a Redis or Mosquitto that does not save each write, directories that the host needs, and a `storage` that a reboot empties. Existing volumes keep working',
        remedy: 'run the commands of the refusal, or give the server `data: disposable`',
      },
      {
        change:
          '`cluster destroy` disables the units that use a volume, and `node replace` refuses a server on which the ids of their owners are taken',
        remedy: 'follow the output of the command',
      },
      {
        change:
          'After `--finish`, only root and the group `holdfast-register` may [write or lock](../applications/coordination.md#access) at the ports 2181, 8500 and 2379 of a node without credentials',
        remedy:
          '`usermod -aG holdfast-register USER`, or `local-writes: true` in `coordination` and `discovery`',
      },
      {
        change:
          'After `--finish`, ZooKeeper clients on other machines need credentials to write, and no anonymous client can use the keys of Consul and etcd or the locks of holdfast',
        remedy:
          'set `coordination.remote-writes`. Start running `holdfast lock` commands again before you finish',
      },
      {
        change:
          'After `--finish`, other machines may send passwords and tokens only with TLS, and `discovery.listen` no longer opens the keys',
        remedy: 'set `tls` or `clear-text-passwords` in that section, and `listen-for.keys`',
      },
      {
        change:
          'After `--finish`, a cluster that began with 0.1.0 no longer answers HTTP requests for unknown host names',
        remedy: 'add the names to `http-names`',
      },
      {
        change:
          'After `--finish`, the `clients` of a [PostgreSQL database](../guides/postgresql.md) need TLS and cannot be superusers, and the replicas take `pg_hba.conf` and `pg_ident.conf` from the primary',
        remedy:
          'turn on TLS in the clients, or add your own lines on the primary. The previous release opens the network again, unless you set `clients=none`',
      },
      {
        change:
          'A PostgreSQL resource that you create on existing data adds no rule for clients, and replication uses TLS even with `ssl = off`',
        remedy: 'set `clients` to admit a network',
      },
      {
        change:
          'After `--finish`, a service does not start on a node that has [missed a push](../guides/files.md#what-is-checked)',
        remedy: 'set `files.allow-outdated` if old files are better than an outage',
      },
      {
        change:
          'After `--finish`, programs cannot list a replicated directory on the secondary, so a [backup](../guides/backup.md#back-up-the-data) that includes it fails there',
        remedy: 'exclude it on that node, or set `HOLDFAST_ALLOW_STALE=1` for the job',
      },
    ],
  },
  {
    level: 29,
    after: '0.2.2871',
    changes: [
      {
        change:
          'After `--finish`, `status` warns about every service that would [leave its data behind](../guides/data.md), so `holdfast check` may report a warning. The service still moves',
        remedy: 'set `data` to `local`, `shared` or `disposable`',
      },
      {
        change:
          'A database that you add after `--finish` stays on the node of its data, and so does any resource with `data: local`, which only containers obeyed before',
        remedy: 'set `data: shared` if every node has the data',
      },
      {
        change:
          'After `--finish`, a failed health check can restart [other members of its group](../concepts/health.md#members-behind-the-server)',
        remedy: 'set `patience` on a member that needs more time',
      },
      {
        change:
          'After `--finish`, every copy of a PostgreSQL database with `archive_mode` keeps the WAL that is not archived yet, and may run `archive_command` after a promotion',
        remedy: 'make sure that the command works on every node',
      },
      {
        change:
          'A full copy of PostgreSQL is made beside the old data. Without room for both, and without two other current copies, it waits',
        remedy: 'free some room, or run the command that `status` gives',
      },
      {
        change:
          'holdfast adds a line to `postgresql.auto.conf`, and undoes changes of the roles `holdfast_agent` and `holdfast_replica` within a second',
        remedy: 'leave that file and those roles out of your configuration management',
      },
      {
        change:
          'A resource with an invalid unit name, or with a [unit that holdfast itself needs](../reference/special-cases-units.md#units-that-cannot-be-resources), is refused. An existing one is no longer started or stopped, unless it is a clone of a valid unit',
        remedy: 'delete the resource. If it is `blocked`, run `holdfast resource cleanup`',
      },
      {
        change:
          'With `noexec` on `/var`, a unit that an OCF agent starts now ends with the lease. A unit that was started before the upgrade does not',
        remedy: 'on such hosts, restart those resources once after the upgrade',
      },
      {
        change: 'A node whose unit forbids `AF_NETLINK` refuses to start',
        remedy: 'remove `RestrictAddressFamilies` from your drop-in of holdfast.service first',
      },
      {
        change:
          'After `--finish`, a changed address of a warm standby [stays as it was](../guides/rolling-updates.md) while its node cannot set the new one',
        remedy: '`status` gives the reason. Correct the address, or the network of the node',
      },
    ],
  },
  {
    level: 28,
    after: '0.2.2498',
    changes: [
      {
        change:
          '[`systemctl stop` holds](../guides/systemctl.md) until you start the unit again, and no longer counts as a failure',
        remedy:
          'test a failure with `systemctl kill --signal=KILL`, or set `on-manual-stop: restart`',
        concerns: 'units',
      },
      {
        change:
          '`systemctl start` on a node that does not run the resource is skipped with exit code 0, even at boot. Enabled units that require the resource start with it',
        remedy: 'a script that must know whether the unit runs can ask `systemctl is-active`',
        concerns: 'units',
      },
      {
        change:
          'After `--finish`, services in [maintenance](../guides/maintenance.md) keep running if their node is cut off or holdfast is stopped. A lost node is fenced only when the maintenance of the cluster ends',
        remedy:
          'if a node dies in maintenance and has no fence device, run `holdfast fence confirm NODE`',
      },
      {
        change:
          'Until `--finish`, and with `node maintenance`, an address that you delete in maintenance returns even if you have added it on another node',
        remedy: 'move it with `holdfast resource move`, or use `maintenance on --disarm`',
      },
      {
        change:
          'A service that [cannot be paused safely](../concepts/protection.md#the-three-classes) is stopped when its node loses the lease',
        remedy:
          '`holdfast resource show` gives the reason, and `on-lease-lost: pause` overrides it',
        concerns: 'pausable',
      },
      {
        change:
          'A mount unit, or a unit without a process, gets the split-brain warning, and waits for a fence device if there is one',
        remedy: 'set `accept-split-brain: true` if it may run twice',
        concerns: 'units',
      },
      {
        change:
          'The [units that belong to a resource](resource-agents.md#units-that-belong-together), such as the service of a timer, start only on its node and stop with it',
        remedy: 'to run one of them on every node, make it a clone of its own',
        concerns: 'units',
      },
      {
        change:
          'An exclusive service whose start the cluster has not measured, because it was adopted or started on an overloaded host, gets the [patience](../concepts/hiccups.md#patience) of a database, so its failover takes up to 5 s longer',
        remedy: 'if it starts quickly, restart it once or set `patience: 0s`',
        concerns: 'unmeasured',
      },
      {
        change:
          'A replica of PostgreSQL that has just become synchronous is not promoted until it has caught up',
        remedy:
          'before you take the primary down, check that `status` reports no problem. If it is lost for good before that, run `holdfast resource force-promote RESOURCE`',
        concerns: 'pgsql',
      },
      {
        change:
          '`reinit: auto` keeps a copy of PostgreSQL that may hold the only confirmed commits. That includes a crashed primary with `rep_mode: async` or an older release, and all copies while another site has the primary',
        remedy: 'run `holdfast resource reinit` when `status` asks for it',
        concerns: 'pgsql',
      },
      {
        change:
          'After `--finish`, `status` and `check` warn of a server that listens, but [not at its floating address](../concepts/watched-ports.md)',
        remedy: 'let it listen on all addresses, or set `health: off` if that is intended',
      },
      {
        change:
          'After `--finish`, `status` and `check` warn of a [port of a farm](../concepts/watched-ports.md#farms) that other nodes cannot reach, even if they have never reached it',
        remedy: 'open the port, or give the farm `watch-ports: false` if only clients may reach it',
        concerns: 'farms',
      },
      {
        change:
          'After `--finish`, `status` and `check` warn if other nodes cannot connect to the [port for clients](../concepts/watched-ports.md#the-coordination-service) of a coordination server',
        remedy:
          'open the port, or add `watch-ports: false` under `coordination:` if only clients may reach it',
        concerns: 'coordination',
      },
      {
        change:
          'A [planned move](../guides/planned-moves.md#a-server-on-both-nodes) resets the clients of an address that has no server in the configuration, or a database or broker on both nodes',
        remedy: 'to keep the handover, set `drain: 30s` on the address',
        concerns: 'addresses',
      },
      {
        change:
          'Downloads of images, fence agents of clouds and your own provider programs use [the proxy](holdfast-service.md#cas-and-proxy) of the unit',
        remedy: 'add the hosts that they must reach directly to `no_proxy`',
      },
      {
        change:
          '`import keepalived` and `import pacemaker` exit with 65 if no resource could be imported, and [very large configurations](../start/coming-from-pacemaker.md) are refused',
        remedy: 'fill in the placeholders of a template first',
      },
    ],
  },
  {
    level: 27,
    after: '0.2.2481',
    changes: [
      {
        change:
          'In maintenance, or if it is unmanaged, a resource does not return with the lease of its node once you have started or promoted it elsewhere',
        remedy: 'until all nodes are upgraded, switch its node off before such a start',
      },
      {
        change:
          'Replicas that the end of a lease kills in maintenance start again, like their primary',
        remedy: 'to keep one down, stop it by hand before the work on the network',
      },
    ],
  },
  {
    level: 26,
    after: '0.2.2474',
    changes: [
      {
        change:
          'A resource whose last change has failed can neither be renamed nor leave its clone or group',
        remedy: 'correct or undo that change',
      },
      {
        change:
          'If a second node has a floating address at the end of maintenance, the cluster removes it there and restarts the resource',
        remedy:
          'delete it there before `maintenance off`. Until all nodes are upgraded, move addresses by hand only with `--disarm`',
      },
    ],
  },
  {
    level: 25,
    after: '0.2.2434',
    changes: [
      {
        change:
          'After `--finish`, an update continues when its clone or a member is renamed. A rename has ended it, so copies may still run with a former secret',
        remedy: 'after such a rename: `holdfast resource restart NAME`',
      },
      {
        change:
          'After `--finish`, `secret remove` is refused until the update that drops the secret has ended',
        remedy: 'in scripts, make that change with `--wait`',
      },
    ],
  },
  {
    level: 24,
    after: '0.2.2410',
    changes: [
      {
        change:
          'A resource that must be with a member of a group does not start while an order keeps that member from starting. If it runs alone, the upgrade may stop it',
        remedy: 'before the upgrade, give the rule a score if it is only a preference',
      },
    ],
  },
  {
    level: 23,
    after: '0.2.2382',
    changes: [
      {
        change:
          'After `--finish`, other nodes [ask the ports of a farm](../concepts/watched-ports.md#farms). `status` and `check` warn when a firewall closes one',
        remedy: 'open the port, or `holdfast set watch-ports=false`',
        concerns: 'farms',
      },
    ],
  },
  {
    level: 22,
    after: '0.2.2273',
    changes: [
      {
        change:
          '`status` and `check` warn of [a kernel setting, firewall or program](../guides/host-needs.md) that is not as a resource needs it. After `--finish`, failovers avoid a node on which clients would get nothing',
        remedy: 'type the command that `status` names',
      },
      {
        change:
          '`status` and `check` warn if ufw or firewalld closes the port of a farm, or that of `keep-connections`',
        remedy: 'open it to at least one host',
      },
      {
        change:
          'After `--finish`, a virtual MAC gets the zone of firewalld that its parent device has, unless the default zone has other open ports',
        remedy:
          'to keep the default zone, first [bind the device to it](../guides/host-needs.md#firewalld)',
        concerns: 'addresses',
      },
      {
        change:
          'After `--finish`, nodes [ping floating addresses](../concepts/watched-ports.md#addresses-without-a-service) that have no watched service, and `check` warns if one is silent',
        remedy: '`health: off` on the address',
        concerns: 'addresses',
      },
      {
        change:
          'With `keep-connections`, a node removes the connections that it has forwarded about 10 s after its gateway has left',
        remedy: 'let clients use the floating address as their gateway, not that of a node',
      },
      {
        change: '`return-after` on a server of a warm standby delays the failback of its group',
        remedy: 'remove the setting if you do not want that',
      },
      {
        change: '`check` warns after a failure until the resource has started again',
        remedy: 'let your monitoring repeat the check before it pages',
      },
      {
        change: 'A link-local address with `device` ignores the same address on other devices',
        remedy: 'nothing',
      },
      {
        change:
          '`import pacemaker` leaves out a command of pcs that deletes, stops or bans something under a condition',
        remedy: 'write it without the condition',
      },
    ],
  },
  {
    level: 21,
    after: '0.2.2224',
    changes: [
      {
        change:
          'Earlier imports of keepalived could turn a check script into a `health` with another meaning. Now only [known forms](../start/coming-from-keepalived.md#known-forms) are converted',
        remedy: 'compare each imported `health` with its script, or import again',
      },
      {
        change:
          '`cluster upgrade` goes on to an older version despite a failing service or a lost node, as long as the quorum holds',
        remedy: 'let a script run `holdfast check` first',
      },
      {
        change: 'An import ends with exit code 65 if `config check` refuses its result',
        remedy: 'correct the lines that it names',
      },
      {
        change:
          '`adopt finish` [refuses](../start/adopt.md) to survive less than the former manager',
        remedy: '`--accept-outage`',
      },
      {
        change:
          'The notify script of the owner may run again, and at a planned move it waits up to 5 s for those of the former owner',
        remedy: 'write scripts that can be repeated',
      },
      {
        change:
          '`files` [compares and copies ACLs](../guides/files.md#which-files). During the upgrade, files with one differ from those of older nodes',
        remedy: 'install `acl` on all nodes, and push only after the upgrade',
      },
      {
        change:
          'In the statistics of HAProxy the frontend of a farm is named `FARM:clients`. Each balancer reloads once during the upgrade',
        remedy: 'change the name in your monitoring',
      },
    ],
  },
  {
    level: 20,
    after: '0.2.2145',
    changes: [
      {
        change:
          'In a pair, `node remove` also removes a silent node that has the vote, and `quorum recover --lost` works while holdfast runs',
        remedy: 'check scripts that run them with `--yes`',
        concerns: 'pair',
      },
      {
        change:
          'On the node that is left of a pair, `resource restart` restarts the last copy instead of waiting',
        remedy: 'nothing',
        concerns: 'pair',
      },
      {
        change:
          'After a boot, either node of a pair listens for the other one for 3 s before it starts services',
        remedy: 'nothing',
        concerns: 'pair',
      },
      {
        change:
          'After `--finish`, a standby, shutdown or update [waits for open connections](../guides/planned-moves.md): up to 30 s, or 2 s for a service that runs only once',
        remedy: '`drain: 0s`',
        concerns: 'addresses',
      },
    ],
  },
  {
    level: 19,
    after: '0.2.2104',
    changes: [
      {
        change:
          '[A fault of a node counts before all scores](../concepts/placement.md). A resource with a very high preference or stickiness leaves a faulty node, and waits for `return-after`',
        remedy: 'use `only` if it must stay',
        concerns: 'preferences',
      },
      {
        change:
          'A service that has left a node for a closed port does not return until something shows a repair',
        remedy: '`holdfast resource cleanup`, or `resource move`',
        concerns: 'health',
      },
      {
        change:
          '`node reboot`, `node poweroff`, `cluster patch`, `drill` and `--safe` end with exit code 107 if a resource would work on no other node',
        remedy: '`--allow-stop`',
      },
      {
        change:
          'Webhooks and providers use [the proxy](holdfast-service.md#cas-and-proxy) in the environment of the unit, also one from `DefaultEnvironment=`',
        remedy: '`no_proxy=*` for the unit',
        concerns: 'webhooks',
      },
      {
        change:
          'A change or restart waits while no other copy works, and after `--finish` until the node has [prepared it](../guides/rolling-updates.md#prepare-then-stop)',
        remedy: '`resource restart --together`, or `update: all`',
        concerns: 'copies',
      },
      {
        change: 'At a terminal, `config rollback` asks before it removes or stops something',
        remedy: '`--yes`',
      },
    ],
  },
  {
    level: 18,
    after: '0.2.2062',
    changes: [
      {
        change:
          'After `--finish`, a lost lease [pauses](../concepts/hiccups.md#the-pause) resources, unless `on-lease-lost` is written. They keep their locks meanwhile, and get no SIGTERM before a takeover',
        remedy: '`holdfast set on-lease-lost=stop`',
        concerns: 'pausable',
      },
      {
        change:
          'After `--finish`, a systemd unit without a written `timeout` has [its own time limits](resource-agents.md#systemd-units) in place of 60 s: usually 90 s, and none for the start of `Type=oneshot`. Its parts (`PartOf=`) are no longer killed during their stop',
        remedy: '`start: { timeout: 60s }` and `stop: { timeout: 60s }` keep the former limits',
        concerns: 'units',
      },
      {
        change:
          'PostgreSQL with the agent `pgsql`: [a crashed primary](../../examples/postgresql-ocf/README.md#after-the-failure-of-a-primary) starts again if no other copy was promoted. A replica that has diverged from the primary is stopped and locked',
        remedy: '`holdfast resource reinit`, or `reinit: auto` after `--finish`',
        concerns: 'pgsql',
      },
      {
        change:
          'After `--finish`, a copy of a clone that has died gets no notifications, also none before its own stop',
        remedy: 'let your agent clean up in `stop`',
        concerns: 'notified',
      },
      {
        change:
          'After `--finish`, `health` stops [a costly server](../concepts/health.md#patience) after 10 to 30 s, unless the check has written times. A lost carrier moves it after 5 s',
        remedy: '`patience: 0s` keeps the former times',
        concerns: 'health',
      },
      {
        change: '`health` counts a late answer as a sign of life',
        remedy: 'write `timeout: 500ms` if a slow server must be restarted',
        concerns: 'health',
      },
      {
        change: 'If all copies fail alike, `health` no longer restarts the one with the clients',
        remedy: '`holdfast resource restart`',
        concerns: 'health',
      },
      {
        change:
          '`--finish` may add a revision with the same text to `config history`. It refuses if the new version cannot read that text',
        remedy: '`holdfast config edit`',
      },
    ],
  },
  {
    level: 17,
    after: '0.2.2007',
    changes: [
      {
        change:
          '`node remove` and `node replace` refuse a node of a disarmed cluster. After `--finish` they also refuse one that may still have a mount or another resource that the lease cannot stop',
        remedy: '`holdfast fence confirm NODE` first, if it is off',
      },
      {
        change:
          'If holdfast is killed and does not return within its lease, [a guard](holdfast-service.md#the-guard) stops the exclusive resources of its node',
        remedy: '`holdfast maintenance on --disarm` keeps them running without holdfast',
      },
      {
        change:
          'The outputs of a task are deleted when it is removed or renamed; with the upgrade also those of tasks that were removed earlier',
        remedy: 'first copy them from `/var/lib/holdfast/tasks`',
        concerns: 'tasks',
      },
      {
        change: '`cluster upgrade --finish` asks at a terminal',
        remedy: '`--yes`; scripts are not asked',
      },
      {
        change: 'A disarmed cluster refuses a file that makes a ticket automatic',
        remedy: '`holdfast maintenance off` first',
        concerns: 'tickets',
      },
      {
        change:
          'After `--finish`, a new resource [waits for a node that is behind](../guides/maintenance.md#take-over-a-running-service). A service that was started by hand waits for its node if that is lost, also after a maintenance',
        remedy: 'repair the node; or switch it off, and confirm that',
      },
      {
        change:
          'After `--finish`, [removed resources](../reference/special-cases-placement.md#removed-and-renamed-resources) stop one after the other, and a new name waits for the former one',
        remedy: 'nothing',
      },
    ],
  },
  {
    level: 16,
    after: '0.2.1926',
    changes: [
      {
        change:
          '**After `--finish`, the copies of a clone or warm standby [restart one after the other](../guides/rolling-updates.md)**, at least 6 s each. The time limit of `--wait` counts for each copy, and a stopped update ends it with exit code 113',
        remedy: '`update: all`, or `resource restart --together`',
        concerns: 'copies',
      },
      {
        change:
          'A changed copy goes back unless it passes its `health` check within 20 s, or within a `start-period` that you have written',
        remedy: '`update: { timeout: 2min }`',
        concerns: 'copies',
      },
      {
        change:
          'A new value of a secret restarts the copies of a clone or warm standby that use it',
        remedy: '`update: { on-secret: ignore }`',
        concerns: 'copies',
      },
      {
        change:
          'A service or address that is found on one node is [taken over](../guides/maintenance.md#take-over-a-running-service), not restarted. Such an address ends with the lease from then on',
        remedy: '`holdfast resource restart` if you want a restart',
      },
      {
        change: 'In maintenance each resource is probed about every 2 s on each node',
        remedy: 'nothing',
      },
      {
        change:
          'A copy is not promoted while the resource with which a mandatory rule places it runs nowhere. A group that fits on no node may go to another one than before',
        remedy: 'give the rule a finite score; `holdfast simulate` shows the placement',
        concerns: 'promotable',
      },
      {
        change:
          '`import keepalived` makes a server that a check script tests a warm standby of the cluster',
        remedy: '`--keep-scripts` leaves it outside',
      },
    ],
  },
  {
    level: 15,
    after: '0.2.1849',
    changes: [
      {
        change:
          '**With a watchdog, other nodes [wait four times its timeout](../reference/special-cases-fencing.md#how-long-others-wait-for-a-watchdog)**: with `5s` a takeover takes 21 s in place of 7 s. Tickets wait longer too',
        remedy: '`holdfast fence test --measure NODE` shortens that',
        concerns: 'watchdogs',
      },
      {
        change:
          'During the upgrade, an older leader ends the fencing by a shared disk after the `timeout` of that device',
        remedy: 'first raise it to more than four times the timeout of the watchdog',
        concerns: 'disks',
      },
      {
        change:
          'A node does not start if the driver of its watchdog has no "magic close" (`wdctl` shows `MAGICCLOSE`)',
        remedy: 'before the upgrade, load the driver with `nowayout=1`, or use another one',
        concerns: 'watchdogs',
      },
      {
        change:
          'With a shared disk, a node that is stopped and cannot hand its resources over resets itself',
        remedy: 'nothing',
        concerns: 'disks',
      },
      {
        change:
          '`check` warns for a day after a node has reset itself. Missing real-time priority is a note of `doctor`, no longer a warning',
        remedy: '`holdfast resource cleanup --node NODE` ends the warning',
      },
      {
        change:
          'Up to feature level 29, existing containers still move without their data, and `check` warns about that. New ones stay on the node of their data',
        remedy: 'set `data` for each',
        concerns: 'containers',
      },
      {
        change:
          'After `--finish`, containers start in `holdfast-containers.scope`, so limits of `holdfast.service` no longer cover them',
        remedy: 'give them [their own limits](../guides/containers.md#memory-and-processors)',
        concerns: 'containers',
      },
      {
        change: 'In a container every user may listen on a port below 1024, as with Docker',
        remedy: 'nothing',
        concerns: 'containers',
      },
      {
        change: 'Steady clients of a published UDP port need the program `conntrack` on each node',
        remedy: 'install it',
        concerns: 'containers',
      },
      {
        change: 'Most files from `import compose` need feature level 15',
        remedy: 'finish the upgrade before you apply them',
      },
    ],
  },
  {
    level: 14,
    after: '0.2.1752',
    changes: [
      {
        change:
          'After `--finish`, a [node that is behind](../reference/special-cases-placement.md#a-node-that-is-behind) loses its vote and gets no resources. If a failure or an order waits for it for `agent-grace`, it loses its lease, and all its exclusive resources move',
        remedy: 'raise `agent-grace` if disks may hang for longer and you prefer to wait',
        concerns: 'nodes',
      },
      {
        change:
          'A blocked port usually has the problem code `node-behind` in place of `reports-late`. Alerts of the kind `node` include `node-behind` and `node-caught-up`',
        remedy: 'let scripts expect these',
      },
      {
        change:
          'An idle node writes one byte to its disk every 2 s, and exchanges a full-size packet with the leader each second. A wrong MTU now shows without a change',
        remedy: 'repair the MTU if `status` names the node',
      },
      {
        change:
          'Nodes [watch the ports](../concepts/watched-ports.md) behind floating addresses, and `check` warns if they fail. Port 80 gets an empty connection every 2 s',
        remedy: 'add `health`; or `health: off`, or `watch-ports: false`',
        concerns: 'addresses',
      },
      {
        change:
          'A takeover [resets the connections](../guides/waiting-clients.md) of the former holder, if `nftables` is installed',
        remedy: '`wake-clients: false` prevents that',
        concerns: 'addresses',
      },
      {
        change:
          '`node reboot`, `cluster patch` and `cluster upgrade` end with exit code 107 if a node cannot open new connections to the voters',
        remedy: 'open port 7400, as the message says',
      },
      {
        change:
          'A node that only others hear stays `unknown` on the asked node, and the column RUNS can contain an age. The sentence of `why` contains a time',
        remedy: 'let scripts read `--json`',
      },
      {
        change:
          'Files that the configuration names, such as certificates, must be regular files of at most 16 MiB',
        remedy: 'nothing',
      },
    ],
  },
  {
    level: 13,
    after: '0.2.1642',
    changes: [
      {
        change:
          'The roles `view` and `register` get `***` for each [parameter that is not public](../guides/roles.md), and a file with such a value is refused. `resource debug --trace` of a resource with a secret needs `admin`',
        remedy: 'give programs that read parameters the role `operate`',
      },
      {
        change:
          'A rule or a ban for the address of a [warm standby](../guides/two-nodes.md#warm-standby) no longer keeps its servers off that node',
        remedy: 'name the group in the rule',
        concerns: 'standbys',
      },
      {
        change:
          'A change that puts one systemd unit into two resources is refused. An existing pair keeps running',
        remedy: 'remove one of them; `status` names them',
      },
      {
        change:
          'Until `--finish`, [`cluster patch`](../guides/patching.md) uses an ordinary standby, which cannot take resources back when another node fails',
        remedy: 'patch after the upgrade',
      },
      {
        change:
          'A removed node has kept the key of the log: with the shared witness, an attacker [had root on all nodes](security.md#a-node). `--finish` replaces the key',
        remedy: 'finish the upgrade',
        concerns: 'witnesses',
      },
      {
        change:
          'A node or witness with a damaged log no longer ends with exit code 78: it [repairs it](../reference/messages.md#a-damaged-log), and does not vote meanwhile',
        remedy: 'watch `holdfast check` instead of the unit; remove `log.damaged-*` afterwards',
      },
      {
        change:
          'Nodes compare their logs. If an earlier fault has left one with [another history](../reference/messages.md#a-restored-disk-or-another-history), it stops its resources after the upgrade',
        remedy: 'restart holdfast there',
      },
      {
        change:
          'A node whose agent ends again after each start gives its resources to other nodes. A process that outlives the deadline of its ticket resets the host',
        remedy: 'nothing',
      },
      {
        change:
          '[Tickets](../guides/tickets.md): while another cluster is down, a site that has restarted waits for the time of a takeover, and for that cluster or `--is-off` if the arbiter was down too. An upgraded arbiter cannot be downgraded',
        remedy:
          'upgrade all sites and arbiters: only then are returning sites and restored disks safe',
        concerns: 'tickets',
      },
      {
        change:
          'After `--finish`, a leader whose clock is 5 minutes or more away from most voters no longer sets the [clock of the cluster](../reference/special-cases-lease.md#wrong-clocks). Bans and tokens from before keep their dates',
        remedy: 'set the clocks of all nodes',
      },
      {
        change:
          'After `--finish`, `secret set` keeps the last line break in the file and in `secret.NAME`',
        remedy:
          'use `printf %s` instead of `echo` for a password in a file; set keys again that have lost their line break',
      },
      {
        change:
          '`cluster patch` keeps edited configuration files of dpkg, reboots RHEL without `yum-utils` when needed, and lets its node run what no other node can',
        remedy: 'nothing',
      },
      {
        change:
          'Drop-ins of `resource-agents-deps.target` take effect: their units start before holdfast',
        remedy: 'remove those that you do not want',
      },
      {
        change:
          "Imports refuse Compose files over 1 MB or 500 services, Pacemaker's over 100 MB, and others over 4 MB",
        remedy: 'split the file',
      },
      {
        change: '`backup restore --tree` also ends the sessions of Consul',
        remedy: 'clients must create new ones, as after any expired session',
      },
      {
        change:
          '`crm_mon` has nodes on standby, in maintenance or lost in lines of their own, as in Pacemaker',
        remedy: 'check scripts that look for them in `Online:` or `OFFLINE:`',
      },
      {
        change:
          'Unlike early versions of this level, `node remove` and `node replace` refuse while resources wait for the fencing of that node',
        remedy: '`holdfast fence confirm NODE` first, if it is off',
      },
    ],
  },
  {
    level: 12,
    after: '0.2.1242',
    changes: [
      {
        change:
          '**[`on-fail: fence`](../reference/special-cases-fencing.md#on-fail-fence) fences the node** after a failed monitor, start, promotion, demotion or migration, and when a process dies. Before, the resource restarted',
        remedy: '`on-fail: restart` keeps that. `doctor` names each resource',
        concerns: 'on-fail-fence',
      },
      {
        change:
          'Each monitor and the probe follow their own `on-fail`. Before, that of the first monitor applied',
        remedy: '`doctor` names each resource where they differ',
        concerns: 'on-fail-monitors',
      },
      {
        change:
          '`probe: never`, `probe: exclusive` and `probes: false` prevent probes. Before, they had no effect',
        remedy: 'remove them if such a resource could be running there',
      },
      {
        change:
          "In Consul's API, a `dc` that is no site is an error, and `agent/health/service` answers JSON",
        remedy:
          'nothing at first: [`legacy-http`](../applications/services.md#clients-of-010) keeps both. Then leave out `dc`, and add `format=text`',
        concerns: 'discovery',
      },
      {
        change: 'The package no longer recommends `resource-agents`',
        remedy:
          'install it on new nodes if you use OCF agents; on the others: `apt-mark manual resource-agents`',
      },
      {
        change: '`--to` and repositories, and more than 500 nodes, need feature level 12',
        remedy: 'use `--package` for this upgrade, and add nodes after it',
      },
    ],
  },
  {
    level: 11,
    after: '0.1.0',
    changes: [
      {
        change: 'There is no downgrade in place, also with `--keep-level`',
        remedy: 'take a [backup](../guides/backup.md#backup) first',
      },
      {
        change:
          'The HTTP ports [refuse](../applications/services.md#web-pages) unknown host names and changes by GET',
        remedy:
          'nothing at first: [`legacy-http`](../applications/services.md#clients-of-010) keeps reads under every name, and GET from programs. `status --all` lists the names, with the command that closes it',
        concerns: 'discovery',
      },
      {
        change: 'A change without a token under an unknown host name is refused immediately',
        remedy: 'let local programs use `127.0.0.1` before the upgrade',
        concerns: 'discovery',
      },
      {
        change:
          '**A task runs on fewer days** if its day or weekday begins with `*/`, as in `0 3 */2 * 1`: both must match, as in cron',
        remedy: '`1-31/2` keeps the former days. `doctor` names each task',
        concerns: 'task-days',
      },
      {
        change:
          'A task gets its `SHELL` and the `HOME` of its `user`, and the cluster waits for a line that ends in `&`',
        remedy:
          '`doctor` names those with `SHELL` or `user`. [Import a crontab](../applications/tasks.md#coming-from-cron) again if it has `TZ`, `CRON_TZ`, relative paths or `run-parts`',
        concerns: 'task-commands',
      },
      {
        change:
          'Programs cannot join a service with `at` (exit code 64), unless some had done so before',
        remedy: 'give it `open: true`. `doctor` names each service',
        concerns: 'open-services',
      },
      {
        change:
          'The role `register` works only for its own node, and HTTP checks use only GET, HEAD and OPTIONS',
        remedy: 'register on the node of the program; change other checks',
      },
      {
        change:
          'One machine gets at most 2000 connections to a coordination server, and [other ports have limits](security.md#limits) too',
        remedy: 'raise `connections-per-address`',
        concerns: 'coordination',
      },
      {
        change:
          '`--wait` ends with exit code 113 if the result does not run, and `leave --wait` with 106 on a learner without a quorum',
        remedy: 'let scripts expect these',
      },
      {
        change:
          '`apply` keeps roles, fence devices, `overlap` and options that commands have set, if the file does not mention them',
        remedy: '`--exact` removes them',
      },
      {
        change:
          '[Votes follow the nodes that work](../concepts/lease.md#nodes-and-quorum): after a power cut, a majority of the last voters must start',
        remedy: '`status` names them',
      },
      {
        change:
          'A [shared witness](../reference/special-cases-two-nodes.md#one-witness-for-many-clusters) has had the configuration in plain text, and its disk may keep that',
        remedy:
          'after `--finish`, remove it and add it again. If you do not trust it, change the passwords; if it was stolen, make a new cluster',
        concerns: 'witnesses',
      },
      {
        change:
          'The coordination servers have used the keys of their nodes, and all heartbeats one key. [Security](security.md) holds only after `--finish`',
        remedy: 'then run `systemctl restart holdfast-coordination` on one node after the other',
        concerns: 'coordination',
      },
      {
        change:
          'Copies of examples have faults: `haproxy-pair` could repeat a POST; `run_on_leader.py` and `worker.py` could run beside their successor; PostgreSQL needs another order for its address',
        remedy:
          'compare with the present [examples](../../examples). `apply` warns about the order',
      },
      {
        change: 'Routes from `import keepalived` were lost when their device went down',
        remedy: 'import again; `config check` names the resources',
      },
      {
        change:
          'Before feature level 10: mounts, virtual machines and Docker containers [wait for a fence device](../concepts/protection.md#what-the-end-of-the-lease-cannot-stop), if there is one. Units of the cluster start only where it runs them. `apply` refuses the file of another cluster',
        remedy: '`status` names the resources; `apply --rename` accepts such a file',
      },
    ],
  },
];
