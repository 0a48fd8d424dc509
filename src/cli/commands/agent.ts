import { ClusterCommand } from '../cluster-command.ts';

export default class Agent extends ClusterCommand {
  static override summary = 'Run the agent of this node in the foreground (started by systemd).';
  static override description =
    'On SIGTERM it stops the exclusive resources of this node, removes its floating addresses, and ends. To move them away first, use `holdfast leave`. `systemctl restart holdfast` leaves them running.';
  static override examples: string[] = ['agent'];
  static override enableJsonFlag = false;

  /** Reached only with arguments: `main` hands a plain `holdfast agent` directly to the heart. */
  async run(): Promise<void> {
    await this.parse(Agent);
    await import('../../heart/main.ts');
  }
}
