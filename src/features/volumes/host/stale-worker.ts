/** The process of `StaleDirectories`. Its arguments are the directories. */

import { guardForever } from './process/stale-guard.ts';

guardForever(process.argv.slice(2));
