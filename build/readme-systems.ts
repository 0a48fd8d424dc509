import { machineImage } from '../test/lab/machine-image.ts';
import { sampleSystem } from '../test/machines/catalogue/table.ts';
import { lastRelease } from '../test/machines/former-release.ts';
import { TestPackages } from '../test/machines/machine-cluster.ts';
import { readmeSystem } from '../test/machines/readme-reader.ts';

/*
 * The test of README needs a system to boot and the package of the last release, and the samples of the catalogue and of PostgreSQL need other
 * systems. A new machine takes minutes to make them, so ci.ts runs this beside other tests. They stay in the cache of the lab.
 */
await machineImage(console.log, readmeSystem);
await machineImage(console.log, sampleSystem);
await machineImage(console.log, { release: 'bookworm', packages: ['postgresql'] });
await new TestPackages().former(lastRelease);
