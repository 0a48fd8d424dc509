import { describePausedWriters } from './paused-writers.ts';

describePausedWriters('trixie');
