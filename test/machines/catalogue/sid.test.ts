import { describeCatalogue } from './describe-catalogue.ts';
import { sample, systemFor } from './table.ts';

describeCatalogue(sample, systemFor(sample, 'sid'));
