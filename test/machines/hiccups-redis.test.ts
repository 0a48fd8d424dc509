import { describeHiccups } from './hiccups.ts';

describeHiccups(
  'redis',
  `cut-all:0.7 cut-all:2 cut-all:8 cut-all:30 cut-all:60 cut-and-restart:8 cut-owner:4 freeze-owner:4 pause:8 cut-owner:10`,
);
