import { primitiveOf } from '../model/ids.ts';
import { lackNotices, lacksAbout, lacksOf, type NodeLack } from '../model/readiness/lacks.ts';
import { hostLacks, readinessProblems } from './readiness-problems.ts';
import type { StatusReport } from './requests.ts';
import type { StatusProblem } from './status-problem.ts';

/**
 * The problems of resources and of the nodes that could not start them, with one problem for a resource that is down.
 * That problem includes what the nodes lack, if the resource has failed for it. Warnings about barred nodes return when the resource runs.
 */
export function oncePerResource(
  problems: readonly StatusProblem[],
  status: StatusReport,
): readonly StatusProblem[] {
  const lacks = hostLacks(status);
  const causes = new Map<string | undefined, readonly NodeLack[]>();
  const merged = problems.map((item) => {
    if (!isDown(item) || item.about === undefined || causes.has(item.about)) return item;
    const own = fatalLacks(item.about, lacks, status);
    causes.set(item.about, own);
    const notices = lackNotices(own);
    const text = [item.text, ...notices.map((notice) => notice.text)].join('; ');
    return { ...item, text, next: notices[0]?.next ?? item.next };
  });
  const others = lacks.flatMap((lack) =>
    lacksAbout([lack], (id) => !causes.get(id)?.some(({ text }) => text === lack.text)),
  );
  return [
    ...readinessProblems(others),
    ...merged.filter(({ code, about }) => code !== 'node-barred' || !causes.has(about)),
  ];
}

function isDown({ code, severity }: StatusProblem): boolean {
  return severity !== 'note' && (code === 'resource-failed' || code === 'resource-not-running');
}

/** What the nodes lack on which a resource has failed, and the same lacks on other nodes. */
function fatalLacks(
  resource: string,
  lacks: readonly NodeLack[],
  { facts }: StatusReport,
): readonly NodeLack[] {
  const failedOn = new Set(
    facts.failures.flatMap(({ instance, node }) =>
      primitiveOf(instance) === resource ? node : [],
    ),
  );
  if (failedOn.size === 0) return [];
  // `lacks` omits a node until its failed instance is stopped.
  const own = lacksAbout(lacksOf(facts.members), (id) => id === resource);
  const texts = new Set(own.filter(({ node }) => failedOn.has(node)).map(({ text }) => text));
  const nodes = new Set(lacksAbout(lacks, (id) => id === resource).map(({ node }) => node));
  return own.filter(({ node, text }) => texts.has(text) && (failedOn.has(node) || nodes.has(node)));
}
