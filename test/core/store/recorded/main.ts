import { withStates } from './expected-states.ts';
import { writeRecording } from './recording.ts';
import { Release } from './release.ts';
import { simulate } from './simulate.ts';

const [ref, ...args] = process.argv.slice(2);
if (ref === undefined || !args.includes('--seed')) {
  console.error("npm run record -- COMMIT --seed N [other options of that commit's simulator]");
  process.exit(2);
}

const release = new Release(ref);
const texts = await simulate(release, args);
const logs = await Promise.all(texts.map((log) => withStates(release, log)));
const path = writeRecording({ commit: release.commit, level: await release.level(), args, logs });
console.log(`${path}: ${texts.flat().length} entries`);
