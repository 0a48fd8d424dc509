import * as features from '../../features/requests.ts';
import type { Given } from '../../model/arguments/argument.ts';
import { commandRequests } from './commands.ts';
import { configurationRequests } from './configuration.ts';
import { dataRequests } from './data.ts';
import type { RequestOf } from './declaration.ts';
import { fencingRequests } from './fencing.ts';
import { hostRequests } from './hosts.ts';
import { nodeRequests } from './nodes.ts';
import { resourceRequests } from './resources.ts';
import { sectionRequests } from './sections.ts';
import { statusRequests } from './status.ts';

type Declared = typeof statusRequests &
  typeof configurationRequests &
  typeof resourceRequests &
  typeof dataRequests &
  typeof nodeRequests &
  typeof hostRequests &
  typeof commandRequests &
  typeof fencingRequests &
  typeof sectionRequests &
  FeatureRequests;

/** The intersection of the requests of all features. */
type FeatureRequests = {
  [Name in keyof typeof features]: (requests: (typeof features)[Name]) => void;
}[keyof typeof features] extends (requests: infer All) => void
  ? All
  : never;

export const featureRequests: FeatureRequests = Object.assign({}, ...Object.values(features));

/** Every request of the control API by its name, except those that a section declares. */
export const declared: Declared = {
  ...statusRequests,
  ...configurationRequests,
  ...resourceRequests,
  ...dataRequests,
  ...nodeRequests,
  ...hostRequests,
  ...commandRequests,
  ...fencingRequests,
  ...sectionRequests,
  ...featureRequests,
};

/** The requests that are answered in JSON. */
export type RequestName = Exclude<keyof Declared, 'screen'>;
export type DeclaredRequest = RequestOf<Declared>;

export type ArgumentsOf<Name extends RequestName> = Declared[Name] extends {
  readonly args: infer Args;
}
  ? Given<Args>
  : Readonly<Record<string, never>>;

export type AnswerKind<Name extends RequestName> = Declared[Name] extends {
  readonly answer: infer Kind;
}
  ? Kind
  : 'done';
