import { describeCatalogue } from './describe-catalogue.ts';
import { events } from './events.ts';
import { sample, sampleSystem } from './table.ts';

describeCatalogue(
  sample,
  sampleSystem,
  events.filter(({ name }) => name !== 'reinstall-enabled'),
);
