/*
 * The table of feature levels. Each comment says what holds from that level on. A released number never changes, because stored logs
 * are applied by it. Settings, sections and log commands state their levels in their declarations.
 */

/** Agents answer the questions of their peers. */
export const PEER_QUESTIONS_LEVEL = 2;

/** Nodes know the messages of linearizable reads. */
export const CURRENT_READS_LEVEL = 3;

/** The log has the command `found`. */
export const FOUND_LEVEL = 4;

/** Every node lets another owner start what a lost node may still run. */
export const OVERLAP_LEVEL = 5;
/** Every node knows the defaults for two nodes that fence each other. */
export const TWO_NODE_LEVEL = 5;

/** Agents answer the questions of commands about their hosts. */
export const HOST_COMMAND_LEVEL = 7;

/** Nodes report copies that are not fit. */
export const FITNESS_LEVEL = 8;

/** A voter grants Dmax to all nodes before it restarts. */
export const ANNOUNCING_LEVEL = 9;
/** Tasks have `instances` or run systemd units: an older agent would run the command once, and take the unit for a command. */
export const TASK_PARTS_LEVEL = 9;

/** The times in the state follow the clock of the leader. */
export const CLOCK_SET_LEVEL = 10;
/** The state says what a node that is down may still run. */
export const OUTLASTING_LEVEL = 10;

/** A cleanup ends `on-fail: block`. */
export const CLEARED_LEVEL = 11;
/** Programs can join a service of the configuration only if it says so. */
export const CLOSED_SERVICES_LEVEL = 11;
/** The coordination process has a certificate of its own, which older ones refuse. */
export const COORDINATION_CERTIFICATE_LEVEL = 11;
/** Schedules are read as Debian's cron reads them (docs/dev/adr/0064), a step may be above 99, the directory may be `~`, and missed due times begin one after the other. */
export const CRON_LEVEL = 11;
/** Every leader takes the votes of nodes that are down. */
export const FOLLOWING_LEVEL = 11;
/** The history has true times, and what nodes did without a quorum. */
export const HISTORY_LEVEL = 11;
/** The history says which settings are those of the last file, and never drops that. */
export const KEPT_LEVEL = 11;
/** All nodes refuse more nodes than the limit. */
export const NODES_MAX_LEVEL = 11;
/** Each pair of members has a key of its own, and none is shared (ADR 70). */
export const PAIR_KEYS_LEVEL = 11;
/** Nodes answer what they lack, and the scheduler prefers those that lack nothing. */
export const READINESS_LEVEL = 11;
/** The log has the list of coordination servers. */
export const SERVER_LIST_LEVEL = 11;
/** The state says which members are shared witnesses. */
export const SHARED_WITNESS_LEVEL = 11;
/** All nodes take the time of a voter set from its entry. */
export const TIMED_VOTERS_LEVEL = 11;
/** A node that is down gets no second request. */
export const URGED_LEVEL = 11;

/** Nodes know the agent `container`. */
export const CONTAINER_LEVEL = 12;
/** Registrations have `thresholds` and `tagOverride`, and closed names are closed in any case. */
export const DETAILS_LEVEL = 12;
/** Nodes exchange their round trips, and read in one of them. */
export const DISTANCES_LEVEL = 12;
/** The handlers of DRBD work. */
export const DRBD_LEVEL = 12;
/** A failure names the monitor or probe that has found it. */
export const FAILED_CHECK_LEVEL = 12;
/** `on-fail: fence` fences after other operations than a stop. */
export const FAILURE_FENCES_LEVEL = 12;
/** A cluster can be large. */
export const LARGE_LEVEL = 12;
/** A cluster can mirror other sites. */
export const MIRRORS_LEVEL = 12;
/** A late event may precede what has happened to its instance on other nodes. */
export const OWN_NODE_LEVEL = 12;
/** The cluster can patch its hosts in turn. */
export const PATCH_LEVEL = 12;
/** Agents know `package-version`. */
export const REPOSITORY_LEVEL = 12;
/** All nodes read `isOwn` in the answer to a probe. */
export const RETURNING_LEVEL = 12;
/** The cluster stores secrets. */
export const SECRETS_LEVEL = 12;
/** A member may shorten its `self-stop` without a new join. */
export const SELF_STOP_LEVEL = 12;
/** Clusters can share tickets. */
export const SITES_LEVEL = 12;
/** All nodes accept a start without a probe. */
export const SKIPPED_PROBES_LEVEL = 12;
/** A join token can admit several nodes. */
export const TOKEN_USES_LEVEL = 12;
/** Messages say when they were sent. */
export const TRANSIT_LEVEL = 12;
/** The links of heartbeats take turns. */
export const TURNS_LEVEL = 12;
/** Farms carry UDP. */
export const UDP_LEVEL = 12;
/** A copy also counts as removed if its resource remains without copies. */
export const UNCLONED_LEVEL = 12;
/** The target of a migration that did not finish counts as running the instance (ADR 92). */
export const UNFINISHED_MIGRATION_LEVEL = 12;

/** A rule about the place of an address leaves the servers where they are. */
export const ADDRESS_RULES_LEVEL = 13;
/** Ends follow a step of the clock too, and the leader's clock needs the agreement of others. */
export const AGREED_CLOCK_LEVEL = 13;
/** The scheduler knows why the site does not have a shared ticket. */
export const ELSEWHERE_LEVEL = 13;
/** A cluster remembers where it comes from. */
export const LEGACY_LEVEL = 13;
/** The log key is replaced: older programs cannot open the boxes of another key. */
export const LOG_KEYS_LEVEL = 13;
/** Failures end with their definition. */
export const OUTDATED_LEVEL = 13;
/** A patch run records its warnings. */
export const PATCH_WARNINGS_LEVEL = 13;
/** A leader repairs logs. */
export const REPAIR_LEVEL = 13;
/** A secret is stored byte for byte. */
export const SECRET_BYTES_LEVEL = 13;
/** Nodes may have `soft-standby`. */
export const SOFT_STANDBY_LEVEL = 13;

/** The log marks members that are behind. */
export const BEHIND_LEVEL = 14;
/** Nodes answer echo requests. */
export const ECHO_LEVEL = 14;
/** A node that lives and cannot work loses its lease (R20, R21). */
export const EVICTION_LEVEL = 14;
/** The cluster watches the ports behind floating addresses. */
export const EXPOSED_LEVEL = 14;
/** The log has the command `health`. */
export const HEALTH_LEVEL = 14;
/** The holders of floating addresses report their connections. */
export const WAKE_LEVEL = 14;

/** The log knows which node has the data, and the resource stays there. */
export const DATA_LEVEL = 15;
/** Nodes know the limits of containers. */
export const LIMITS_LEVEL = 15;
/** Every node can read `parts:`. */
export const PARTS_LEVEL = 15;
/** The history has the resets of nodes. */
export const RESET_LEVEL = 15;
/** The heart kills the cells in the scope of containers. */
export const SCOPE_LEVEL = 15;
/** The watchdog of a node can be measured, and the node joins with the result. */
export const TRIAL_LEVEL = 15;

/** Addresses may have `via: bgp`. */
export const BGP_LEVEL = 16;
/** `overlap: allowed` also counts for the copies of a clone. */
export const COPIES_ALONE_LEVEL = 16;
/** A cluster can be disarmed, and adopts what runs outside it. */
export const DISARM_LEVEL = 16;
/** Resources may have `files`. */
export const FILES_LEVEL = 16;
/** Nodes know the agent `notify`. */
export const NOTIFY_LEVEL = 16;
/** The log stores positions. */
export const POSITIONS_LEVEL = 16;
/** A provider can move addresses. */
export const PROVIDERS_LEVEL = 16;
/** Nodes accept a `detect.min` below `SHORT_BELOW_MS`. */
export const SHORT_TIMES_LEVEL = 16;
/** A farm can keep clients on one server by their address. */
export const STICKY_ADDRESS_LEVEL = 16;
/** Copies change one after the other. */
export const UPDATE_LEVEL = 16;

/** The last events of each instance and node outlive the history. */
export const EARLIER_LEVEL = 17;
/** The state has the records of runs. Below it, they are derived from the statuses and orders. */
export const RUNS_LEVEL = 17;

/** A copy that is known to be dead is not notified: its agent may wait for its server. */
export const DEAD_COPIES_LEVEL = 18;
/** The cluster waits for resources that are costly to restart. */
export const PATIENCE_LEVEL = 18;
/** The end of a lease pauses resources, and heartbeats state the patience of their node. */
export const PAUSE_LEVEL = 18;
/** Stored configurations list the settings that a person has written. */
export const WRITTEN_LEVEL = 18;

/** An address avoids the nodes whose calls fail. */
export const ACCESS_LEVEL = 19;
/** `ready`, containers, services and farms take the same lines as `health:`. */
export const CHECK_LINE_LEVEL = 19;
/** The log knows the ports that are closed to other nodes. */
export const CLOSED_PORTS_LEVEL = 19;
/** The log has the command `disruption`. */
export const DISRUPTION_LEVEL = 19;
/** A resource with `overlap` also waits for a node that has left it running. */
export const LEFT_RUNNING_LEVEL = 19;
/** A server that does not answer is a reason for an eviction. */
export const OUTAGE_LEVEL = 19;
/** Nodes prepare updates, and the change of a single resource is one. */
export const PREPARATION_LEVEL = 19;

/** Nodes report their copy of the CA key, and can follow a new CA. */
export const AUTHORITY_LEVEL = 20;
/** `health:` has `rise`, farms have `ca`, and checks among parameters have settings. */
export const CHECK_KEYS_LEVEL = 20;
/** A node joins with what it has run alone, and the state remembers removed nodes. */
export const EQUALS_LEVEL = 20;
/** The loss of an evicted node has its silence too: it may have failed long before that entry. */
export const EVICTED_SILENCE_LEVEL = 20;
/** A planned move hands connections over. */
export const HANDOVER_LEVEL = 20;
/** The entry of a failure may stand for a restart. */
export const LOCAL_RESTART_LEVEL = 20;
/** A port that has never been open also counts as closed to other nodes. */
export const NEVER_OPEN_LEVEL = 20;
/** A removed node is no longer the reference for `files`. */
export const REFERENCE_LEVEL = 20;
/** The records of runs note the copies of a resource that is no longer a clone. */
export const UNCLONED_RUNS_LEVEL = 20;

/** Nodes know the command `lower-level`. */
export const LOWERING_LEVEL = 21;
/** Every version that a node may return to can reload the scripts of `notify`. */
export const NOTIFY_RELOAD_LEVEL = 21;

/** An unmet need is a fault, nodes bind devices to zones, and they ping addresses without a service. */
export const HOST_NEEDS_LEVEL = 22;
/** Several resources may have one link-local address, each on its own device. */
export const LINK_LOCAL_LEVEL = 22;

/** The cluster also watches the ports that a feature declares, such as those of farms. */
export const DECLARED_LEVEL = 23;

/** A run that has the configured definition again no longer counts as one with a previous definition. */
export const TAKEN_BACK_LEVEL = 24;

/** No rename, former definition or disarmed time lets a copy miss its update. */
export const CARRIED_UPDATES_LEVEL = 25;
/** The end of maintenance waits for a last round of probes. */
export const LAST_PROBES_LEVEL = 25;

/** A move by hand leaves no failure. A join also reports a crash of holdfast. */
export const MAINTENANCE_LEVEL = 26;

/** Each restoration begins with probes, and ends when another node has replaced its instance. */
export const REPLACED_LEVEL = 27;
/** Going back to this level keeps the events that it can print. */
export const KEPT_EVENTS_LEVEL = 27;

/** Nodes report servers that do not listen at their floating address, and their UDP sockets. */
export const BINDING_LEVEL = 28;
/** A stop by hand holds, and units are held back at boot. */
export const BY_HAND_LEVEL = 28;
/** Nodes know the agent `postgresql`. */
export const DATABASE_LEVEL = 28;
/** A server is stopped only after its drain, and a drain ends if its packets do not get through. */
export const DRAIN_FIRST_LEVEL = 28;
/** The port of a farm counts as closed even if it has never been open, and a farm has `watch-ports`. */
export const FARM_PORT_LEVEL = 28;
/** The servers of the coordination service test each other's port for clients, and the service has `watch-ports`. */
export const CLIENT_PORT_LEVEL = 28;
/** The log has the hazards. Below it, only the node of an instance acts on them. */
export const HAZARD_LEVEL = 28;
/** A start records that something which it needs was restarted in the meantime. */
export const OVERTAKEN_START_LEVEL = 28;
/** Every primary records which replica has caught up. */
export const PROMOTION_GUARD_LEVEL = 28;
/** Maintenance releases runs from the lease. */
export const RELEASE_LEVEL = 28;
/** The rename of a member does not try a failed update again. */
export const RENAMED_MEMBER_LEVEL = 28;
/** A move of a promotable clone moves its promoted role. */
export const SWITCHOVER_LEVEL = 28;
/** A service is costly if the cluster has never seen it start. */
export const UNKNOWN_COST_LEVEL = 28;

/** The log knows which WAL of a database is not archived yet. */
export const ARCHIVE_LEVEL = 29;
/** A failed health check can restart the members behind its server. */
export const CHAIN_LEVEL = 29;
/** The rule for local data also holds for units, processes and agents, and nodes report the directories of their data. */
export const HOST_DATA_LEVEL = 29;
/** Copies of a database are replaced in turns, and the log has the facts of their fitness. */
export const REPLACEMENT_LEVEL = 29;
/** A disarm keeps the mark of a unit that was stopped by hand. */
export const DISARMED_HOLD_LEVEL = 29;
/** A new secret also restarts an instance that is just starting. */
export const STARTING_SECRET_LEVEL = 29;
/** A task can belong to a service. */
export const TASK_SERVICE_LEVEL = 29;
/** The addresses of a warm standby change only after their node has prepared that. */
export const WARM_ADDRESS_LEVEL = 29;
/** The log has the volumes of `replicate`. */
export const VOLUME_LEVEL = 29;

/** The defaults that keep data from being lost, doubled or exposed, as far as the log or other nodes must know them. */
export const SAFE_DEFAULTS_LEVEL = 30;
