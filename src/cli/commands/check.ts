import { checkedCluster, type PluginResult } from '../../screen/plugin-result.ts';
import { safeText } from '../../screen/safe-text.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { reportedError } from '../report-error.ts';

export default class Check extends ClusterCommand {
  static override summary = 'Check the cluster as a Nagios or Icinga plugin.';
  static override description =
    'Exit code 0: OK; 1: warning, such as lost redundancy; 2: critical, such as a resource that does not run; 3: unknown.';
  static override examples: string[] = ['check'];

  async run(): Promise<PluginResult> {
    await this.parse(Check);
    const result = await this.client
      .status()
      .then(checkedCluster, (error: unknown) => unreachable(reportedError(error).message));
    for (const line of pluginLines(result)) this.log(line);
    process.exitCode = result.exitCode;
    return result;
  }
}

/** The agent does not answer: the state of the cluster is unknown. */
function unreachable(message: string): PluginResult {
  const [summary = ''] = message.split('\n');
  return { state: 'UNKNOWN', exitCode: 3, summary, details: [], figures: [] };
}

/** The first line is what is sent by mail and text message; the bar begins the figures. */
function pluginLines({ state, summary, details, figures }: PluginResult): readonly string[] {
  const values = figures.map(
    ({ label, value, warning, critical, max }) =>
      `${label}=${value};${warning};${critical};0;${max ?? ''}`,
  );
  const performance = values.length === 0 ? '' : ` | ${values.join(' ')}`;
  return [`HOLDFAST ${state} - ${plain(summary)}${performance}`, ...details.map(plain)];
}

/** A bar would end the text. */
function plain(text: string): string {
  return safeText(text).replaceAll('|', '/');
}
