import { runFileProgram } from '../../../runtime/service/file-program.ts';
import { readDiscoveryFile } from '../model/discovery.ts';
import { DiscoveryServer } from './discovery-server.ts';

/** `holdfast-discovery FILE`: answers clients on this node that look for services. */
runFileProgram({
  name: 'discovery',
  read: readDiscoveryFile,
  start: async (first, { onReady }) => {
    const server = new DiscoveryServer(first);
    await server.start();
    onReady();
    return {
      follow(file): boolean {
        const { node, clusterId } = first;
        if (file.node !== node || file.clusterId !== clusterId) return false;
        server.follow(file);
        return true;
      },
      end: async () => server.end(),
    };
  },
});
