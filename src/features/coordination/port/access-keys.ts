import { rmSync } from 'node:fs';
import { ownSecret } from '../../../daemon/own-secret.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { groupId } from '../../../daemon/role-socket.ts';
import { SAFE_DEFAULTS_LEVEL, SECRETS_LEVEL } from '../../../model/levels.ts';
import { knownLevelOf } from '../../../model/nodes/known-level.ts';
import { accessRoles, groupOf } from '../../../model/security/access.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import { ACCESS_SECRET, accessKey, clearanceOfRole } from '../model/access.ts';
import { accessKeyFile } from '../model/coordination-place.ts';

/**
 * Makes the secret with which programs on one node prove their rights to the server of another, and gives each role its key.
 * That happens as soon as all nodes know the feature level, so that the keys are in use before the rules begin.
 */
export class AccessKeys {
  /** The secret, once this node has it. */
  secret: string | undefined;
  trouble: readonly string[] = [];
  readonly #around: PortAround;
  #isLooking = false;
  /** What the files were last written for. */
  #written = '';

  constructor(around: PortAround) {
    this.#around = around;
  }

  /** Call it every second. */
  look(): void {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#follow()
      .then(
        () => [],
        ({ message }: Error) => [`the keys for the coordination service are missing: ${message}`],
      )
      .then((trouble) => {
        [this.trouble, this.#isLooking] = [trouble, false];
      });
  }

  async #follow(): Promise<void> {
    const { state, self } = this.#around;
    const { level, config } = state();
    if (config?.coordination === undefined) return;
    const members = state().members();
    const isDue = level >= SECRETS_LEVEL && (knownLevelOf(members) ?? 1) >= SAFE_DEFAULTS_LEVEL;
    const first = members.find((it) => it.presence === 'joined' && it.isSharedWitness !== true);
    // An old value is kept until the new one has arrived.
    this.secret =
      (await ownSecret(this.#around, ACCESS_SECRET, isDue && first?.node === self)) ?? this.secret;
    if (this.secret !== undefined) this.#write(this.secret, config.coordination.localWrites);
  }

  #write(secret: string, localWrites = false): void {
    const wanted = `${localWrites} ${secret}`;
    if (wanted === this.#written) return;
    for (const role of accessRoles) {
      const path = accessKeyFile(this.#around.directories, role);
      const gid = process.geteuid?.() === 0 ? groupId(groupOf(role)) : undefined;
      if (role !== 'view') {
        const rights = gid === undefined ? {} : { mode: 0o640, owner: { uid: 0, gid } };
        replaceFile(path, accessKey(secret, clearanceOfRole(role)), rights);
      } else if (localWrites) replaceFile(path, accessKey(secret, 'locks'), { mode: 0o644 });
      else rmSync(path, { force: true });
    }
    this.#written = wanted;
  }
}
