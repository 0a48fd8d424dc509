// Requests of features that their sections cannot answer, declared as in api/declared. Clients load this list without the sections.

export { requests as adopt } from './adopt/requests.ts';
export { requests as alerts } from './alerts/requests.ts';
export { requests as data } from './data/requests.ts';
export { requests as drbd } from './drbd/requests.ts';
export { requests as files } from './files/requests.ts';
export { requests as postgresql } from './postgresql/requests.ts';
export { requests as providers } from './providers/requests.ts';
export { requests as secrets } from './secrets/requests.ts';
export { requests as services } from './services/requests.ts';
export { requests as tasks } from './tasks/requests.ts';
export { requests as volumes } from './volumes/requests.ts';
