import { type ResourceView, resourceViews } from '../../../api/view/resource-view.ts';
import { resourceLines } from '../../../screen/status-screen.ts';
import { ClusterCommand } from '../../cluster-command.ts';

export default class ResourceList extends ClusterCommand {
  static override summary = 'List the resources with their state and node.';
  static override examples: string[] = ['resource list'];

  async run(): Promise<{ readonly resources: readonly ResourceView[] }> {
    await this.parse(ResourceList);
    const status = await this.client.status();
    this.log(resourceLines(status, this.screen).join('\n'));
    return { resources: resourceViews(status) };
  }
}
