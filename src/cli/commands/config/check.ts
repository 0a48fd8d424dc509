import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { ClusterError } from '../../../client/cluster-error.ts';
import { type ConfigProblem, problemText } from '../../../model/config-file/config-problem.ts';
import { counted, listText } from '../../../model/reason-text.ts';
import { allRules } from '../../../model/rules/rule-names.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { survivalLines } from '../../../screen/survival-lines.ts';
import { dataRemarks } from '../../apply/data-warnings.ts';
import { type FileSurvival, survivalOfFile } from '../../apply/planned-survival.ts';
import { stuckRulesIn } from '../../apply/stuck-warnings.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { type InputText, invalidConfig, readInput } from '../../input/config-input.ts';
import { resourceNames } from '../../known-names.ts';
import { type RuleView, ruleViews } from '../../screen/rule-lines.ts';

interface CheckResult {
  readonly valid: true;
  readonly resources: number;
  readonly rules: readonly RuleView[];
  /** Valid parts that are probably a mistake. */
  readonly remarks: readonly ConfigProblem[];
  /** What the cluster will survive; missing where neither the file nor a running cluster names its nodes. */
  readonly survival?: FileSurvival;
}

export default class ConfigCheck extends ClusterCommand {
  static override summary = 'Check a configuration file; needs no cluster.';
  static override examples: string[] = ['config check cluster.yaml'];
  static override args: ArgInput<{ file: string }> = {
    file: string({ description: 'configuration file; - for standard input', required: true }),
  };

  async run(): Promise<CheckResult> {
    const { args } = await this.parse(ConfigCheck);
    const input = readInput(args.file);
    const { readConfig } = await import('../../../model/config-file/read-config.ts');
    const read = readConfig(input.text, input.name);
    if (read.kind === 'invalid') return this.#inCluster(input, read.problems);
    const { config, part } = read;
    const file = { text: input.text, config };
    const { presentCluster, refuseLateProblems } = await import('../../apply/late-problems.ts');
    const present = await presentCluster(config);
    await refuseLateProblems(args.file, file, present);
    const { configRemarks } = await import('../../../model/config-file/checks/config-remarks.ts');
    const remarks = configRemarks(file.text, config, args.file, [
      ...stuckRulesIn(config, present?.status),
      ...dataRemarks(config, present?.status),
    ]);
    const resources = resourceNames(config.resources).length;
    const what = part === undefined ? `cluster ${config.name}` : `part ${part}`;
    this.log(`${args.file}: ${what} is valid (${counted(resources, 'resource', 'resources')})`);
    const rules = ruleViews(allRules(config));
    for (const { id, text } of rules) this.log(`  ${id}: ${text}`);
    const { checkSentences } = await import('../../../model/config-file/checks/check-sentences.ts');
    for (const sentence of checkSentences(config)) this.log(safeText(`  ${sentence}`));
    for (const remark of remarks) {
      this.log(this.paint('warn', safeText(`! ${problemText(remark)}`)));
    }
    const survival = part === undefined ? survivalOfFile(config, present) : undefined;
    if (survival !== undefined) this.#say(survival);
    return {
      valid: true,
      resources,
      rules,
      remarks,
      ...(survival === undefined ? {} : { survival }),
    };
  }

  /** A part may name things of other parts, which only the cluster knows. */
  async #inCluster(input: InputText, problems: readonly ConfigProblem[]): Promise<CheckResult> {
    const { partInput, withPartFile } = await import('../../apply/part-file.ts');
    const part = partInput(input);
    if (part === undefined) throw invalidConfig(input.name, problems);
    const [present, status] = await Promise.all([this.client.config(), this.client.status()]).catch(
      (error: unknown) => {
        if (!(error instanceof ClusterError)) throw error;
        const hint = 'if it needs things of other parts, check it on a node of the cluster';
        throw invalidConfig(input.name, problems, hint);
      },
    );
    const { config } = await withPartFile({ history: this.client, present, status }, part);
    const { refuseLateProblems } = await import('../../apply/late-problems.ts');
    const cluster = { members: status.facts.members, config: present.config };
    await refuseLateProblems(input.name, { text: input.text, config }, cluster);
    const own = Object.values(config.parts?.[part.part] ?? {}).flat();
    const resources = resourceNames(config.resources).filter((id) => own.includes(id)).length;
    const rules = ruleViews(allRules(config).filter(({ id }) => own.includes(id)));
    this.log(`${input.name}: part ${part.part} is valid in cluster ${config.name}`);
    return { valid: true, resources, rules, remarks: [] };
  }

  #say(survival: FileSurvival): void {
    const text = `on ${listText(survival.nodes)}: ${survival.text}`;
    for (const line of survivalLines({ ...survival, text }, this.width)) this.log(line);
  }
}
