import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { AgentMetadata, AgentParameter } from '../../../model/agents/agent-metadata.ts';
import { durationText } from '../../../model/text/duration.ts';
import type { Paint } from '../../../screen/paint.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { tableLines } from '../../../screen/table.ts';
import { fullAgentName } from '../../changes/full-agent-name.ts';
import { ClusterCommand } from '../../cluster-command.ts';

export default class ResourceDescribe extends ClusterCommand {
  static override summary =
    'Show the description, parameters and recommended timeouts of an agent.';
  static override examples: string[] = [
    'resource describe ocf:heartbeat:nginx',
    'resource describe process',
  ];
  static override args: ArgInput<{ agent: string }> = {
    agent: string({
      description: 'name of the agent, as listed by `resource agents`',
      required: true,
    }),
  };

  async run(): Promise<{ readonly agent: string; readonly metadata: AgentMetadata }> {
    const { args } = await this.parse(ResourceDescribe);
    const { agent, metadata } = await this.client.ask('agent', {
      agent: await fullAgentName(this.client, args.agent),
    });
    for (const line of agentLines(agent, metadata, this.width, this.paint)) this.log(line);
    return { agent, metadata };
  }
}

function agentLines(
  name: string,
  { summary, version, parameters, actions }: AgentMetadata,
  width: number,
  paint: Paint,
): readonly string[] {
  const title = `${name}${version === '' ? '' : ` ${version}`}`;
  const lines = [safeText(summary === '' ? title : `${title}: ${summary}`), ''];
  const rows = parameters.map((item) => [
    `${item.name}${item.required ? ' *' : ''}`,
    kindOf(item),
    item.default ?? '',
    `${item.summary}${item.reloadable ? ' (change needs no restart)' : ''}`,
  ]);
  if (rows.length > 0) {
    lines.push(...tableLines(['parameter', 'type', 'default', 'description'], rows, width, paint));
    if (parameters.some((item) => item.required)) lines.push('* required');
    lines.push('');
  }
  const advice = actions.map((item) => [
    item.name,
    item.timeoutMs === undefined ? '' : durationText(item.timeoutMs),
    item.intervalMs === undefined || item.intervalMs === 0 ? '' : durationText(item.intervalMs),
    [item.role, item.depth === undefined ? undefined : `depth ${item.depth}`]
      .filter((word) => word !== undefined)
      .join(', '),
  ]);
  lines.push(...tableLines(['operation', 'timeout', 'every', ''], advice, width, paint));
  return lines;
}

function kindOf({ type, values }: AgentParameter): string {
  return values.length === 0 ? type : values.join(' | ');
}
