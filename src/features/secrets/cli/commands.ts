import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { UserError } from '../../../cli/user-error.ts';
import { isName, type NodeId } from '../../../model/ids.ts';
import { secretUses, usersOf } from '../model.ts';
import { readSecrets } from './secret-views.ts';
import {
  cutLines,
  hasValue,
  lacking,
  offeredValue,
  secretsLevel,
  storedText,
  storeSecret,
} from './store-secret.ts';

interface SecretView {
  readonly name: string;
  /** Undefined: it is used, and not set. */
  readonly setAtMs: number | undefined;
  readonly missingOn: readonly NodeId[];
  readonly usedBy: readonly string[];
}

const nameArgs: ArgInput<{ secret: string }> = {
  secret: string({ description: 'name of the secret', required: true }),
};

class SecretList extends ClusterCommand {
  static override summary = 'List the secrets and what uses them, without their values.';
  static override examples = ['secret list'];

  async run(): Promise<{ readonly secrets: readonly SecretView[] }> {
    await this.parse(SecretList);
    const [status, { config }] = await Promise.all([this.client.status(), this.client.config()]);
    const stored = await readSecrets(this.client);
    const uses = secretUses(config);
    const names = [...stored, ...uses.filter(({ isByPath }) => !isByPath)].map(({ name }) => name);
    const users = [...uses, ...(status.secretsOfUpdates ?? [])];
    const secrets = [...new Set(names)].toSorted().map((name): SecretView => {
      const secret = stored.find((item) => item.name === name);
      const missingOn = lacking(status, secret).map(({ node }) => node);
      return { name, setAtMs: secret?.setAtMs, missingOn, usedBy: usersOf(users, name) };
    });
    const rows = secrets.map(({ name, setAtMs, missingOn, usedBy }) => [
      name,
      setAtMs === undefined ? 'never' : new Date(setAtMs).toISOString().slice(0, 10),
      missingOn.join(' ') || '-',
      usedBy.join(' ') || '-',
    ]);
    this.table(['SECRET', 'SET', 'MISSING ON', 'USED BY'], rows, 'no secrets');
    return { secrets };
  }
}

class SecretSet extends ClusterCommand {
  static override summary = 'Store a password or key on all nodes, also on those that join later.';
  static override description =
    'It asks for the value, or reads the standard input. Copies that use it restart one after the other; other resources get a new value with their next operation.';
  static override examples = ['secret set ipmi-alpha'];
  static override args: ArgInput<{ secret: string }> = nameArgs;

  async run(): Promise<{ readonly changed: boolean; readonly missingOn: readonly NodeId[] }> {
    const name = checkedName((await this.parse(SecretSet)).args.secret);
    const status = await this.client.status();
    const level = secretsLevel(status);
    const { readValue } = await import('./read-value.ts');
    const bytes = await readValue(name);
    const value = offeredValue(name, bytes, level);
    const secret = (await readSecrets(this.client)).find((item) => item.name === name);
    if (secret?.nodes.includes(status.self) && (await hasValue(this.client, status, name, value))) {
      this.log(`unchanged: the secret ${name} has this value`);
      return { changed: false, missingOn: lacking(status, secret).map(({ node }) => node) };
    }
    const missingOn = await storeSecret(this.client, status.self, name, value);
    this.log(storedText(name, missingOn));
    for (const { resource, restarts } of (await this.client.status()).facts.updates ?? []) {
      if (restarts.some((restart) => restart.kind === 'secret' && restart.secret === name))
        this.log(`${resource} restarts with it, one copy after the other: holdfast wait`);
    }
    for (const line of cutLines(name, bytes, value)) this.log(this.paint('warn', `! ${line}`));
    return { changed: true, missingOn };
  }
}

class SecretRemove extends ClusterCommand {
  static override summary = 'Remove a secret that nothing uses from all nodes.';
  static override examples = ['secret remove ipmi-alpha'];
  static override args: ArgInput<{ secret: string }> = nameArgs;

  async run(): Promise<{ readonly changed: boolean }> {
    const name = checkedName((await this.parse(SecretRemove)).args.secret);
    const { changed } = await this.client.changeSection('secrets', 'remove', { name });
    this.log(changed ? `removed the secret ${name}` : `unchanged: there is no secret ${name}`);
    return { changed };
  }
}

/** The message does not repeat the word: it may be the value. */
function checkedName(name: string): string {
  if (isName(name)) return name;
  const hint = 'use at most 64 letters, digits and `._-`; the value is asked for';
  throw new UserError('bad-request', 'the name of the secret is not valid', hint);
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: SecretList,
  set: SecretSet,
  remove: SecretRemove,
};
