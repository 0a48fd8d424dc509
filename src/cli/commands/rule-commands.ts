import { string } from '@oclif/core/args';
import { custom, option, string as text } from '@oclif/core/flags';
import type { OptionFlag } from '@oclif/core/interfaces';
import { nearestWord } from '../../base/nearest-word.ts';
import type { ClusterConfig, Rule } from '../../model/config.ts';
import { allRules } from '../../model/rules/rule-names.ts';
import { changeConfig } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import {
  idFlag,
  placeFlags,
  RuleCommand,
  said,
  sideArgument,
  untilText,
} from '../changes/rule-command.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { clusterTimeMs } from '../cluster-time.ts';
import type { CommandClass } from '../command-table.ts';
import { switchFlag } from '../flags.ts';
import { checkKnown, resourceNames } from '../known-names.ts';
import { type RuleView, ruleLines, ruleViews } from '../screen/rule-lines.ts';
import { UserError } from '../user-error.ts';

/** `prefer` and `avoid`: a wish with a score. */
abstract class WishCommand extends RuleCommand {
  static override args = {
    resource: sideArgument('resource, group or clone; a role may precede it: "promoted db"'),
    node: string({ description: 'node; or --when' }),
  };
  static override flags = { ...placeFlags(), score: scoreFlag('100') };

  protected abstract readonly verb: 'prefer' | 'avoid';

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(WishCommand);
    const { resource, node } = args;
    const { when, id, score } = flags;
    checkPlace(this.verb, node, when);
    await this.checkNodes(node === undefined ? [] : [node]);
    const body = said({
      resource,
      node,
      when,
      score,
      until: await untilText(this.client, flags),
      id,
    });
    return this.add({ [this.verb]: body }, changeOptions(flags), flags.for !== undefined);
  }
}

/** `together` and `apart`: a resource placed by another one. */
abstract class PairCommand extends RuleCommand {
  static override args = {
    dependent: sideArgument('resource that follows the other one'),
    with: sideArgument('the other resource; a role may precede each: "promoted db"'),
  };
  static override flags = {
    score: scoreFlag('infinity'),
    by: text({
      description: 'compare this node attribute instead of the node, such as a rack',
      helpValue: 'ATTRIBUTE',
    }),
    id: idFlag(),
  };

  protected abstract readonly verb: 'together' | 'apart';

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(PairCommand);
    const { score, by, id } = flags;
    const body = said({ dependent: args.dependent, with: args.with, score, by, id });
    return this.add({ [this.verb]: body }, changeOptions(flags));
  }
}

class RuleList extends ClusterCommand {
  static override summary = 'List the rules, or those of one resource.';
  static override examples = ['rule list', 'rule list web'];
  static override args = {
    resource: string({ description: 'resource, group or clone' }),
  };

  async run(): Promise<{ readonly rules: readonly RuleView[] }> {
    const { args } = await this.parse(RuleList);
    const { config } = await this.client.config();
    if (args.resource !== undefined) {
      const tasks = (config.tasks ?? []).map(({ id }) => id);
      checkKnown('resource', args.resource, [...resourceNames(config.resources), ...tasks]);
    }
    const rules = ruleViews(allRules(config), args.resource);
    this.log(ruleLines(rules, this.screen).join('\n'));
    return { rules };
  }
}

class RulePrefer extends WishCommand {
  static override summary = 'Prefer a node for a resource, or nodes that match a condition.';
  static override examples = [
    'rule prefer site alpha',
    "rule prefer db --when='memory >= 64' --score=500",
  ];
  protected override readonly verb = 'prefer';
}

class RuleAvoid extends WishCommand {
  static override summary = 'Avoid a node for a resource, or nodes that match a condition.';
  static override examples = [
    'rule avoid site charlie --score=500',
    'rule avoid site alpha --for=2h',
  ];
  protected override readonly verb = 'avoid';
}

class RuleNever extends RuleCommand {
  static override summary = 'Forbid a node for a resource, or nodes that match a condition.';
  static override examples = [
    'rule never db charlie',
    'rule never db alpha --for=2h --wait',
    "rule never web --when='undefined rack'",
  ];
  static override args = {
    resource: sideArgument('resource, group or clone; a role may precede it: "promoted db"'),
    node: string({ description: 'node; or --when' }),
  };
  static override flags = { ...placeFlags() };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(RuleNever);
    const { resource, node } = args;
    const { when, id } = flags;
    checkPlace('never', node, when);
    await this.checkNodes(node === undefined ? [] : [node]);
    const body = said({ resource, node, when, until: await untilText(this.client, flags), id });
    return this.add({ never: body }, changeOptions(flags), flags.for !== undefined);
  }
}

class RuleOnly extends RuleCommand {
  static override summary = 'Restrict a resource to some nodes, or nodes that match a condition.';
  static override examples = ['rule only web alpha bravo', "rule only db --when='memory >= 64'"];
  static override usage = 'rule only RESOURCE [NODE…]';
  static override strict = false;
  static override args = {
    resource: sideArgument('resource, group or clone; a role may precede it: "promoted db"'),
  };
  static override flags = { ...placeFlags() };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(RuleOnly);
    const names = argv.map(String).slice(1);
    const { when, id } = flags;
    if (names.length === 0 && when === undefined) {
      const example = "holdfast rule only RESOURCE NODE…, or --when='rack = r1'";
      throw new UserError('bad-request', 'rule only: a node is missing', example);
    }
    await this.checkNodes(names);
    const nodes = names.length === 0 ? undefined : names;
    const body = said({
      resource: args.resource,
      nodes,
      when,
      until: await untilText(this.client, flags),
      id,
    });
    return this.add({ only: body }, changeOptions(flags), flags.for !== undefined);
  }
}

class RuleTogether extends PairCommand {
  static override summary = 'Run a resource on the node of another one (colocation).';
  static override examples = [
    'rule together web ip',
    'rule together ip "promoted db"',
    'rule together web cache --score=500',
  ];
  protected override readonly verb = 'together';
}

class RuleApart extends PairCommand {
  static override summary = 'Keep two resources on different nodes (anti-affinity).';
  static override examples = ['rule apart web db', 'rule apart db1 db2 --by=rack'];
  protected override readonly verb = 'apart';
}

class RuleOrder extends RuleCommand {
  static override summary = 'Start a resource before another one, and stop it after.';
  static override examples = [
    'rule order db web',
    'rule order "promote db" "start web"',
    'rule order backup db --serialize',
  ];
  static override args = {
    first: sideArgument('first resource; an action may precede it: "promote db"'),
    then: sideArgument('second resource'),
  };
  static override flags = {
    optional: switchFlag('only if both start or stop anyway'),
    serialize: switchFlag('any order, but never at the same time'),
    'start-only': switchFlag('do not order the stops'),
    'no-restart': switchFlag('the second keeps running while the first restarts or is stopped'),
    require: option({
      description: 'of a clone: wait for all copies, or for one',
      options: ['all', 'any'] as const,
    })(),
    id: idFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(RuleOrder);
    const body = said({
      first: args.first,
      then: args.then,
      optional: flags.optional || undefined,
      serialize: flags.serialize || undefined,
      symmetrical: flags['start-only'] ? false : undefined,
      restart: flags['no-restart'] ? false : undefined,
      require: flags.require,
      id: flags.id,
    });
    return this.add({ order: body }, changeOptions(flags));
  }
}

class RuleAdd extends RuleCommand {
  static override summary = 'Add a rule as YAML, such as sets and tickets.';
  static override examples = [
    "rule add '{ order: { sets: [[ip, web], [db, cache]] } }'",
    "rule add '{ ticket: { name: berlin, resource: site } }'",
  ];
  static override args = {
    rule: string({ description: 'the rule as YAML: see holdfast help rules', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(RuleAdd);
    const { parseRule } = await import('../../model/config-file/rules/parse-rule.ts');
    const rule = parseRule(args.rule);
    if (typeof rule !== 'string') return this.add(rule, changeOptions(flags));
    const example = "holdfast rule add '{ never: { resource: db, node: charlie } }'";
    throw new UserError('bad-request', rule, example);
  }
}

class RuleDelete extends ChangeCommand {
  static override summary = 'Delete a rule, or all expired ones.';
  static override examples = ['rule delete never-web-alpha --dry-run', 'rule delete --expired'];
  static override args = {
    rule: string({ description: 'id of the rule, as shown by `rule list`; or --expired' }),
  };
  static override flags = { expired: switchFlag('delete all expired rules') };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(RuleDelete);
    const { rule } = args;
    if ((rule === undefined) !== flags.expired) {
      const message = flags.expired
        ? 'name a rule or use --expired, not both'
        : 'the id of the rule is missing';
      throw new UserError('bad-request', message, 'holdfast rule list');
    }
    const { deleteRule } = await import('../../model/config-file/edits/edit-config.ts');
    let near: string | undefined;
    const { madeNames } = await import('../../model/config-file/feature-config.ts');
    const edit = (text: string, config: ClusterConfig): string => {
      const { rules } = config;
      const maker = rule === undefined ? undefined : madeNames(config).get(rule);
      if (maker !== undefined) {
        const isKey = maker.startsWith('key ');
        const message = `rule ${rule} belongs to ${isKey ? 'the' : 'a'} ${maker}, which needs it`;
        throw new UserError('unsafe', message, isKey ? undefined : `holdfast ${maker} list`);
      }
      if (rule === undefined) {
        return rules
          .filter((rule) => isOver(rule, nowMs))
          .reduce((left, { id }) => deleteRule(left, id), text);
      }
      near = nearestWord(
        rule,
        rules.map(({ id }) => id),
      );
      return deleteRule(text, rule);
    };
    const nowMs = await clusterTimeMs(this.client);
    const what = `rule delete ${rule ?? '--expired'}`;
    const result = await changeConfig(this.client, what, edit, changeOptions(flags));
    if (rule === undefined) {
      return this.report(result, 'deleted the expired rules', 'no rule has expired');
    }
    const hint = near === undefined || near === rule ? '' : `; did you mean '${near}'?`;
    return this.report(result, `rule ${rule} is deleted`, `there is no rule ${rule}${hint}`);
  }
}

function isOver(rule: Rule, nowMs: number): boolean {
  return 'untilMs' in rule && rule.untilMs !== undefined && rule.untilMs <= nowMs;
}

function scoreFlag(without: string): OptionFlag<number | 'infinity' | undefined> {
  return custom<number | 'infinity'>({
    description: `integer up to 1000000, or infinity; default ${without}`,
    parse: async (word) => scoreArgument(word),
  })();
}

function scoreArgument(word: string): number | 'infinity' {
  if (/^(?:inf|infinity)$/i.test(word)) return 'infinity';
  if (/^\d+$/.test(word)) return Number(word);
  const fix = word.startsWith('-') ? 'use "rule avoid" for a negative score' : '--score=500';
  throw new UserError('bad-request', `--score: '${word}' is not a score`, fix);
}

/** Exactly one of a node and a condition. */
function checkPlace(verb: string, node: unknown, when: unknown): void {
  if ((node === undefined) !== (when === undefined)) return;
  const message =
    node === undefined
      ? `rule ${verb}: a node is missing`
      : `rule ${verb}: a node or --when, not both`;
  const fix = `holdfast rule ${verb} RESOURCE NODE, or --when='rack = r1'`;
  throw new UserError('bad-request', message, fix);
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: RuleList,
  prefer: RulePrefer,
  avoid: RuleAvoid,
  never: RuleNever,
  only: RuleOnly,
  together: RuleTogether,
  apart: RuleApart,
  order: RuleOrder,
  add: RuleAdd,
  delete: RuleDelete,
};
