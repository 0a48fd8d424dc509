import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import type { NodeId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import type { SecretUser } from './model.ts';

/** A secret that nodes need and cannot get. */
export interface MissingSecret {
  readonly name: string;
  /** What uses it. */
  readonly users: readonly string[];
  /** The working nodes without its newest value; undefined: it was never set. */
  readonly nodes?: readonly NodeId[];
}

declare module '../../api/requests.ts' {
  interface StatusReport {
    readonly missingSecrets?: readonly MissingSecret[];
    /** The secrets that copies need until their update has ended. Undefined: there are none. */
    readonly secretsOfUpdates?: readonly SecretUser[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly secrets: SecretProblemCode;
  }
}

type SecretProblemCode = 'secret-missing';

export const featureStatus: FeatureStatus<SecretProblemCode> = {
  problems: ({ missingSecrets = [] }) =>
    missingSecrets.map(({ name, users, nodes }) => {
      const text =
        nodes === undefined
          ? `the secret ${name} is not set, and is needed by ${listText(users)}`
          : `no working node has the newest value of the secret ${name}`;
      return problem('warning', 'secret-missing', name, text, `holdfast secret set ${name}`);
    }),
  meanings: { 'secret-missing': 'a password is needed, and no working node has it.' },
};
