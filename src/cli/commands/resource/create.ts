import { string } from '@oclif/core/args';
import { integer, string as text } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { isProbablyMistyped } from '../../../model/agents/missing-agent.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { resourceId } from '../../../model/ids.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { absentNodeWarnings } from '../../apply/absent-nodes.ts';
import { dataWarnings } from '../../apply/data-warnings.ts';
import { unstoppableWarnings } from '../../apply/unstoppable-warnings.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import { parseSettings } from '../../changes/change-settings.ts';
import { createResource, parseParameters } from '../../changes/create-resource.ts';
import { fullAgentName } from '../../changes/full-agent-name.ts';
import { confirm, isAtTerminal } from '../../confirm.ts';
import { switchFlag, yesFlag } from '../../flags.ts';

interface CreateFlags {
  group: string | undefined;
  clone: boolean;
  stopped: boolean;
  'start-timeout': string | undefined;
  'stop-timeout': string | undefined;
  'monitor-interval': string | undefined;
  'monitor-timeout': string | undefined;
  restarts: number | undefined;
  health: string | undefined;
  yes: boolean;
}

const time = (description: string) => text({ description, helpValue: 'DURATION' });

export default class ResourceCreate extends ChangeCommand {
  static override summary = 'Create a resource and start it.';
  static override examples: string[] = [
    'resource create ip address ip=192.0.2.10/24 --group site',
    'resource create web ocf:heartbeat:nginx configfile=/etc/nginx/nginx.conf --group site --wait',
    'resource create proxy systemd:haproxy --clone',
    'resource create web1 @server port=8001',
  ];
  static override usage = 'resource create NAME AGENT [KEY=VALUE…]';
  static override strict = false;
  static override args: ArgInput<{ name: string; agent: string }> = {
    name: string({ description: 'name of the new resource', required: true }),
    agent: string({
      description:
        'ocf:PROVIDER:TYPE (the last part is enough if it is the only one), systemd:UNIT, lsb:SCRIPT, process, container or address; or @TEMPLATE',
      required: true,
    }),
  };
  static override flags: FlagInput<CreateFlags> = {
    group: text({
      description: 'add it to this group as the last member; the group is created if needed',
    }),
    clone: switchFlag('run a copy on every node, as clone NAME-clone'),
    stopped: switchFlag('do not start it yet'),
    'start-timeout': time('timeout of a start'),
    'stop-timeout': time('timeout of a stop'),
    'monitor-interval': time('interval between two monitors, or off'),
    'monitor-timeout': time('timeout of a monitor'),
    restarts: integer({
      description: 'restarts on the same node before it moves to another one',
      min: 0,
    }),
    health: text({
      description: 'how to ask whether it answers: a port, a path, a URL or a command',
      helpValue: 'CHECK',
    }),
    yes: yesFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(ResourceCreate);
    const words = argv.map(String).slice(2);
    const isTemplate = args.agent.startsWith('@');
    const agent = isTemplate ? args.agent : await fullAgentName(this.client, args.agent);
    // A unit has no parameters, so the user means the setting.
    const isSetting = (word: string): boolean =>
      /^(?:systemd|lsb):/.test(agent) &&
      /^(?:data|replicate|files|needs|accept-split-brain)[.=]/.test(word);
    const parameters = parseParameters(words.filter((it) => !isSetting(it)));
    const settings = await parseSettings(words.filter(isSetting), 'data=local');
    let hasWarned = false;
    // Called only for a valid configuration, and again if that has changed in the meantime.
    const check = async (text: string, before?: ClusterConfig): Promise<void> => {
      if (hasWarned) return;
      hasWarned = true;
      const mayAsk = !flags.yes && !flags['dry-run'] && isAtTerminal();
      if (!isTemplate) await this.#checkAgent(args.name, agent, parameters, mayAsk);
      const { readConfig } = await import('../../../model/config-file/read-config.ts');
      const read = readConfig(text);
      if (read.kind === 'invalid') return;
      const { hazardLines } = await import('../../../model/config-file/checks/config-hazards.ts');
      this.doubt(hazardLines(read.config, before));
      this.doubt(unstoppableWarnings(read.config, new Set([resourceId(args.name)])));
      const status = await this.client.status();
      if (!flags.stopped) this.doubt(dataWarnings(read.config, status, args.name));
      const risks = absentNodeWarnings(read.config, status);
      if (flags.yes || flags['dry-run']) this.doubt(risks);
      else if (risks.length > 0) await confirm(safeText(risks.join('; ')), args.name, false);
    };
    const result = await createResource(
      this.client,
      {
        name: args.name,
        agent,
        parameters,
        group: flags.group,
        clone: flags.clone ? `${args.name}-clone` : undefined,
        stopped: flags.stopped,
        startTimeout: flags['start-timeout'],
        stopTimeout: flags['stop-timeout'],
        monitorEvery: flags['monitor-interval'],
        monitorTimeout: flags['monitor-timeout'],
        restarts: flags.restarts,
        health: flags.health,
      },
      { ...changeOptions(flags), check },
      settings,
    );
    return this.report(result, `resource ${args.name} is created`, `resource ${args.name} exists`);
  }

  /** Shows the doubts of the agent, and asks if its name was probably mistyped. */
  async #checkAgent(
    name: string,
    agent: string,
    parameters: Readonly<Record<string, string>>,
    mayAsk: boolean,
  ): Promise<void> {
    const { doubts } = await this.client
      .ask('check-agent', { agent, parameters })
      .catch(() => ({ doubts: [] }));
    this.doubt(doubts);
    if (mayAsk && doubts.some(isProbablyMistyped)) {
      await confirm(`create ${safeText(name)} anyway?`, name, false);
    }
  }
}
