import { listText } from '../../../../model/reason-text.ts';
import { admittedClients } from '../../model/access.ts';
import type { Look } from '../../model/replicas/protocol.ts';
import type { Risk } from '../../model/risks.ts';
import { roleMark, sourceIn } from './config-texts.ts';
import { type DiskState, hasUserFiles, lsnText, segmentName } from './disk-state.ts';
import { survivingSlots } from './logical-slots.ts';
import { type Facts, factsQuery, type Live, userObjectsQuery } from './queries.ts';
import { forgetStarts } from './restarts.ts';
import { RiskFinder } from './risk-finder.ts';
import { highest, type Server } from './server.ts';
import { canRestoreUnlogged, hasUnloggedTables } from './unlogged.ts';

/** For these facts the server parses its files. */
const FACTS_MS = 3000;

/** Prints a record at the position `$1`, if the newest file for the segment `$2` has a whole one. */
const nextRecordScript = `cd "$PGDATA/pg_wal"; for file in ????????"$2"; do :; done
[ ! -f "$file" ] || pg_waldump -p . -t "$((0x\${file%"$2"}))" -s "$1" -n 1 2>/dev/null | grep '^rmgr' || true`;

/** Finds out what the data and the server of this host are. */
export class Examiner {
  readonly #server: Server;
  #facts: { readonly value: Facts; readonly atMs: number } | undefined;
  readonly #risks: RiskFinder;
  #startedAt: string | undefined;
  /** The system identifier of data that is known not to be empty. */
  #used: string | undefined;
  #unlogged: { readonly of: string; readonly value: boolean } | undefined;

  constructor(server: Server) {
    this.#server = server;
    this.#risks = new RiskFinder(server.session);
  }

  async look(live: Live | undefined): Promise<Look> {
    if (this.#server.note.isBroken) return { data: 'none', server: 'stopped' };
    return live === undefined
      ? await this.lookAtDisk(await this.#server.disk())
      : await this.#lookAtServer(live);
  }

  async lookAtDisk(disk: DiskState): Promise<Look> {
    const server = this.#server;
    const { identity, pid, cleanEnd, isStandby } = disk;
    if (identity === undefined && !disk.hasFiles) return { data: 'none', server: 'stopped' };
    if (identity === undefined)
      return {
        data: 'unknown',
        server: 'stopped',
        trouble: 'its data directory has files, but no readable pg_control',
      };
    // A backup may be older than what this node has acknowledged.
    if (disk.isRestored && server.noteFor(identity).isProven)
      await server.amend({ label: undefined, isProven: undefined, leads: undefined });
    if (!isStandby && !disk.isRecovering && !server.note.leads) await this.#noteStray(disk);
    const { label, isProven, leads, strayedAt } = server.noteFor(identity);
    // Only a clean shutdown has written all files.
    const ifUnused = cleanEnd === undefined ? 'unknown' : 'empty';
    const isSealed = pid === undefined && isStandby && cleanEnd !== undefined;
    const refusal = String(Object(server.silence).message);
    return {
      identity,
      label,
      isProven,
      strayedAt,
      isSealed,
      data:
        label || identity === this.#used || (await hasUserFiles(server.installation))
          ? 'some'
          : ifUnused,
      hasUnreplicated:
        isStandby &&
        (await this.#keepsUnlogged(identity, `${pid} ${cleanEnd}`, cleanEnd !== undefined)),
      isOrigin: !isStandby || leads !== undefined,
      server: pid === undefined ? 'stopped' : 'starting',
      position: isSealed ? cleanEnd : undefined,
      source: server.role?.kind === 'replica' ? server.role.source : undefined,
      trouble:
        pid && /authentication|password|too many|does not exist|pg_hba|locale/.test(refusal)
          ? `holdfast cannot log in: ${refusal}`
          : undefined,
    };
  }

  async facts(maxAgeMs: number = FACTS_MS): Promise<Facts> {
    const atMs = performance.now();
    if (this.#facts === undefined || atMs - this.#facts.atMs >= maxAgeMs)
      this.#facts = { value: await this.#server.session.ask<Facts>(factsQuery), atMs };
    return this.#facts.value;
  }

  /** Whether a replica takes no more WAL, and has replayed all that is on its disk. */
  async isSealed(live: Live): Promise<boolean> {
    const { wait, received, position, segmentBytes } = live;
    if (!isCut(live) || wait !== 'RecoveryRetrieveRetryInterval') return false;
    if ((received ?? 0) <= position) return true;
    // The startup process also waits once before it reads what a receiver has left. The rest may be a part of a record too.
    const words = [lsnText(position), segmentName(position, segmentBytes)];
    return (await this.#server.installation.sh(nextRecordScript, words)) === '';
  }

  /** Whether this replica was the primary, and can continue as such with the rows of its unlogged tables. */
  async keepsUnlogged({ identity, timeline, startedAt }: Live): Promise<boolean> {
    return timeline === null && (await this.#keepsUnlogged(identity, startedAt, false));
  }

  /** `of` changes with each start and stop. `isClean`: it has not started since its shutdown as the primary. */
  async #keepsUnlogged(identity: string, of: string, isClean: boolean): Promise<boolean> {
    const { leads, strayedAt } = this.#server.noteFor(identity);
    if (leads?.timeline === undefined || strayedAt !== undefined) return false;
    const find = isClean ? hasUnloggedTables : canRestoreUnlogged;
    if (this.#unlogged?.of !== of)
      this.#unlogged = { of, value: await find(this.#server.installation) };
    return this.#unlogged.value;
  }

  async #lookAtServer(live: Live): Promise<Look> {
    const server = this.#server;
    const { identity, timeline, position, startedAt } = live;
    const isPrimary = timeline !== null;
    const isNew = startedAt !== this.#startedAt;
    this.#startedAt = startedAt;
    if (isNew) void forgetStarts(server.installation);
    const before = server.noteFor(identity);
    if (isPrimary && before.leads && before.leads.timeline === undefined)
      await server.amend({ leads: { timeline } });
    else if (
      isPrimary &&
      before.label &&
      before.strayedAt === undefined &&
      before.leads?.timeline !== timeline
    )
      await this.#noteStray(await server.disk());
    const { label, isProven, leads, strayedAt } = server.noteFor(identity);
    const facts = await this.facts(isNew ? 0 : FACTS_MS);
    const { port, traits, pendingRestart } = facts;
    const slots = survivingSlots(facts, isPrimary);
    const closed = isPrimary && !facts.admitsOthers ? this.#unadmitted() : [];
    const risks = [...(await this.#risks.find(live, facts)), ...closed];
    const floating = server.around.database()?.address?.split('/')[0];
    const covering = ['*', floating?.includes(':') ? '::' : '0.0.0.0', floating];
    const missesAddress =
      floating !== undefined && !facts.addresses.some((it) => covering.includes(it));
    return {
      identity,
      label,
      isProven,
      strayedAt,
      position,
      data: label === undefined && isPrimary && (await this.#isUnused(identity)) ? 'empty' : 'some',
      isOrigin: isPrimary || leads !== undefined,
      server: isPrimary ? 'primary' : 'replica',
      isSealed: await this.isSealed(live),
      hasUnreplicated: await this.keepsUnlogged(live),
      source: isPrimary ? undefined : sourceIn(live.role),
      isStreaming: live.receiver?.isStreaming,
      followers: isPrimary ? live.followers : undefined,
      lapsedIn: isPrimary ? server.note.lapsedIn : undefined,
      // Replicas must have a higher limit before their primary restarts with it.
      facts: {
        port,
        startedAt,
        missesAddress,
        traits,
        pendingRestart,
        ...(slots.length > 0 && { slots }),
        ...(risks.length > 0 && { risks }),
        limits: highest([facts.limits, isPrimary ? facts.nextLimits : {}]),
      },
      trouble: label && troubleIn(facts),
    };
  }

  /** The network that a new database would have admitted. */
  #unadmitted(): readonly Risk[] {
    const { around } = this.#server;
    const database = around.database();
    const names = database?.clients.filter(
      (it) => !admittedClients(database, around.set()).includes(it),
    );
    return names?.length ? [{ kind: 'closed', names }] : [];
  }

  async #noteStray({ identity, lastSwitch = 1 }: DiskState): Promise<void> {
    const { label, strayedAt } = this.#server.noteFor(identity);
    if (label !== undefined && strayedAt === undefined)
      await this.#server.amend({ strayedAt: lastSwitch });
  }

  async #isUnused(identity: string): Promise<boolean> {
    const { session, installation } = this.#server;
    if (
      this.#used !== identity &&
      ((await session.ask(userObjectsQuery)) || (await hasUserFiles(installation)))
    )
      this.#used = identity;
    return this.#used !== identity;
  }
}

/** Whether a replica takes no more WAL. */
export function isCut({ role, hasSource, receiver }: Live): boolean {
  return role === roleMark({ kind: 'sealed' }) && !hasSource && receiver === null;
}

function troubleIn({ overridden, traits }: Facts): string | undefined {
  const mode = traits.synchronous_commit;
  if (mode !== 'on' && mode !== 'remote_apply')
    return `synchronous_commit is ${mode}, so a failover can lose commits`;
  return overridden.length === 0
    ? undefined
    : `${listText(overridden)} overrides the value of the resource`;
}
