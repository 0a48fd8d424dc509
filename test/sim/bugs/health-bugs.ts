import { type HealthAnswer, healthProtocol } from '../../../src/features/health/model/protocol.ts';
import { Judge } from '../../../src/features/health/node/judge.ts';
import type { Finding } from '../../../src/model/health/question.ts';
import { type Bug, replaceMethod } from './bug.ts';

/** The first seed whose group has a check. */
const search = { rule: 'health', seedsMax: 40, firstSeed: 7, nodes: 3 } as const;

/** Changes what the port has found. */
function finding(change: (found: HealthAnswer['finding']) => Finding): NonNullable<Bug['node']> {
  return () => (input, step) => {
    const answer = healthProtocol.answerIn(input);
    return step(
      answer === undefined
        ? input
        : healthProtocol.answer({ ...answer, finding: change(answer.finding) }),
    );
  };
}

/** Mistakes about services that run and do not answer. */
export const healthBugs: readonly Bug[] = [
  {
    ...search,
    name: 'blind-observer-counts',
    what: 'a node whose own firewall drops its checks takes a healthy service from its node',
    node: finding((found) =>
      found.kind === 'unasked' ? { ...found, kind: 'failed', cause: 'no-connection' } : found,
    ),
  },
  {
    ...search,
    name: 'connection-is-an-answer',
    what: 'a connection that the kernel accepts for a hanging server counts as an answer',
    node: finding((found) =>
      found.kind === 'failed' && found.cause === 'no-answer' ? { kind: 'passed', text: '' } : found,
    ),
  },
  {
    ...search,
    name: 'repairs-not-counted',
    what: 'a service whose database is dead is restarted again and again',
    methods: () => [
      replaceMethod(Judge, 'rule', (rule, [{ status, ...known }]) => {
        const incidents =
          status?.incidents.map((incident) => ({ ...incident, restartedOn: [] })) ?? [];
        return rule({ ...known, status: status && { ...status, incidents } });
      }),
    ],
  },
];
