import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import { addressText } from '../../../model/network/address-port.ts';
import { runProgram } from '../../../runtime/for-commands/run-program.ts';
import { safeJson, safeText } from '../../../screen/safe-text.ts';
import { type FoundInstance, LocalDiscovery } from './local-discovery.ts';
import { NewestRun } from './newest-run.ts';

/** Pause before a service that restarts is asked again. */
const AGAIN_MS = 500;

type List = readonly FoundInstance[];

export default class ServiceWatch extends ClusterCommand {
  static override summary =
    'Print the instances of a service after each change, or run a command with them.';
  static override description =
    'The command gets the list as JSON on its standard input, and HOLDFAST_SERVICE. It runs at the beginning and after each change, never twice at the same time, and the newest list comes last. If it fails, it is repeated after 1 s, 2 s, 4 s, up to 1 min.';
  static override examples: string[] = [
    'service watch web',
    'service watch web -- /usr/local/sbin/write-backends',
  ];
  static override usage = 'service watch SERVICE [-- COMMAND…]';
  static override strict = false;
  static override args: ArgInput<{ service: string }> = {
    service: string({ description: 'service', required: true }),
  };

  async run(): Promise<void> {
    const { args, argv } = await this.parse(ServiceWatch);
    const { service } = args;
    const command = argv.slice(1).map(String);
    const runs = new NewestRun<List>((list) => this.#runCommand(service, command, list));
    for await (const list of listsOf(service, new LocalDiscovery(process.env))) {
      if (command.length === 0) this.#print(service, list);
      else runs.offer(list);
    }
  }

  #print(service: string, instances: List): void {
    const places = instances.map((instance) => addressText(instance)).join(' ');
    const line = this.jsonEnabled()
      ? safeJson({ service, instances })
      : safeText(`${service}: ${places === '' ? 'no instance' : places}`);
    process.stdout.write(`${line}\n`);
  }

  async #runCommand(service: string, command: readonly string[], list: List): Promise<boolean> {
    const end = await runProgram(command, {
      env: { HOLDFAST_SERVICE: service },
      input: `${JSON.stringify(list)}\n`,
      onLine: (line) => process.stdout.write(line),
    });
    if (end.kind === 'missing') {
      throw new UserError('bad-request', `${command[0]} is not installed`);
    }
    if (end.exitCode === 0) return true;
    process.stderr.write(`${safeText(String(command[0]))} failed, and is tried again\n`);
    return false;
  }
}

/** The list now and after each change. A service that restarts is waited for; one that never answered is an error. */
async function* listsOf(service: string, discovery: LocalDiscovery): AsyncGenerator<List> {
  let index: number | undefined;
  let last = '';
  for (;;) {
    try {
      const found = await discovery.instances(service, index);
      // A smaller index: the cluster was made again.
      index = index !== undefined && found.index < index ? 0 : found.index;
      const text = JSON.stringify(found.instances);
      if (text !== last) yield found.instances;
      last = text;
    } catch (error) {
      const mayPass = error instanceof ClusterError && error.code !== 'bad-request';
      if (!mayPass || index === undefined) throw error;
      await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
    }
  }
}
