import type { FlagInput } from '@oclif/core/interfaces';
import { otherExitCodes } from '../../api/exit-codes.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { switchFlag } from '../flags.ts';
import { showError } from '../process-end.ts';
import {
  answerQuestion,
  askedStates,
  parseQuestion,
  questionText,
} from '../resources/resource-question.ts';

export default class Query extends ClusterCommand {
  static override summary = 'Test the state of a resource in a script.';
  static override description =
    `Exit code 0: yes; 2: no; 1: unknown. States: ${askedStates.join(', ')}.`;
  static override examples: string[] = [
    'query web running',
    'query web running on alpha --quiet',
    'query db promoted on alpha',
  ];
  static override usage = 'query RESOURCE STATE [on NODE]';
  static override strict = false;
  static override flags: FlagInput<{ quiet: boolean }> = {
    quiet: switchFlag('print nothing'),
  };

  async run(): Promise<{ readonly answer: boolean } | undefined> {
    const { flags, argv } = await this.parse(Query);
    try {
      const question = parseQuestion(argv.map(String), 'query');
      const answer = answerQuestion(await this.client.status(), question);
      if (!flags.quiet) this.log(questionText(question, answer));
      if (!answer) process.exitCode = otherExitCodes.no;
      return { answer };
    } catch (error) {
      // A script that checks only for 0 must not take an error for a "no".
      await showError(error, this.jsonEnabled());
      process.exitCode = otherExitCodes.cannotSay;
      return undefined;
    }
  }

  /** The error is printed already. */
  protected override logJson(json: unknown): void {
    if (process.exitCode !== otherExitCodes.cannotSay) super.logJson(json);
  }
}
