import { runFileProgram } from '../../../runtime/service/file-program.ts';
import { readCoordinationFile } from '../model.ts';
import { CoordinationServer } from './server.ts';

/** `holdfast-coordination FILE`: a server of the coordination service. */
runFileProgram({
  name: 'coordination',
  read: readCoordinationFile,
  start: async (first, around) => {
    const server = await CoordinationServer.start(first, around);
    return {
      follow(file): boolean {
        // Another group has another log.
        if (file.group.id !== server.file.group.id) return false;
        server.follow(file);
        return true;
      },
      end: () => server.end(),
    };
  },
});
