import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import type { Arg, FlagInput, OptionFlag } from '@oclif/core/interfaces';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig, Rule } from '../../model/config.ts';
import { readConfig } from '../../model/config-file/read-config.ts';
import type { WrittenRule } from '../../model/config-file/rules/parse-rule.ts';
import { allRules } from '../../model/rules/rule-names.ts';
import { ruleSentence } from '../../model/rules/rule-text.ts';
import { parseUtc, utcText } from '../../model/text/utc-time.ts';
import { stuckRulesIn, stuckWarning } from '../apply/stuck-warnings.ts';
import { clusterTimeMs } from '../cluster-time.ts';
import { durationFlag } from '../flags.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from './change.ts';
import { ChangeCommand, type ChangeReport } from './change-command.ts';
import { checkedText, refusedText } from './checked-text.ts';

export interface PlaceFlags {
  when: string | undefined;
  until: string | undefined;
  for: number | undefined;
  id: string | undefined;
}

const trouble = 'the rule cannot be created';

interface AddRuleOptions extends ChangeOptions {
  /** The command, for the history. */
  readonly what: string;
  readonly mayReplace: boolean;
}

interface AddedRule {
  readonly result: ChangeResult;
  readonly id: string;
  readonly sentence: string;
}

export function idFlag(): OptionFlag<string | undefined> {
  return text({ description: 'id of the rule; by default made from its words' });
}

export function placeFlags(): FlagInput<PlaceFlags> {
  return {
    when: text({
      description: 'condition for nodes, instead of a name',
      helpValue: 'CONDITION',
    }),
    until: text({ description: 'end of the rule', helpValue: '2026-12-24T18:00:00Z' }),
    for: durationFlag('for', 'duration of the rule'),
    id: idFlag(),
  };
}

/** A resource in a rule, where a role may stand before its name. */
export function sideArgument(description: string): Arg<string> {
  return string({ description, required: true });
}

/** The end of a rule as the file has it. */
export async function untilText(
  client: Pick<ControlClient, 'status'>,
  { until, for: forMs }: PlaceFlags,
): Promise<string | undefined> {
  if (until !== undefined && forMs !== undefined) {
    throw new UserError('bad-request', '--until and --for cannot be combined');
  }
  if (until !== undefined && parseUtc(until) === undefined) {
    const fix = '--until=2026-12-24T18:00:00Z (UTC), or --for=2h';
    throw new UserError('bad-request', `--until: '${until}' is not a time`, fix);
  }
  return forMs === undefined ? until : await endText(client, forMs);
}

/** The time after a span from now, to the second. */
export async function endText(
  client: Pick<ControlClient, 'status'>,
  forMs: number,
): Promise<string> {
  return utcText(Math.ceil(((await clusterTimeMs(client)) + forMs) / 1000) * 1000);
}

/** The body of a rule without keys that have no value. */
export function said(body: Readonly<Record<string, unknown>>): object {
  return Object.fromEntries(Object.entries(body).filter(([, value]) => value !== undefined));
}

/** A command that adds a rule, and says it as a sentence. */
export abstract class RuleCommand extends ChangeCommand {
  /** A rule about an unknown node would have no effect, without an error. */
  protected async checkNodes(nodes: readonly string[]): Promise<void> {
    const known = nodes.length === 0 ? [] : nodeNames(await this.client.status());
    for (const node of nodes) checkKnown('node', node, known);
  }

  protected async add(
    rule: WrittenRule,
    options: ChangeOptions,
    mayReplace = false,
  ): Promise<ChangeReport & { readonly rule: string }> {
    const words = this.argv.filter((word) => !word.startsWith('--'));
    const what = ['rule', ...Object.keys(rule), ...words].join(' ');
    let config: ClusterConfig | undefined;
    const check = async (text: string): Promise<void> => {
      await options.check?.(text);
      const read = readConfig(text);
      if (read.kind === 'valid') config = read.config;
    };
    const { result, id, sentence } = await addRule(this.client, rule, {
      ...options,
      check,
      what,
      mayReplace,
    });
    const stuck = config === undefined ? [] : stuckRulesIn(config, await this.client.status());
    this.doubt(stuck.filter((item) => item.rule === id).map(stuckWarning));
    return { ...this.report(result, `${sentence} (rule ${id})`), rule: id };
  }
}

/**
 * Adds a rule at the end of the list. One that is there and equal is unchanged; a different one of the same id is
 * refused, unless it may be replaced: by one that only ends at another time.
 */
async function addRule(
  client: ControlClient,
  rule: WrittenRule,
  { mayReplace, what, ...options }: AddRuleOptions,
): Promise<AddedRule> {
  const editing = await import('../../model/config-file/edits/edit-config.ts');
  let wanted: Rule | undefined;
  const edit = (text: string, config: ClusterConfig): string => {
    const alone = ruleAlone(editing.addRule(editing.withoutRules(text), rule));
    wanted = alone;
    const same = allRules(config).find(({ id }) => id === alone.id);
    if (same === undefined) return checkedText(editing.addRule(text, rule), trouble);
    if (canonicalJson(same) === canonicalJson(alone)) return text;
    // A permanent rule must not end because of that.
    if (mayReplace && endOf(same) !== undefined && isSameButEnd(same, alone)) {
      return checkedText(editing.addRule(editing.deleteRule(text, alone.id), rule), trouble);
    }
    throw new UserError(
      'exists',
      `rule ${alone.id} already exists: ${ruleSentence(same)}`,
      `holdfast rule delete ${alone.id}, or choose another name with --id NAME`,
    );
  };
  const result = await changeConfig(client, what, edit, options);
  if (wanted === undefined) throw new RangeError('the added rule cannot be read');
  return { result, id: wanted.id, sentence: ruleSentence(wanted) };
}

function endOf(rule: Rule): number | undefined {
  return rule.kind === 'location' ? rule.untilMs : undefined;
}

function isSameButEnd(one: Rule, other: Rule): boolean {
  return canonicalJson({ ...one, untilMs: 0 }) === canonicalJson({ ...other, untilMs: 0 });
}

/** The only rule of a text: read alone, so that all that is said is about it. */
function ruleAlone(text: string): Rule {
  const read = readConfig(text);
  if (read.kind === 'invalid') throw refusedText(read.problems, trouble);
  const [rule] = allRules(read.config);
  if (rule === undefined) throw new RangeError('the added rule is missing');
  return rule;
}
