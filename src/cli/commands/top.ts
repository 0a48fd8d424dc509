import { ClusterCommand } from '../cluster-command.ts';
import { UserError } from '../user-error.ts';

export default class Top extends ClusterCommand {
  static override summary = 'Watch the cluster live on the full screen, and act by keys.';
  static override enableJsonFlag = false;
  static override examples: string[] = ['top'];

  async run(): Promise<void> {
    await this.parse(Top);
    const { stdin, stdout } = process;
    if (!stdin.isTTY || !stdout.isTTY) {
      const message = 'top needs a terminal';
      throw new UserError('bad-request', message, 'holdfast status, or holdfast events --follow');
    }
    const { showLive } = await import('../screen/live-screen.ts');
    const { topScreen } = await import('../top/show-top.ts');
    await showLive(topScreen(this.client, this.paint), { stdin, stdout });
    // A question to the agent may be on its way.
    process.exit(0);
  }
}
