import { string } from '@oclif/core/args';
import { lacksThatMatter } from '../../api/readiness-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { resourceViews } from '../../api/view/resource-view.ts';
import { withAssumed } from '../../api/view/seen-status.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { nodeId, resourceId } from '../../model/ids.ts';
import { UPDATE_LEVEL } from '../../model/levels.ts';
import { lackLines, lacksAbout } from '../../model/readiness/lacks.ts';
import type { HeldStop } from '../../model/resources/by-hand.ts';
import { chainTo, movedWhole } from '../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { switchoverNodes } from '../../model/resources/switchover.ts';
import { movesWith, moveTarget } from '../../model/rules/move-target.ts';
import { banId } from '../../model/rules/rule-names.ts';
import { changeConfig, type Done } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { stopGuard, withConfig, withoutResource } from '../changes/guarded.ts';
import { previewCommand } from '../changes/preview.ts';
import { RuleCommand, said, untilText } from '../changes/rule-command.ts';
import type { CommandClass } from '../command-table.ts';
import { durationFlag, safeFlag, switchFlag } from '../flags.ts';
import { checkKnown, nodeNames, resourceNames } from '../known-names.ts';
import { checkDataOf } from '../nodes/check-data.ts';
import { askResource } from '../resources/ask-resource.ts';
import { CleanupCommand } from '../resources/cleanup-command.ts';
import { ResourceCommand } from '../resources/resource-command.ts';
import { heldParts, startHeld } from '../resources/start-held.ts';
import { switchManagement, switchResource } from '../resources/switch-resource.ts';
import { unconfirmedText } from '../resources/unconfirmed.ts';
import { UserError } from '../user-error.ts';

class ResourceStart extends ResourceCommand {
  static override summary = 'Start a resource.';
  static override examples = ['resource start web --wait'];

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceStart);
    const status = await this.client.status();
    const { resource } = args;
    const options = changeOptions(flags);
    const held = heldIn(status, resource);
    if (!options.dryRun) await startHeld(this.client, held, options.waitMs);
    const result = await switchResource(this.client, resource, false, options, status);
    if (held.length === 0) return this.report(result, `${resource} is set to run`);
    const plan = options.dryRun ? held.map((it) => `start ${it.instance} on ${it.node}`) : [];
    return this.report(
      { ...result, changed: true, plan: [...plan, ...result.plan] },
      `${resource} is started`,
    );
  }
}

/** For the scheduler these run already, so neither a start nor a move to their own node would start them. */
function heldIn(status: StatusReport, resource: string): readonly HeldStop[] {
  const held = heldParts(status, resource);
  return held.length > 0 && stoppedPart(withAssumed(status), resource) === undefined ? held : [];
}

class ResourceStop extends ResourceCommand {
  static override summary = 'Stop a resource and keep it stopped.';
  static override examples = ['resource stop web --wait', 'resource stop ip --safe'];
  static override flags = { safe: safeFlag() };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceStop);
    const { resource } = args;
    const stop = { what: `resource stop ${resource}`, stopBy: withoutResource(resource) };
    const around = stopGuard(this.client, stop, flags, (lines) => this.doubt(lines));
    const options = { ...changeOptions(flags), around };
    const result = await switchResource(this.client, resource, true, options);
    return this.report(result, `${resource} is set to stopped`);
  }
}

class ResourceRestart extends ResourceCommand {
  static override summary = 'Restart a resource on its node.';
  static override description = 'Copies restart one after the other.';
  static override examples = ['resource restart web --wait'];
  static override flags = {
    together: switchFlag('restart all copies at the same time, without a preparation'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceRestart);
    const { resource } = args;
    const options = changeOptions(flags);
    const wish = { kind: 'restart', resource: resourceId(resource) } as const;
    // An older cluster does that in any case, and its agent would refuse the argument.
    const together =
      flags.together && ((await this.client.status()).facts.level ?? 1) >= UPDATE_LEVEL;
    const ask = () =>
      options.dryRun
        ? previewCommand(this.client, {
            kind: 'wish',
            wish,
            isTogether: together || undefined,
            by: '',
          })
        : this.client.ask('restart', { resource, ...(together && { together }) });
    const result = await askResource(this.client, resource, ask, options);
    const status = withAssumed(await this.client.status());
    const stopped = stoppedPart(status, resource);
    if (stopped !== undefined) {
      const text = `${resource} is stopped on request, so nothing is restarted; to start it: holdfast resource start ${stopped}`;
      return this.report(result, text);
    }
    const view = resourceViews(status).find(({ name }) => name === resource);
    if (view?.managed === false)
      return this.report(
        result,
        `${resource} is not restarted while it is in maintenance or unmanaged`,
      );
    if (flags.together) this.doubt([`no copy of ${resource} works during this restart`]);
    return this.report(result, unconfirmedText(status, resource) ?? `${resource} is restarted`);
  }
}

/** The resource itself, or its group or clone, if that is set to stopped. */
function stoppedPart(status: StatusReport, resource: string): string | undefined {
  if (!resourceViews(status).find(({ name }) => name === resource)?.stoppedByWish) return undefined;
  const chain = chainTo(status.resources, resourceId(resource));
  return chain.findLast(({ meta }) => meta.targetRole === 'stopped')?.id ?? resource;
}

class ResourceMove extends ChangeCommand {
  static override summary = 'Move a resource to another node.';
  static override description =
    'The move leaves no rule behind: after a failure the resource goes where its rules say. For a database or another clone with one promoted copy, the move is a switchover: the copy on the node is promoted.';
  static override examples = ['resource move web', 'resource move web bravo --wait'];
  static override args = {
    resource: string({ description: 'resource, group or promotable clone', required: true }),
    node: string({ description: 'target node; by default the best other one' }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceMove);
    const { resource, node } = args;
    const status = await this.client.status();
    if (node !== undefined) checkKnown('node', node, nodeNames(status));
    const held = heldIn(status, resource).find((it) => it.node === node);
    if (held !== undefined) throw new UserError('unsatisfied', held.text, held.command);
    this.doubt(checkDataOf(status, resource, node));
    if (node !== undefined) {
      const moved = chainTo(status.resources, resourceId(resource))
        .flatMap(primitivesOf)
        .map(({ id }) => id);
      this.doubt(
        lackLines(
          lacksAbout(lacksThatMatter(status), (id, at) => at === node && moved.includes(id)),
        ),
      );
    }
    const options = changeOptions(flags);
    const copies = switchoverNodes(status, status.facts, resourceId(resource))?.others;
    const ask = () =>
      options.dryRun
        ? this.#previewFirst(resource, node === undefined ? (copies ?? []) : [node])
        : this.client.ask('move', { resource, to: node });
    const wanted = node === undefined ? 'another-node' : { node };
    const result = await askResource(this.client, resource, ask, options, wanted);
    const place = node ?? 'another node';
    const [does, is] = copies ? ['switches over', 'is promoted'] : ['moves', 'runs'];
    const text = unconfirmedText(status, resource) ?? `${resource} ${does} to ${place}`;
    return this.report(result, text, `${resource} ${is} on ${place}`);
  }

  /** Like the cluster, it takes the first node that is not refused, and otherwise reports the first refusal. */
  async #previewFirst(resource: string, [node, ...others]: readonly string[]): Promise<Done> {
    try {
      return await this.#previewCommand(resource, node);
    } catch (error) {
      if (others.length === 0) throw error;
      return this.#previewFirst(resource, others).catch(() => Promise.reject(error));
    }
  }

  async #previewCommand(resource: string, node: string | undefined): Promise<Done> {
    const to = node ?? (await this.#bestOther(resource));
    if (to === undefined) {
      const message = `no other node can run ${resource} now`;
      throw new UserError('unsafe', message, `holdfast why ${resource} --all-nodes`);
    }
    const wish = { kind: 'move', resource: resourceId(resource), to: nodeId(to) } as const;
    return previewCommand(this.client, { kind: 'wish', wish, by: '' });
  }

  /** The node that the cluster would choose: the candidates of its first part are in that order. */
  async #bestOther(name: string, asked: readonly string[] = []): Promise<string | undefined> {
    const { resources } = await this.client.status();
    const resource = movedWhole(resources, resourceId(name))?.id ?? name;
    const { placements } = await this.client.ask('why', { resource });
    const [first] = placements;
    if (first === undefined || asked.includes(name)) return undefined;
    const primary = movesWith(first);
    return moveTarget(first) ?? (primary && this.#bestOther(primary, [...asked, name]));
  }
}

class ResourceBan extends RuleCommand {
  static override summary = 'Ban a resource from a node for a while.';
  static override description = 'It adds a rule `never` with an end; `resource unban` removes it.';
  static override examples = ['resource ban web --for=2h', 'resource ban web alpha --wait'];
  static override args = {
    resource: string({ description: 'resource, group or clone', required: true }),
    node: string({ description: 'the node; by default where it runs now' }),
  };
  static override flags = {
    for: durationFlag('for', 'duration; by default until `resource unban`'),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceBan);
    const { resource } = args;
    const node = args.node ?? (await this.#placeOf(resource));
    await this.checkNodes([node]);
    const status = await this.client.status();
    const { nodes = [] } = resourceViews(status).find(({ name }) => name === resource) ?? {};
    if (nodes.includes(node)) this.doubt(checkDataOf(status, resource, undefined));
    const end = { until: undefined, for: flags.for, when: undefined, id: undefined };
    const until = await untilText(this.client, end);
    const id = banId(resource, node);
    const body = said({ resource, node, until, id });
    const stop = { what: `resource ban ${resource} ${node}`, stopBy: withConfig };
    const around = stopGuard(this.client, stop, { ...flags, safe: false }, (it) => this.doubt(it));
    return this.add({ never: body }, { ...changeOptions(flags), around }, flags.for !== undefined);
  }

  async #placeOf(resource: string): Promise<string> {
    const status = await this.client.status();
    checkKnown('resource', resource, resourceNames(status.resources));
    const { nodes = [] } = resourceViews(status).find(({ name }) => name === resource) ?? {};
    const [node, another] = nodes;
    if (node !== undefined && another === undefined) return node;
    const message = `${resource} runs on ${nodes.length === 0 ? 'no node' : nodes.join(', ')}: name the node to ban it from`;
    throw new UserError('bad-request', message, `holdfast resource ban ${resource} NODE`);
  }
}

class ResourceUnban extends ChangeCommand {
  static override summary = 'End the bans of a resource.';
  static override examples = ['resource unban web', 'resource unban web alpha'];
  static override args = {
    resource: string({ description: 'resource, group or clone', required: true }),
    node: string({ description: 'only on this node' }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceUnban);
    const { resource, node } = args;
    const { deleteRule } = await import('../../model/config-file/edits/edit-config.ts');
    const edit = (text: string, { rules, resources }: ClusterConfig): string => {
      checkKnown('resource', resource, resourceNames(resources));
      const bans = rules.filter(
        (rule) =>
          rule.kind === 'location' &&
          rule.id === banId(resource, rule.node) &&
          (node === undefined || rule.node === node),
      );
      return bans.reduce((left, { id }) => deleteRule(left, id), text);
    };
    const what = `resource unban ${[resource, node ?? []].flat().join(' ')}`;
    const result = await changeConfig(this.client, what, edit, changeOptions(flags));
    const place = node ?? 'any node';
    return this.report(
      result,
      `${resource} is no longer banned from ${place}`,
      `${resource} is not banned from ${place}`,
    );
  }
}

class ResourceCleanup extends CleanupCommand {
  static override summary = 'Clear failures so that the cluster tries again.';
  static override examples = ['resource cleanup web', 'resource cleanup --node alpha'];
  protected override readonly action = 'cleanup';

  protected override sentences(resource: string): readonly [string, string] {
    return [`cleared the failures of ${resource}`, `${resource}: no failures`];
  }
}

class ResourceRefresh extends CleanupCommand {
  static override summary = 'Re-probe a resource on every node, and clear its failures.';
  static override examples = ['resource refresh web', 'resource refresh --node alpha --wait'];
  protected override readonly action = 'refresh';

  protected override sentences(resource: string): readonly [string, string] {
    return [`probing ${resource} again`, `${resource}: a probe is already in progress`];
  }
}

class ResourceManage extends ResourceCommand {
  static override summary = 'Let the cluster manage a resource again.';
  static override examples = ['resource manage web'];

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceManage);
    const { resource } = args;
    const options = changeOptions(flags);
    const result = await switchManagement(this.client, resource, 'managed', true, options);
    const { resources } = (await this.client.config()).config;
    const held = chainTo(resources, resourceId(resource)).find(({ meta }) => meta.maintenance);
    const rest = held
      ? ` after its maintenance: holdfast resource maintenance ${held.id} --off`
      : '';
    return this.report(result, `${resource} is managed by the cluster${rest}`);
  }
}

class ResourceUnmanage extends ResourceCommand {
  static override summary = 'Stop managing a resource: it is monitored only.';
  static override description =
    'A network cut still pauses it, and a takeover then ends it. To prevent that too, use holdfast resource maintenance.';
  static override examples = ['resource unmanage web'];

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceUnmanage);
    const { resource } = args;
    const options = changeOptions(flags);
    const result = await switchManagement(this.client, resource, 'managed', false, options);
    return this.report(result, `${resource} is no longer managed: it stays as it is`);
  }
}

class ResourceMaintenance extends ResourceCommand {
  static override summary = 'Put a resource into maintenance: it is left as it is.';
  static override examples = ['resource maintenance web', 'resource maintenance web --off'];
  static override flags = { off: switchFlag('end the maintenance') };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceMaintenance);
    const { resource } = args;
    const options = changeOptions(flags);
    const result = await switchManagement(
      this.client,
      resource,
      'maintenance',
      !flags.off,
      options,
    );
    const { maintenanceNotes } = await import('../waiting/wait-for-maintenance.ts');
    const notes = await maintenanceNotes(this.client, result, { isOn: !flags.off, resource });
    const report = this.report(
      result,
      `${resource} is ${flags.off ? 'no longer ' : ''}in maintenance`,
    );
    for (const note of notes) this.log(`note: ${note}`);
    return report;
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  start: ResourceStart,
  stop: ResourceStop,
  restart: ResourceRestart,
  move: ResourceMove,
  ban: ResourceBan,
  unban: ResourceUnban,
  cleanup: ResourceCleanup,
  refresh: ResourceRefresh,
  manage: ResourceManage,
  unmanage: ResourceUnmanage,
  maintenance: ResourceMaintenance,
};
