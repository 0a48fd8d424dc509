/** The part of a heart that saves its memory and starts a guard. Arguments: its directory, the root of its gates, the memory. */
import { DeferredWrites } from '../../../src/heart/deferred-writes.ts';
import { Guard } from '../../../src/heart/guard/guard.ts';
import { HeartMemoryFile } from '../../../src/heart/heart-memory.ts';
import { nodeDirectories } from '../../../src/model/nodes/node-directories.ts';
import { ControlGroupGate } from '../../../src/runtime/gate/control-group-gate.ts';
import { Descendants } from '../../../src/runtime/gate/descendants.ts';
import { Clock } from '../../../src/runtime/time/clock.ts';

const [path = '', root = '', text = ''] = process.argv.slice(2);
const clock = new Clock();
const guard = new Guard({
  directories: { ...nodeDirectories({}), run: path, state: path },
  gates: new ControlGroupGate(root, new Descendants(`${path}/operations`)),
  writes: new DeferredWrites(),
  now: () => clock.now(),
  onOvertaken: () => process.exit(75),
});
const memory = { ...JSON.parse(text), leaseUntil: clock.now() + 1000 };
guard.start();
guard.remember(memory);
new HeartMemoryFile(path).store(memory);
console.log(memory.leaseUntil);
setInterval(() => guard.beforePass(), 25).unref();
process.stdin.resume();
