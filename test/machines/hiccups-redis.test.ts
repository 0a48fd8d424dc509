import { describeHiccups } from './hiccups.ts';

describeHiccups('redis', `cut-all:60 cut-and-restart:8 cut-owner:10`);
