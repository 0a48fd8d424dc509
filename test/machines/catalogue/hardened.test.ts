import { describeCatalogue } from './describe-catalogue.ts';
import { sample, sampleSystem } from './table.ts';

describeCatalogue(sample, { ...sampleSystem, habits: 'hardened' });
