// Loaded into a process by `--import`. Not TypeScript, because its compiler would stay in the measured heap.
// `GET /` on /run/probe-NAME.sock collects the garbage and returns figures; `GET /snapshot` returns a heap snapshot.
import { readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { getHeapSnapshot, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

const name = /(heart|agent|coordination|discovery)\.js$/.exec(process.argv[1] ?? '')?.[1];

if (name !== undefined && isMainThread) {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const socket = `/run/probe-${name}.sock`;
  rmSync(socket, { force: true });
  const server = createServer((request, response) => {
    response.setHeader('connection', 'close');
    if (request.url === '/snapshot') {
      getHeapSnapshot().pipe(response);
      return;
    }
    // The memory of a dead buffer is counted until the second collection.
    collect();
    collect();
    const { heapUsed, external, rss } = process.memoryUsage();
    const figures = {
      pid: process.pid,
      heapKb: Math.round((heapUsed + external) / 1024),
      residentKb: Math.round(rss / 1024),
      descriptors: readdirSync('/proc/self/fd').length,
      threads: readdirSync('/proc/self/task').length,
    };
    response.end(JSON.stringify(figures));
  });
  server.listen(socket).unref();
}
