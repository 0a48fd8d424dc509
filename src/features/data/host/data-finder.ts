import { isWithin, isWithinAny } from '../../../model/local-data/directories.ts';
import { directoryOf, isCommon, mayHoldData, merged } from '../model/data-paths.ts';
import {
  homePatterns,
  isFront,
  likelyDirectories,
  servesMailboxes,
  writesForUsers,
} from '../model/servers.ts';
import { sampleOf, type Writes, writesOf } from './open-files.ts';
import { type Description, namesPlaces, presentFiles } from './present-data.ts';
import { existing, type Storage } from './storage.ts';
import { changedFiles, mappedFiles, oneFileOfEach, ownedDirectories } from './written-files.ts';

/** What is known about a running service before a look. */
export interface Service extends Description {
  readonly pids: readonly number[];
  /** Present for a server that is known to keep data, with the directory that its package uses. */
  readonly known: { readonly directory: string | undefined } | undefined;
  /** The directories that the log has, from any node. */
  readonly logged: readonly string[];
  /** The directories that follow it to other nodes. They are reported, because they are local again once that ends. */
  readonly mirrored: readonly string[];
}

/** Packages and administrators create the directories of services near the top of these. */
const tops: readonly string[] = [
  '/var/lib',
  '/var/spool',
  '/var/opt',
  '/var/www',
  '/srv',
  '/opt',
  '/home',
  '/data',
];
/** These two accounts own the files of many services. */
const commonUsers: readonly number[] = [0, 65_534];
/** A database without a data file after this time has none on a disk: it uses /tmp, or it is only a client of that name. */
const SETTLED_MS = 10_000;

/** Finds the directories in which one run of a service keeps data. It remembers them, because most files are open only briefly. */
export class DataFinder {
  #seen: readonly string[] = [];
  #writes: Writes | undefined;
  #searchedCounter: number | undefined = 0;
  #hasSearched = false;

  /** Whether the service has written to a disk since the last search. */
  get isSearchDue(): boolean {
    const counter = this.#writes?.counter;
    return (
      this.#writes !== undefined && (counter === undefined || counter !== this.#searchedCounter)
    );
  }

  /** Its directories on local disks. Undefined: it is too early to say that a known server has none. */
  async look(service: Service, storage: Storage): Promise<readonly string[] | undefined> {
    const { pids, known, stateDirectories, logged, mirrored } = service;
    const writes = writesOf(sampleOf(pids), storage);
    this.#writes = pids.length === 0 ? undefined : writes;
    const mayHaveOldData =
      servesMailboxes(service.names) ||
      (known === undefined && logged.length === 0 && namesPlaces(service));
    if (!this.#hasSearched && mayHaveOldData) this.#searchedCounter = undefined;
    const state = await existing(stateDirectories.filter(mayHoldData), storage);
    const usual = await existing(known?.directory === undefined ? [] : [known.directory], storage);
    // Redis has no file open, and changes into the directory of its data.
    const working = writes.workingDirectories.filter((it) => !isCommon(it) && mayHoldData(it));
    const isUsual = (path: string): boolean => isWithinAny(path, usual);
    const isElsewhere =
      writes.files.length > 0
        ? !writes.files.some(isUsual)
        : working.length > 0 && !working.some(isUsual);
    const isUsed = usual.length > 0 && (!isElsewhere || writesForUsers(service.names));
    const instead = usual.length > 0 && !isUsed && writes.files.length === 0 ? working : [];
    const declared = [...state, ...(isUsed ? usual : []), ...instead];
    this.#note(writes.files, [...declared, ...mirrored], storage);
    const counts = (path: string): boolean => isWithinAny(path, mirrored) || storage.isLocal(path);
    // A part of such a directory is mirrored. The rest counts again when the service writes there.
    const isWider = (path: string): boolean =>
      mirrored.some((it) => it !== path && isWithin(it, path));
    const kept = [...logged.filter(mayHoldData), ...declared].filter((path) => !isWider(path));
    const paths = merged([...kept, ...this.#seen].filter(counts));
    const isSettled = Date.now() - writes.sinceMs >= SETTLED_MS;
    const isSure = this.#seen.length + declared.length > 0 || (pids.length > 0 && isSettled);
    return known === undefined || paths.length > 0 || isSure ? paths : undefined;
  }

  /** Looks for files that were written and closed. Returns whether the next `look` has more directories. */
  async search(service: Service, storage: Storage): Promise<boolean> {
    const writes = this.#writes;
    if (writes === undefined) return false;
    const isFirst = !this.#hasSearched && service.known === undefined;
    [this.#searchedCounter, this.#hasSearched] = [writes.counter, true];
    const { names, hints, writablePaths, mirrored, logged } = service;
    if (isFront(names)) return false;
    const skipped = [...storage.otherMounts, ...mirrored, ...logged, ...this.#seen];
    const isOpen = (path: string): boolean =>
      !isWithinAny(path, [...logged, ...mirrored]) && storage.isLocal(path);
    const users = writes.users.filter((uid) => !commonUsers.includes(uid));
    const owned = await ownedDirectories(
      { directories: tops.filter(isOpen), skipped, users },
      homePatterns(names),
    );
    const named = [...writablePaths, ...hints, ...writes.workingDirectories].filter(
      (it) => !isCommon(it),
    );
    const likely = await existing(
      [...named, ...likelyDirectories(names)].filter(mayHoldData).filter(isOpen),
      storage,
    );
    const files = await changedFiles({
      directories: [...new Set([...likely, ...owned])].filter(isOpen),
      skipped,
      // A server that has workers under an account of their own uses root only to start them.
      users: writesForUsers(names) ? undefined : users.length > 0 ? users : writes.users,
      sinceMs: writes.sinceMs,
    });
    const mailboxes = [...likely.filter((it) => it.endsWith('mail')), ...owned];
    const mail = servesMailboxes(names) ? await oneFileOfEach(mailboxes.filter(isOpen)) : [];
    const mapped = await mappedFiles(sampleOf(service.pids));
    const present = isFirst ? (await presentFiles(service, storage)).filter(isOpen) : [];
    const before = this.#seen.join();
    this.#note([...files, ...mail, ...mapped, ...present], [...logged, ...mirrored], storage);
    return this.#seen.join() !== before;
  }

  #note(files: readonly string[], named: readonly string[], storage: Storage): void {
    const found = files.map((file) => directoryOf(file, named, storage.mountOf(file)?.path ?? '/'));
    // A directory on other storage must not merge with a local one above it.
    const [local, other] = [true, false].map((isLocal) =>
      merged([...this.#seen, ...found].filter((it) => storage.isLocal(it) === isLocal)),
    );
    this.#seen = [...(local ?? []), ...(other ?? [])];
  }
}
