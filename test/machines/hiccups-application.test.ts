import { describeHiccups } from './hiccups.ts';

describeHiccups(
  'application',
  `cut-all:0.7 cut-all:60 cut-owner:4 freeze-owner:4
  pause:8 busy:8 slow-page:8 snapshot:1 cut-and-stall:0.6 large-cut-all:8 large-cut-owner:10 power-off`,
);
