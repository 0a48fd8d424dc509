import type { Host } from '../lab/host.ts';
import type { ChaosCluster } from './chaos-cluster.ts';
import { type Load, movable } from './chaos-config.ts';
import { requestOf } from './requests.ts';
import type { OperatorKind } from './schedule.ts';

const commandTimeoutMs = 30_000;

/**
 * What a person does with the command line in the middle of it all, on a host that is on. Whether it succeeds is not
 * asked: there may be no quorum; what it leaves behind is judged.
 */
export async function operate(
  chaos: ChaosCluster,
  kind: OperatorKind,
  host: Host,
  draw: number,
): Promise<void> {
  const { running } = chaos.cluster;
  const shell = running[draw % Math.max(1, running.length)];
  if (shell === undefined) return;
  const resource = resourceOf(chaos.options, draw);
  const command = (...argv: readonly string[]): Promise<unknown> =>
    shell.exec(['holdfast', ...argv], { timeoutMs: commandTimeoutMs });
  switch (kind) {
    case 'standby':
      return void (await command('node', 'standby', host.name));
    case 'move':
      return void (await command('resource', 'move', resource, host.name));
    case 'restart':
      return void (await command('resource', 'restart', resource));
    case 'cleanup':
      return void (await command('resource', 'cleanup'));
    case 'request': {
      const { path, body } = requestOf(chaos.options, draw);
      const answer = await chaos.cluster.post(path, body, shell);
      if (answer?.kind === 'error') throw new Error(answer.message);
      return;
    }
    case 'apply': {
      const edit = `holdfast config show > /var/chaos.yaml &&
        sed -i 's/fake: "[0-9]*"/fake: "${draw}"/' /var/chaos.yaml &&
        holdfast apply --yes -f /var/chaos.yaml`;
      // A file that replaces what others wrote between reading and applying is no loss but a wish.
      await chaos.turns.take(() =>
        shell.exec(['/bin/sh', '-c', edit], { timeoutMs: commandTimeoutMs }),
      );
    }
  }
}

/** What it does, for people. */
export function operationText(load: Load, kind: OperatorKind, host: string, draw: number): string {
  switch (kind) {
    case 'standby':
      return `standby ${host}`;
    case 'move':
      return `move ${resourceOf(load, draw)} to ${host}`;
    case 'restart':
      return `restart ${resourceOf(load, draw)}`;
    case 'apply':
      return 'apply: dummy changed';
    case 'cleanup':
      return 'cleanup';
    case 'request': {
      const { path, body } = requestOf(load, draw);
      return `POST ${path} ${JSON.stringify(body)}`;
    }
  }
}

function resourceOf(load: Load, draw: number): string {
  const resources = movable(load);
  return resources[draw % resources.length] ?? 'site';
}

/** Takes back what operators did that keeps something from running. */
export async function undoOperations({ cluster }: ChaosCluster): Promise<void> {
  const status = await cluster.status();
  if (status?.facts.disarmed?.phase === 'on') await cluster.post('/v1/arm', {});
  if (status?.facts.halt !== undefined) await cluster.post('/v1/halt', { on: false });
  for (const [node, { standby }] of Object.entries(status?.nodes ?? {})) {
    if (!standby) continue;
    const [shell] = cluster.running;
    await shell?.exec(['holdfast', 'node', 'online', node], { timeoutMs: commandTimeoutMs });
  }
}
