// The kinds of resources that features add: one `ResourceKind` each.

export { resourceKind as containers } from './containers/kind.ts';
export { resourceKind as notify } from './notify/kind.ts';
export { resourceKind as postgresql } from './postgresql/kind.ts';
export { resourceKind as volumes } from './volumes/kind.ts';
