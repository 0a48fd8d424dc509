import { journal } from '../../../runtime/journal.ts';
import { nameProcess } from '../../../runtime/process-name.ts';
import { witnessPlace } from '../model.ts';
import { serveWitness } from './serve-witness.ts';

/** EX_IOERR: systemd starts it again. */
const EXIT_IO = 74;

/** `holdfast witness run`: the third voter of many clusters, as an ordinary user. */
async function main(): Promise<void> {
  nameProcess('witness');
  const stop = await serveWitness(witnessPlace(process.env));
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => void stop().then(() => process.exit(0)));
  }
}

main().catch((error: unknown) => {
  journal('error', `witness: ${error instanceof Error ? error.message : error}`);
  process.exit(EXIT_IO);
});
