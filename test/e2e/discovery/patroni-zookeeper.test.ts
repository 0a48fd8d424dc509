import { testPatroniFaults } from './patroni-faults.ts';

testPatroniFaults({ name: 'tree-pg' });
