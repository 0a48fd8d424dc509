import { UserError } from '../../../cli/user-error.ts';
import type { Note } from '../../../import/notes.ts';
import type { KeepalivedSource, Source } from '../provision/former-manager.ts';

export interface Imported {
  readonly text: string;
  /** What the user must know of the import: each omission, and each thing to decide. */
  readonly lines: readonly string[];
  /** The passwords of the source, by the names of the secrets that the text has in their place. */
  readonly secrets: ReadonlyMap<string, string>;
}

export async function importedConfig(source: Source): Promise<Imported> {
  return source.kind === 'keepalived' ? ofKeepalived(source.nodes) : ofPacemaker(source.cib);
}

/** For a configuration that the user has written, perhaps from a saved import. */
export async function secretsOf(source: Source): Promise<Imported['secrets']> {
  return source.kind === 'pacemaker' ? (await ofPacemaker(source.cib)).secrets : new Map();
}

async function ofKeepalived(nodes: readonly KeepalivedSource[]): Promise<Imported> {
  const { importKeepalived } = await import('../../../import/keepalived/import-keepalived.ts');
  const { KeepalivedMistake } = await import('../../../import/keepalived/mistake.ts');
  const files = nodes.map(({ node, configId, path, files: included, services }) => {
    return {
      node,
      configId,
      path,
      bytes: included.get(path) ?? Buffer.alloc(0),
      included,
      services,
    };
  });
  try {
    const { scripts } = importKeepalived(files);
    const texts = await Promise.all(nodes.map(({ readScripts }) => readScripts(scripts)));
    const result = importKeepalived(
      files.map((file, index) => ({ ...file, scripts: texts[index] })),
    );
    if (result.farms > 0) {
      const message = 'keepalived has virtual servers, whose connections cannot be taken over';
      throw new UserError(
        'unsafe',
        message,
        'change with a stop: docs/start/coming-from-keepalived.md',
      );
    }
    return { text: result.text, lines: await linesOf(result.notes), secrets: new Map() };
  } catch (cause) {
    if (!(cause instanceof KeepalivedMistake)) throw cause;
    throw new UserError('invalid-config', cause.message, undefined, cause);
  }
}

async function ofPacemaker(cib: string): Promise<Imported> {
  const { importCib } = await import('../../../import/pacemaker/import-cib.ts');
  const { readConfig } = await import('../../../model/config-file/read-config.ts');
  const { withLeasedAddresses } = await import('../provision/leased-addresses.ts');
  const secrets = new Map<string, string>();
  const result = importCib(cib, Math.floor(Date.now() / 1000), undefined, secrets);
  const lines = await linesOf(result.notes);
  const read = readConfig(result.text);
  if (read.kind === 'invalid') return { text: result.text, lines, secrets };
  const { text, changed } = withLeasedAddresses(result.text, read.config);
  const adapted = `adapted: ${changed.join(', ')}: the agent address in place of IPaddr2, so that the lease protects it`;
  return { text, lines: changed.length === 0 ? lines : [adapted, ...lines], secrets };
}

async function linesOf(notes: readonly Note[]): Promise<readonly string[]> {
  const { linesText } = await import('../../../import/notes.ts');
  const line =
    (word: string) =>
    (note: Note): string => {
      const place = linesText(note);
      return `${word}: ${note.text}${place === undefined ? '' : ` (${place})`}`;
    };
  const plain = notes.filter(({ needsDecision }) => needsDecision !== true);
  const adapted = plain.filter(({ kind }) => kind === 'adapted').length;
  return [
    ...notes.filter(({ needsDecision }) => needsDecision === true).map(line('to decide')),
    ...plain.filter(({ kind }) => kind === 'left-out').map(line('left out')),
    ...(adapted === 0 ? [] : [`adapted: ${adapted}; see the comments in: holdfast config show`]),
  ];
}
