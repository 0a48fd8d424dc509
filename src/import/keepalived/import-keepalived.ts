import { stringify } from 'yaml';
import type { ConfigProblem } from '../../model/config-file/config-problem.ts';
import { readConfig } from '../../model/config-file/read-config.ts';
import { isMailAddress } from '../../model/text/mail-address.ts';
import { importedText } from '../import-text.ts';
import { type Note, Notes } from '../notes.ts';
import { clusterBody } from './cluster-body.ts';
import { effectiveGroup, effectiveInstance } from './effective-tracks.ts';
import type { KeepalivedFile } from './keepalived-file.ts';
import { lvsBlocks, readVirtualServers } from './lvs/read-virtual-servers.ts';
import { KeepalivedMistake } from './mistake.ts';
import type { NodeSettings, SyncGroup } from './node-settings.ts';
import { noteLost } from './note-lost.ts';
import { type Parsed, parse, type Statement } from './parse.ts';
import { checkBlocks, readChecks } from './read-checks.ts';
import { readInstance } from './read-instance.ts';
import { readLines, type SkippedLine } from './read-lines.ts';
import { NetworkReader } from './read-network.ts';
import { type Globals, isOn, TrackingReader } from './read-tracking.ts';
import { globalReason, networkSettings, reasonFor, topReasons } from './reasons.ts';
import { Remarks } from './remarks.ts';
import { ScriptFiles } from './scripts/script-files.ts';
import { usableChecks } from './usable-checks.ts';
import { VirtualMacs } from './virtual-macs.ts';
import { withoutRepeated } from './without-repeated.ts';

export type { KeepalivedFile };

export interface ImportedKeepalived {
  /** The configuration in YAML, with its comments. */
  readonly text: string;
  readonly notes: readonly Note[];
  readonly instances: number;
  readonly checks: number;
  readonly rules: number;
  readonly alerts: number;
  readonly farms: number;
  /** The paths of the script files whose content matters. */
  readonly scripts: readonly string[];
  /** Problems that must be corrected by hand before the text can be applied. */
  readonly problems: readonly ConfigProblem[];
}

const understood: readonly string[] = [
  'global_defs',
  'vrrp_instance',
  'vrrp_sync_group',
  ...checkBlocks,
  ...lvsBlocks,
];

/** Makes one configuration of the files of all nodes. Throws a `KeepalivedMistake` where a file has a mistake. */
export function importKeepalived(files: readonly KeepalivedFile[]): ImportedKeepalived {
  const isShared = new Set(files.map(({ bytes }) => bytes.toString('latin1'))).size === 1;
  // Different files of the nodes themselves have the same path.
  const prefixOf = ({ node, included }: KeepalivedFile): string =>
    isShared || included === undefined ? '' : `${node}:`;
  const read = files.map((file) => readFile(file, prefixOf(file)));
  const remarks = new Remarks();
  noteSkipped(
    read.map(({ skipped }) => skipped),
    remarks,
  );
  for (const { at, text } of read.flatMap(({ warnings }) => warnings)) remarks.decide([], at, text);
  const nodes = read.map(({ file, statements }) => readNode(file, statements, remarks));
  const { body, places, instances, checks, replaced } = clusterBody(nodes, remarks);
  const plain = stringify(body);
  const config = readConfig(plain);
  const isValid = config.kind === 'valid';
  if (isValid) noteLost(nodes, config.config, replaced, remarks);
  remarks.noteUnused(read.flatMap(({ statements }) => statements));
  const notes = new Notes();
  remarks.write(
    notes,
    places,
    files.map((file) => `${prefixOf(file)}${file.path}`),
  );
  return {
    text: isValid
      ? importedText({ config: config.config, notes: notes.list() }, 'keepalived.conf')
      : plain,
    notes: notes.list(),
    instances,
    checks,
    rules: isValid ? config.config.rules.length : 0,
    alerts: isValid ? (config.config.alerts?.length ?? 0) : 0,
    farms: isValid ? (config.config.farms?.length ?? 0) : 0,
    scripts: [...new Set(nodes.flatMap(({ scriptFiles }) => [...scriptFiles.wanted]))],
    problems: isValid ? [] : config.problems,
  };
}

interface ReadFile extends Parsed {
  readonly file: KeepalivedFile;
  readonly skipped: readonly SkippedLine[];
}

function readFile(file: KeepalivedFile, prefix: string): ReadFile {
  const { lines, skipped } = readLines(file, prefix);
  const { statements, warnings } = parse(lines);
  const at = { file: `${prefix}${file.path}`, line: 1 };
  const [first] = statements;
  if (first === undefined) throw new KeepalivedMistake(at, 'the file has no settings');
  if (!statements.some(isTopSetting)) {
    const problem = `'${first.name}' is no setting of keepalived, and no other line has one either`;
    throw new KeepalivedMistake(first.at, problem);
  }
  return { file, statements, warnings, skipped };
}

/** Lines for certain nodes only are no loss where one of the imported nodes has them. */
function noteSkipped(skipped: readonly (readonly SkippedLine[])[], remarks: Remarks): void {
  const placeOf = ({ at }: SkippedLine): string => `${at.file}:${at.line}`;
  const [first = [], ...others] = skipped;
  const sets = others.map((lines) => new Set(lines.map(placeOf)));
  const files = new Set(skipped.flat().map(({ at }) => at.file));
  const all =
    files.size <= 1
      ? first.filter((line) => sets.every((set) => set.has(placeOf(line))))
      : skipped.flat();
  for (const { at, reason } of all) remarks.leftOut([], at, reason);
}

function isTopSetting({ name }: Statement): boolean {
  return understood.includes(name) || topReasons.has(name);
}

/** Reads the settings of a node; settings without a counterpart become remarks. */
function readNode(
  file: KeepalivedFile,
  written: readonly Statement[],
  remarks: Remarks,
): NodeSettings {
  const statements = withoutRepeated(written, remarks);
  const scriptFiles = new ScriptFiles(file);
  const { mail, scriptUser, hasMail, macs } = readGlobals(statements, remarks);
  const defined = readChecks(statements, remarks, scriptUser);
  const checks = usableChecks(defined, scriptFiles, remarks);
  const globals: Globals = {
    checks,
    leftOut: new Set([...defined.keys()].filter((key) => !checks.has(key))),
    scriptUser,
    hasMail,
    macs,
    network: new NetworkReader(remarks),
  };
  const named = (name: string): readonly Statement[] =>
    statements.filter((statement) => statement.name === name);
  const instances = named('vrrp_instance').map((block) => readInstance(block, globals, remarks));
  const free = new Set(instances.map(({ name }) => name));
  const groups = named('vrrp_sync_group').flatMap((it) => readGroup(it, free, globals, remarks));
  for (const statement of statements) {
    remarks.use([statement]);
    if (understood.includes(statement.name)) continue;
    const { name, values, at } = statement;
    const reason = topReasons.get(name) ?? 'it is not known';
    const text = `${[name, ...values].join(' ')}: ${reason}`;
    if (networkSettings.test(name)) remarks.decide([], at, text, 'left-out');
    else remarks.leftOut([], at, text);
  }
  return {
    node: file.node,
    checks,
    mail,
    services: file.services,
    scriptFiles,
    virtualServers: readVirtualServers(statements, scriptFiles, remarks),
    instances: instances.map((instance) => effectiveInstance(instance, groups, remarks)),
    groups: groups.map(effectiveGroup),
  };
}

function readGlobals(
  statements: readonly Statement[],
  remarks: Remarks,
): Pick<NodeSettings, 'mail'> & Pick<Globals, 'scriptUser' | 'hasMail' | 'macs'> {
  let mail: NodeSettings['mail'];
  let scriptUser: string | undefined;
  let hasMail = false;
  let macPrefix: string | undefined;
  const blocks = statements.filter(({ name }) => name === 'global_defs');
  const settings = blocks.flatMap(({ block }) => block);
  remarks.use([...new Map(settings.map((it) => [it.name, it])).values()]);
  for (const statement of settings) {
    const { name, values, at, block } = statement;
    if (name === 'notification_email') {
      remarks.use(block);
      const all = block.flatMap((item) => [item.name, ...item.values]);
      mail = { to: all.filter(isMailAddress), at };
      const wrong = all.filter((address) => !isMailAddress(address));
      if (wrong.length > 0) remarks.leftOut([], at, `no mail address: ${wrong.join(', ')}`);
    } else if (name === 'script_user') scriptUser = values[0];
    else if (name === 'vmac_prefix' && /^[a-z][\w.-]*$/i.test(values[0] ?? ''))
      macPrefix = values[0];
    else if (name === 'smtp_alert' || name === 'smtp_alert_vrrp') hasMail = isOn(values[0]);
    else if (/^(?:smtp_|notification_email_from)/.test(name)) {
      remarks.without([], statement, 'mail is sent by the local sendmail: set it there');
    } else remarks.without([], statement, globalReason(name));
  }
  return { mail, scriptUser, hasMail, macs: new VirtualMacs(macPrefix) };
}

const noMember = 'is no instance or already in a group, so keepalived ignores it';

/** @param free the instances that are in no group yet; its members are taken out */
function readGroup(
  block: Statement,
  free: Set<string>,
  globals: Globals,
  remarks: Remarks,
): readonly SyncGroup[] {
  const tracking = new TrackingReader(block, globals, remarks);
  const members: string[] = [];
  let hasWeights = false;
  for (const statement of block.block) {
    if (statement.name === 'group') {
      remarks.use([statement, ...statement.block]);
      for (const { name, values, at } of statement.block) {
        for (const member of [name, ...values]) {
          if (free.delete(member)) members.push(member);
          else remarks.leftOut(tracking.path, at, `group: ${member} ${noMember}`);
        }
      }
    } else if (['sync_group_tracking_weight', 'global_tracking'].includes(statement.name)) {
      remarks.use([statement]);
      hasWeights = true;
    } else if (!tracking.take(statement) && block.block.some(({ name }) => name === 'group')) {
      remarks.without(tracking.path, statement, reasonFor(statement.name));
    }
  }
  if (members.length === 0) {
    const text = `vrrp_sync_group ${tracking.name}: keepalived ignores it, because it has no \`group\` with members`;
    remarks.leftOut([], block.at, text);
    return [];
  }
  return [{ ...tracking.read('GROUP', 0), members, hasWeights }];
}
