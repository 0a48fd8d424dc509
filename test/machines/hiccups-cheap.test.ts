import { describeHiccups } from './hiccups.ts';

describeHiccups(
  'cheap',
  `cut-all:0.7 cut-all:2 cut-all:60
  cut-and-stall:0.6 fsfreeze-and-cut:2 snapshot:1 snapshot:7 power-off`,
);
describeHiccups('pair', `back-end-bad-file:3 switch-restart:5 hang power-off`);
