import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { ImportedCib } from '../../../import/pacemaker/import-cib.ts';
import { counted } from '../../../model/reason-text.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { checkImport, problemLines } from '../../import/import-check.ts';
import { noteLines } from '../../import/import-notes.ts';
import { readPacemaker } from '../../input/pacemaker-input.ts';

/** The definition of a resource, in each of the formats. The configuration of a new cluster has none. */
const definition = /\bprimitive\s|\bresource\s+create\s|\bResource: /;

export default class ImportPacemaker extends ClusterCommand {
  static override summary = 'Convert a Pacemaker configuration to YAML.';
  static override description =
    'Reads the CIB, packed or not, the texts of crmsh and pcs, and scripts of pcs commands. Comments mark every difference, with its line in the original.';
  static override examples: string[] = [
    'import pacemaker cib.xml > cluster.yaml',
    'import pacemaker pe-input-12.bz2 > cluster.yaml',
    'import pacemaker - < crm-configure-show.txt',
  ];
  static override args: ArgInput<{ file: string }> = {
    file: string({
      description:
        'output of cibadmin --query, crm configure show or pcs config, or a script; - for standard input',
      required: true,
    }),
  };

  async run(): Promise<ImportedCib> {
    const { args } = await this.parse(ImportPacemaker);
    const read = await importer();
    const [pending, hasDefinition] = await readPacemaker(
      args.file,
      (text) => [read(text), definition.test(text)] as const,
    );
    const imported = await pending;
    const needsResources = hasDefinition && imported.fenceDevices === 0;
    const result = { ...imported, problems: await checkImport(imported.text, needsResources) };
    this.log(result.text.trimEnd());
    if (!this.jsonEnabled())
      for (const line of remarks(result, args.file)) process.stderr.write(`${line}\n`);
    return result;
  }
}

/** A script of pcs is read twice: the first time shows which agents it needs the advice of. */
async function importer(): Promise<(text: string) => ImportedCib | Promise<ImportedCib>> {
  const { importCib } = await import('../../../import/pacemaker/import-cib.ts');
  const { parseCib } = await import('../../../import/pacemaker/parse-cib.ts');
  const nowS = Math.floor(Date.now() / 1000);
  const withAdvice = async (text: string, agents: Iterable<string>): Promise<ImportedCib> => {
    const { installedMetadata } = await import('../../import/installed-metadata.ts');
    const found = await installedMetadata(agents);
    return importCib(text, nowS, (provider, type) => found.get(`${provider}/${type}`));
  };
  return (text) => {
    const agents = new Set<string>();
    parseCib(text, (provider, type) => void agents.add(`${provider}/${type}`));
    return agents.size === 0 ? importCib(text, nowS) : withAdvice(text, agents);
  };
}

/** A summary of the import in a few lines: the comments in the text say more. */
function remarks(result: ImportedCib, file: string): readonly string[] {
  const { notes, problems } = result;
  const parts = [
    counted(result.resources, 'resource', 'resources'),
    ...(result.rules === 0 ? [] : [counted(result.rules, 'rule', 'rules')]),
    ...(result.fenceDevices === 0
      ? []
      : [counted(result.fenceDevices, 'fence device', 'fence devices')]),
    ...(result.alerts === 0 ? [] : [counted(result.alerts, 'alert', 'alerts')]),
  ].join(', ');
  const lines = noteLines(notes);
  const isWhole = problems.length === 0 && notes.every(({ kind }) => kind === 'comment');
  return [
    safeText(`imported: ${parts}${isWhole ? ', all with a counterpart' : ''}`),
    ...notes.flatMap(({ needsDecision, text }) => (needsDecision ? [safeText(`! ${text}`)] : [])),
    ...lines,
    ...(problems.length === 0 ? [safeText(triedText(result, file))] : problemLines(problems)),
  ];
}

function triedText({ decidesTheSame, nextActions, bundles }: ImportedCib, file: string): string {
  const checked = bundles === 0 ? 'checked' : 'checked before its bundles became containers';
  if (!decidesTheSame) {
    return `${checked}: the scheduler decides differently with the printed text than with the imported configuration; see the comments`;
  }
  const same = `${checked}: the scheduler decides the same with the printed text as with the imported configuration`;
  if (nextActions === undefined) {
    return `${same}, with all nodes online (the file has no status section)`;
  }
  if (nextActions === 0)
    return `${same}, and would change nothing in the recorded state of the cluster`;
  const changes = counted(nextActions, 'change', 'changes');
  return `${same}; in the recorded state of the cluster it would start with ${changes}: holdfast simulate --pacemaker ${file}`;
}
