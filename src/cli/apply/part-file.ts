import type { ClusterConfig } from '../../model/config.ts';
import type { ConfigProblem } from '../../model/config-file/config-problem.ts';
import { canBeAdded } from '../../model/config-file/edits/add-config.ts';
import {
  type KeptSetting,
  plainFile,
  withSettings,
} from '../../model/config-file/kept-settings.ts';
import { type PartFile, withPart } from '../../model/config-file/named-parts/edit-named-parts.ts';
import {
  ownersIn,
  thingsIn,
  thingsOfPart,
  thingText,
} from '../../model/config-file/named-parts/things.ts';
import { readConfig } from '../../model/config-file/read-config.ts';
import { PARTS_LEVEL } from '../../model/levels.ts';
import { refusedText } from '../changes/checked-text.ts';
import { type InputText, invalidConfig } from '../input/config-input.ts';
import { UserError } from '../user-error.ts';
import { checkClaims, ownProblems, presentTexts } from './added-file.ts';
import { type Target, withKeptSettings } from './keep-settings.ts';

/** The file of a part, and what it is called. */
export interface PartInput extends InputText, PartFile {}

/** The whole configuration after a part was applied, without the settings that commands have made in it. */
export interface WholeWithPart {
  readonly text: string;
  readonly config: ClusterConfig;
  readonly takenOver: readonly string[];
  /** Whether a setting of a command concerns a thing of the part. */
  isOfPart(setting: KeptSetting): boolean;
}

/** Undefined: the file is a whole configuration, or too broken to say. Throws if its `part:` is no name. */
export function partInput(input: InputText): PartInput | undefined {
  if (!canBeAdded(input.text)) return undefined;
  const { part, parts } = plainFile(input.text);
  if (part === undefined) return undefined;
  const alone = readConfig(input.text, input.name);
  const problems = alone.kind === 'valid' ? [] : alone.problems;
  if (parts !== undefined || problems.some(({ path }) => path === 'part')) {
    throw invalidConfig(input.name, problems);
  }
  return { ...input, part: String(part) };
}

/** Puts the file of a part into the configuration of the cluster. Throws if that takes or breaks what is not its own. */
export async function withPartFile(
  target: Target,
  input: PartInput,
  isAdding = false,
): Promise<WholeWithPart> {
  checkLevel(input, target.status.facts.level ?? 1);
  const { base, ofFiles } = await presentTexts(target);
  checkClaims([base, ofFiles], input, isAdding);
  const text = withPart(base, input, isAdding);
  const own = thingsOfPart(plainFile(text), input.part);
  const isOfPart = (setting: KeptSetting): boolean => {
    const place = placeOf(setting);
    return own.some(({ name, path }) =>
      typeof place === 'string' ? name === place : path.every((key, at) => key === place[at]),
    );
  };
  const free = freeThings(plainFile(ofFiles));
  const takenOver = own.map(thingText).filter((thing) => free.has(thing));
  const read = readConfig(text);
  if (read.kind === 'valid') return { text, config: read.config, takenOver, isOfPart };
  // It may need what commands have made, such as a fence device.
  const { config, settings } = await withKeptSettings(target, text);
  if (config !== undefined) return { text, config, takenOver, isOfPart };
  throw refusal(input, withSettings(text, settings), read.problems);
}

/** The same for a configuration without a history, such as that of a saved state. */
export function configWithPart(whole: string, input: PartInput): ClusterConfig {
  checkClaims([whole], input, false);
  const text = withPart(whole, input);
  const read = readConfig(text);
  if (read.kind === 'valid') return read.config;
  throw refusal(input, text, read.problems);
}

/** The things of a whole configuration that belong to no part. */
function freeThings(file: unknown): ReadonlySet<string> {
  const owners = ownersIn(file);
  return new Set(
    thingsIn(file)
      .map(thingText)
      .filter((thing) => !owners.has(thing)),
  );
}

function checkLevel({ name, part }: PartInput, level: number): void {
  if (level >= PARTS_LEVEL) return;
  throw new UserError(
    'invalid-config',
    `${name} is the part ${part}; parts need feature level ${PARTS_LEVEL}, and the cluster has level ${level}`,
    'upgrade all nodes, then: holdfast cluster upgrade --finish',
  );
}

/** A path in the file, or the name of a banned resource. */
function placeOf({ written }: KeptSetting): readonly string[] | string {
  if (written.kind === 'ban') return written.resource;
  return written.kind === 'default' ? ['defaults'] : written.place;
}

/** The mistakes of the file with their lines; if it has none, what it breaks outside of its part. */
function refusal(input: PartInput, whole: string, known: readonly ConfigProblem[]): Error {
  const read = readConfig(whole);
  const problems = read.kind === 'invalid' ? read.problems : known;
  const own = ownProblems(input, problems);
  if (own.length > 0) return invalidConfig(input.name, own);
  const file = plainFile(whole);
  const owners = ownersIn(file);
  for (const { path, message } of problems) {
    const broken = thingsIn(file).find((it) => `${path}.`.startsWith(`${it.path.join('.')}.`));
    const owner = broken && owners.get(thingText(broken));
    if (broken === undefined || owner === input.part) continue;
    const whose = owner === undefined ? ', which belongs to no part' : ` of part ${owner}`;
    const command = broken.list === 'rules' ? `rule delete ${broken.name}` : 'config edit';
    return new UserError(
      'conflict',
      `${input.name} would break ${thingText(broken)}${whose}: ${message}`,
      owner === undefined
        ? `holdfast ${command}`
        : `first change the file of ${owner}, and apply it`,
    );
  }
  return refusedText(problems, `${input.name} cannot be applied`);
}
