import { string } from '@oclif/core/args';
import { agentName } from '../../model/agents/agent-spec.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { ChangeReport } from '../changes/change-command.ts';
import { parseSettings, settingsText } from '../changes/change-settings.ts';
import { PartCommand } from '../changes/part-command.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';

interface TemplateView {
  readonly template: string;
  readonly agent: string;
  readonly resources: readonly string[];
}

const example = 'monitor.every=5s, with.port=8080';

class TemplateList extends ClusterCommand {
  static override summary = 'List the templates and the resources that use them.';
  static override examples = ['template list'];

  async run(): Promise<{ readonly templates: readonly TemplateView[] }> {
    await this.parse(TemplateList);
    const templates = templateViews((await this.client.config()).config);
    const rows = templates.map(({ template, agent, resources }) => [
      template,
      agent,
      resources.join(', '),
    ]);
    this.table(['TEMPLATE', 'AGENT', 'RESOURCES'], rows, 'no templates');
    return { templates };
  }
}

function templateViews(config: ClusterConfig): readonly TemplateView[] {
  const primitives = allPrimitives(config);
  return Object.entries(config.templates ?? {}).map(([template, { agent }]) => ({
    template,
    agent: agentName(agent),
    resources: primitives.filter((item) => item.template === template).map(({ id }) => id),
  }));
}

class TemplateCreate extends PartCommand {
  static override summary = 'Create a template for several resources.';
  static override description =
    'KEY=VALUE are settings as in the configuration file; parameters of the agent begin with `with.`.';
  static override examples = [
    'template create server ocf:heartbeat:nginx monitor.every=5s',
    'resource create web1 @server port=8001',
  ];
  static override usage = 'template create TEMPLATE AGENT [KEY=VALUE…]';
  static override strict = false;
  static override args = {
    template: string({ description: 'name of the new template', required: true }),
    agent: string({ description: 'agent of the resources that use it', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(TemplateCreate);
    const { template: name, agent } = args;
    const more = await parseSettings(argv.map(String).slice(2), 'monitor.every=5s');
    const template = { kind: 'template', name, place: ['templates', name] };
    const settings = [{ key: 'agent', path: ['agent'], value: agent }, ...more];
    const line = `${name} ${agent}`;
    const result = await this.createPart(template, settings, flags, { line });
    const rest = more.length === 0 ? '' : `: ${settingsText(more)}`;
    return this.report(result, `created template ${name} with agent ${agent}${rest}`);
  }
}

class TemplateSet extends PartCommand {
  static override summary = 'Change a template and all resources that use it.';
  static override examples = ['template set server monitor.every=10s --dry-run'];
  static override usage = 'template set TEMPLATE KEY=VALUE…';
  static override strict = false;
  static override args = {
    template: string({ description: 'name of the template', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(TemplateSet);
    const name = args.template;
    const settings = await parseSettings(argv.map(String).slice(1), example);
    const part = {
      kind: 'template',
      name,
      place: ['templates', name],
      known: templateNames,
      example,
    };
    return this.setPart(part, settings, flags);
  }
}

function templateNames({ templates = {} }: ClusterConfig): readonly string[] {
  return Object.keys(templates);
}

class TemplateDelete extends PartCommand {
  static override summary = 'Delete a template that no resource uses.';
  static override examples = ['template delete server'];
  static override args = {
    template: string({ description: 'name of the template', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(TemplateDelete);
    const name = args.template;
    return this.deletePart({ kind: 'template', name, place: ['templates', name] }, flags);
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: TemplateList,
  create: TemplateCreate,
  set: TemplateSet,
  delete: TemplateDelete,
};
