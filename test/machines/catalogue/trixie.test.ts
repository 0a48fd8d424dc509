import { describeCatalogue } from './describe-catalogue.ts';
import { catalogue, systemFor } from './table.ts';

describeCatalogue(catalogue, systemFor(catalogue, 'trixie'));
