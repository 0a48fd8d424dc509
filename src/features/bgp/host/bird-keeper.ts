import { rmSync } from 'node:fs';
import { cleanText } from '../../../base/clean-text.ts';
import { secretOfParameter } from '../../../model/security/secret-names.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { missingSecretText, storedSecret } from '../../../runtime/stored-secrets.ts';
import type { Session, Speaker, SpeakerPlan } from '../model/speaker.ts';
import { birdFile, birdSocket, type PeerConfig } from '../model.ts';
import {
  type BirdPeer,
  birdFileText,
  methodLine,
  passwordFault,
  prefixesIn,
  protocolName,
} from './bird-file.ts';
import { askBird, bfdNeighboursIn, sessionIn } from './bird-socket.ts';
import { installFile } from './install-file.ts';
import { sourceAddress } from './source-address.ts';

/** A file that BIRD has refused is tried again after this time: its package may have been installed. */
const RETRY_MS = 5000;
/** BFD comes up after its BGP session, with one packet a second. */
const BFD_WAIT_MS = 5000;
const TEXT_MAX_CHARS = 200;

/** Keeps the file of BIRD as the plan says, and reports its sessions. BIRD runs without it, with the last file. */
export class BirdKeeper {
  readonly #report: (speaker: Speaker) => void;
  #plan: SpeakerPlan | undefined;
  /** The file as it is now, and the routes that it should have. */
  #text = readText(birdFile) ?? '';
  #wanted: ReadonlySet<string> = new Set(prefixesIn(this.#text));
  /** Whether the running BIRD has read the file. The former agent may have ended just before that. */
  #isRead = false;
  /** False once the installed or the running BIRD has refused that line. */
  #namesMethod = true;
  #needsCheck = false;
  #refused: { readonly text: string; readonly why: string; readonly atMs: number } | undefined;
  /** By peer: why it is not in the file, the last error of its session, and since when that lacks BFD. */
  #leftOut = new Map<string, string>();
  readonly #errors = new Map<string, string>();
  readonly #withoutBfd = new Map<string, number>();
  #reported = '';
  #working: Promise<void> | undefined;
  #isDue = false;

  constructor(report: (speaker: Speaker) => void) {
    this.#report = report;
  }

  /** Settles when BIRD has the last plan. */
  get changing(): Promise<void> | undefined {
    return this.#working;
  }

  follow(plan: SpeakerPlan | undefined): void {
    this.#plan = plan;
    if (plan?.isReadOnly) return void this.look();
    const before = this.#wanted;
    this.#wanted = new Set(
      (plan?.routes ?? []).flatMap(({ prefixes, use }) =>
        prefixes.filter((it) => use === 'announce' || (use === 'as-before' && before.has(it))),
      ),
    );
    void this.look();
  }

  /** Call it every second: secrets and sessions change without a change of the cluster. */
  look(): Promise<void> {
    this.#isDue = true;
    this.#working ??= this.#work()
      .catch((error: unknown) => journal('error', `agent: BIRD cannot be examined: ${error}`))
      .finally(() => {
        this.#working = undefined;
      });
    return this.#working;
  }

  /** Like `look`. Another release of BIRD may have been installed since the file was checked. */
  prepareStart(): Promise<void> {
    this.#needsCheck = this.#text.includes(methodLine);
    return this.look();
  }

  close(): void {
    this.#isDue = false;
    this.#reported = 'closed';
  }

  async #work(): Promise<void> {
    while (this.#isDue) {
      this.#isDue = false;
      const plan = this.#plan;
      if (plan === undefined) this.#forget();
      else {
        if (!plan.isReadOnly) await this.#write(plan);
        const speaker = await this.#examine(plan);
        const text = JSON.stringify(speaker);
        if (text === this.#reported || this.#reported === 'closed') continue;
        this.#reported = text;
        this.#report(speaker);
      }
    }
  }

  #forget(): void {
    if (this.#text !== '') rmSync(birdFile, { force: true });
    this.#text = '';
    this.#reported = '';
  }

  async #write(plan: SpeakerPlan): Promise<void> {
    const { routerId, peers: configured } = plan;
    this.#leftOut = new Map();
    const routed = await Promise.all(configured.map((peer) => this.#withSource(peer)));
    const peers = routed.flatMap((peer) => (peer && this.#withPassword(peer)) ?? []);
    const text = birdFileText({
      routerId,
      peers,
      prefixes: [...this.#wanted],
      namesMethod: this.#namesMethod,
    });
    const refused = this.#refused?.text === text ? this.#refused : undefined;
    if (refused !== undefined && performance.now() - refused.atMs < RETRY_MS) return;
    const why = await this.#load(text);
    if (this.#namesMethod && why?.includes('syntax error') && text.includes(methodLine)) {
      this.#namesMethod = false;
      return await this.#write(plan);
    }
    if (why !== undefined && why !== this.#refused?.why) {
      journal('error', `agent: BIRD does not accept its file: ${why}`);
    }
    this.#refused = why === undefined ? undefined : { text, why, atMs: performance.now() };
  }

  /** Writes the file, and lets the running BIRD read it. The result is the reason of a refusal. */
  async #load(text: string): Promise<string | undefined> {
    let why: string | undefined;
    if (this.#needsCheck || text !== this.#text || readText(birdFile) !== text) {
      this.#needsCheck = false;
      why = await installFile(text);
      if (why === undefined) [this.#text, this.#isRead] = [text, false];
    }
    if (why === undefined && !this.#isRead) {
      const [answer] = (await askBird(birdSocket, ['configure'])) ?? [];
      this.#isRead = answer !== undefined && answer.code < 8000;
      if (answer !== undefined && !this.#isRead) why = answer.lines.at(-1);
    }
    return why;
  }

  /** Undefined: the host has no route to it. */
  async #withSource(peer: PeerConfig): Promise<BirdPeer | undefined> {
    if (peer.multihop === undefined || peer.bfdMs === 0) return peer;
    const source = await sourceAddress(peer.at);
    if (source === undefined) this.#leftOut.set(peer.name, 'the node has no route to it');
    return source === undefined ? undefined : { ...peer, source };
  }

  /** Undefined: its password cannot be used. A session without it would be open to others. */
  #withPassword(peer: BirdPeer): BirdPeer | undefined {
    const secret = secretOfParameter(peer.password ?? '');
    if (secret === undefined) return peer;
    const password = storedSecret(secret);
    const fault = password === undefined ? undefined : passwordFault(password);
    if (password !== undefined && fault === undefined) return { ...peer, password };
    const why = fault === undefined ? missingSecretText(secret) : `the secret ${secret} ${fault}`;
    this.#leftOut.set(peer.name, why);
    return undefined;
  }

  async #examine({ peers, routes }: SpeakerPlan): Promise<Speaker> {
    const [protocols, bfd] =
      (await askBird(birdSocket, ['show protocols', 'show bfd sessions'])) ?? [];
    const neighbours = bfdNeighboursIn(bfd?.lines ?? []);
    const written = new Set(prefixesIn(this.#text));
    return {
      sessions: peers.map((peer) => this.#session(peer, protocols?.lines, neighbours)),
      withheld: routes
        .filter(({ prefixes }) => !prefixes.every((prefix) => written.has(prefix)))
        .map(({ resource, why = 'BIRD does not have the route' }) => ({ resource, why })),
      trouble: this.#refused && cleanText(this.#refused.why, TEXT_MAX_CHARS),
    };
  }

  #session(
    { name: peer, at, bfdMs, password }: PeerConfig,
    lines: readonly string[] | undefined,
    neighbours: readonly string[],
  ): Session {
    const found = lines && sessionIn(lines, protocolName(peer));
    const isUp = found?.state === 'Established';
    const now = performance.now();
    const since = this.#withoutBfd.get(peer) ?? now;
    if (isUp && bfdMs > 0 && !neighbours.includes(at)) this.#withoutBfd.set(peer, since);
    else this.#withoutBfd.delete(peer);
    if (isUp || found === undefined) this.#errors.delete(peer);
    else if (found.error !== undefined) this.#errors.set(peer, found.error);
    if (isUp) {
      const lacksBfd = this.#withoutBfd.has(peer) && now - since >= BFD_WAIT_MS;
      return { peer, isUp, lacksBfd: lacksBfd || undefined };
    }
    const cause = this.#leftOut.get(peer) ?? this.#errors.get(peer) ?? silence(found, password);
    return { peer, isUp, cause: cleanText(cause, TEXT_MAX_CHARS) };
  }
}

/** Why a session without an error is down. The kernel drops packets with a wrong password in silence. */
function silence(
  found: { readonly state: string } | undefined,
  password: string | undefined,
): string {
  if (found === undefined) return 'BIRD does not answer, or does not know the peer yet';
  if (found.state === 'Idle') {
    return 'the router is in no network of the node that has a carrier; a distant one needs `multihop`';
  }
  return `the router does not answer on TCP port 179, or has ${password === undefined ? 'a' : 'another'} password`;
}
