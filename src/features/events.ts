// The events of features, with their sentences: one `EventTexts` each.

export { eventTexts as alerts } from './alerts/events.ts';
export { eventTexts as coordination } from './coordination/events.ts';
export { eventTexts as files } from './files/events.ts';
export { eventTexts as handover } from './handover/events.ts';
export { eventTexts as postgresql } from './postgresql/events.ts';
export { eventTexts as providers } from './providers/events.ts';
export { eventTexts as services } from './services/events.ts';
export { eventTexts as tasks } from './tasks/events.ts';
export { eventTexts as volumes } from './volumes/events.ts';
