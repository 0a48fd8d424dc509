import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { quorumState } from '../../../api/quorum.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { viewOf } from '../../../api/view/cluster-view.ts';
import { isWorking } from '../../../api/view/instance-view.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { confirm, confirmOff } from '../../../cli/confirm.ts';
import { dryRunFlag, switchFlag, typedFlag, yesFlag } from '../../../cli/flags.ts';
import { invoker } from '../../../cli/invoker.ts';
import { checkKnown, resourceNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ignorePassing } from '../../../cli/waiting/wait-until-settled.ts';
import { ControlClient } from '../../../client/control-client.ts';
import { socketPath } from '../../../client/socket-file.ts';
import { unitName } from '../../../model/agents/unit-name.ts';
import type { PrimitiveConfig } from '../../../model/config.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { nodeDirectories } from '../../../model/nodes/node-directories.ts';
import { listText } from '../../../model/reason-text.ts';
import { wrap } from '../../../screen/safe-text.ts';
import { type EmergencyRun, runText } from '../model/emergency-run.ts';
import { obstacleOf, serviceOf, sharedMembers, unwantedOn } from '../model/service-plan.ts';
import type { KnownCluster, LocalService } from '../provision/local-service.ts';

/** An agent that hangs must not delay the service. */
const agentAnswerMs = 1500;

type Flags = { stop: boolean; yes: boolean; typed: string | undefined; 'dry-run': boolean };

interface Outcome {
  readonly changed: boolean;
  /** In the order of the starts or stops. */
  readonly resources: readonly EmergencyRun[];
  /** Signs of another owner. */
  readonly signs: readonly string[];
}

interface Job extends KnownCluster {
  readonly name: string;
  readonly flags: Flags;
  readonly service: readonly PrimitiveConfig[];
  readonly local: LocalService;
}

export default class RunHere extends ClusterCommand {
  static override summary = 'Emergency: run a service on this node without a quorum or an agent.';
  static override description: string =
    'It starts the systemd units and addresses of the service, and the cluster takes them over when the quorum returns. ' +
    'Make sure that the other nodes are off. If one of them answers, or another host has an address of the service, ' +
    '--yes is not enough: type the name of this node, or use --typed.';
  static override examples: string[] = [
    'run-here web --dry-run',
    'run-here web',
    'run-here web --stop',
  ];
  static override args: ArgInput<{ resource: string }> = {
    resource: string({ description: 'a resource, a group or a systemd unit', required: true }),
  };
  static override flags: FlagInput<Flags> = {
    stop: switchFlag('stop what this command has started'),
    yes: yesFlag(),
    typed: typedFlag(),
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<Outcome & { readonly node: NodeId; readonly dryRun: boolean }> {
    const { args, flags } = await this.parse(RunHere);
    const { resource: name } = args;
    const { LocalService } = await import('../provision/local-service.ts');
    const local = new LocalService(nodeDirectories(process.env));
    const [cluster, status] = await Promise.all([local.cluster(), askAgent()]);
    const service = serviceOf(cluster.config, name);
    if (service.length === 0) {
      checkKnown('resource, group or unit', name, resourceNames(cluster.config.resources));
      throw new UserError('bad-request', `${name} only checks something: name a service`);
    }
    const job = { ...cluster, name, flags, service, local };
    const outcome = await (flags.stop ? this.#stop(job, status) : this.#start(job, status));
    return { node: cluster.self, dryRun: flags['dry-run'], ...outcome };
  }

  async #start(job: Job, status: StatusReport | undefined): Promise<Outcome> {
    const { name, flags, service, local, config, self } = job;
    refuseWithQuorum(job, status);
    refuseObstacles(job);
    const resources = await local.place(service);
    const isMarked = service.every(({ id }) => local.marks.of(id) !== undefined);
    if ((isMarked || runsAll(status, service)) && (await local.areRunning(resources))) {
      this.log(`${name} already runs on ${self}`);
      if (!flags['dry-run']) this.doubt(await local.startAgent());
      return { changed: false, resources, signs: [] };
    }
    const directories = nodeDirectories(process.env);
    const [signs, { isRetired, retire, wouldReset }] = await Promise.all([
      local.signsOfOwners(resources, job),
      import('../../../heart/retire.ts'),
    ]);
    if (wouldReset(directories)) {
      const message = `a fence disk relies on the watchdog of ${self}, so this would reset the host`;
      throw new UserError('unsafe', message, 'reboot this node, then run the command again');
    }
    this.#say(`To start on ${self}: ${resources.map(runText).join(', ')}`);
    if (!isRetired(directories))
      this.#say(
        'holdfast restarts first, which kills the resources that it has paused or kept here.',
      );
    const unwanted = unwantedOn(config, service, self);
    if (unwanted.length > 0)
      this.doubt([
        `the configuration does not run ${listText(unwanted)} on ${self}: expect a stop or a move when the quorum returns`,
      ]);
    await this.#confirm(job, signs);
    if (flags['dry-run']) return { changed: true, resources, signs };
    if (!(await retire(directories))) {
      const message = `${name} was not started, because holdfast could not stop its resources here`;
      throw new UserError('timeout', message, 'reboot this node, then run the command again');
    }
    try {
      this.doubt(await local.start(name, resources, (run) => this.log(`started ${run.resource}`)));
    } catch (error) {
      const hint = `repair that and run the command again, or undo it: holdfast run-here ${name} --stop`;
      throw new UserError(
        'unavailable',
        error instanceof Error ? error.message : `${error}`,
        hint,
        error,
      );
    } finally {
      this.doubt(await local.startAgent());
    }
    this.#say(
      `${name} runs on ${self}, without monitoring. The cluster takes it over when the quorum returns. To stop it before then: holdfast run-here ${name} --stop`,
    );
    return { changed: true, resources, signs };
  }

  async #confirm(job: Job, signs: readonly string[]): Promise<void> {
    const { name, flags, self } = job;
    const hasSigns = signs.length > 0;
    this.#say(
      hasSigns
        ? `There may be another owner: ${signs.join('; ')}.`
        : 'No other owner answers, but a broken network looks the same.',
    );
    const risk = `${name} runs twice if another node runs it, which can destroy data (split brain)`;
    this.#say(`Make sure that the other nodes are off: ${risk}.`);
    this.#say(
      `Later, start them one at a time, while holdfast runs on ${self} and the network works. Nodes that form a quorum without ${self} start ${name} again.`,
    );
    if (flags['dry-run']) return this.log('dry run: nothing was changed');
    const question = hasSigns
      ? `run ${name} here although ${listText(signs)}`
      : `run ${name} here, at the risk of a split brain`;
    if (hasSigns || flags.typed !== undefined)
      await confirmOff(self, flags.typed, question, 'other nodes');
    else await confirm(question, self, flags.yes);
    // The quorum may have returned while the question was open.
    if (flags.typed === undefined && (hasSigns || !flags.yes))
      refuseWithQuorum(job, await askAgent());
  }

  async #stop(job: Job, status: StatusReport | undefined): Promise<Outcome> {
    const { name, flags, service, local, config, self } = job;
    const marked = local.marks.all().map(({ resource }) => resource);
    const shared = sharedMembers(config, service, marked);
    for (const { id } of shared) this.log(`${id} keeps running, because another service needs it`);
    const resources = service
      .filter((member) => !shared.includes(member))
      .toReversed()
      .flatMap(({ id }) => local.marks.of(id) ?? [])
      .map(({ resource, unit, addresses }) => ({ resource, unit, addresses }));
    if (resources.length + shared.length === 0) {
      refuseWithQuorum(job, status);
      this.log(`${name} has no emergency run on ${self}`);
    }
    for (const { resource } of resources) {
      if (!flags['dry-run']) await local.stop(resource);
      this.log(`${flags['dry-run'] ? 'would stop' : 'stopped'} ${resource}`);
    }
    return { changed: resources.length > 0, resources, signs: [] };
  }

  #say(text: string): void {
    this.log(wrap(text, this.width).join('\n'));
  }
}

function askAgent(): Promise<StatusReport | undefined> {
  const options = { socket: socketPath(process.env), by: invoker(), timeoutMs: agentAnswerMs };
  return new ControlClient(options).status().catch(ignorePassing);
}

function refuseWithQuorum(job: Job, status: StatusReport | undefined): void {
  if (status === undefined || quorumState(status) !== 'quorate') return;
  const { config, name, service, self, flags } = job;
  const ofUnit = service.find(({ agent }) => fullUnitOf(agent) === unitName(name))?.id;
  const id = resourceNames(config.resources).includes(name) ? name : (ofUnit ?? name);
  const hint = flags.stop
    ? `holdfast resource stop ${id}`
    : `holdfast resource move ${id} ${self}; if it is stopped: holdfast resource start ${id}`;
  throw new UserError('unsafe', `the cluster has a quorum, and decides where ${id} runs`, hint);
}

function refuseObstacles({ config, name, service }: Job): void {
  const obstacles = service.flatMap((it) => obstacleOf(config, it) ?? []);
  if (obstacles.length === 0) return;
  throw new UserError(
    'unsafe',
    `${name} cannot run without the cluster: ${obstacles.join('; ')}. This command runs only systemd units and plain addresses, and has changed nothing`,
    'start another node; if the others are gone for good: holdfast quorum recover',
  );
}

/** A node may keep resources without a quorum, as one of a pair does. */
function runsAll(status: StatusReport | undefined, service: readonly PrimitiveConfig[]): boolean {
  // A lease outlasts the quorum for a moment.
  if (status === undefined || status.lease.standing) return false;
  const own = viewOf(status).instances.filter((it) => it.node === status.self && isWorking(it));
  return service.every(({ id }) => own.some(({ instance }) => primitiveOf(instance) === id));
}
