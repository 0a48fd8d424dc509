import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { LateProblem } from '../../model/config-file/problem-at.ts';
import { dataNotices, noticeHint } from '../../model/local-data/data-notices.ts';
import { newCluster } from '../../model/local-data/data-users.ts';

/** The data in a configuration about which its author has not decided. `status`: of its cluster, if that runs. */
export function dataRemarks(
  config: ClusterConfig,
  status: StatusReport | undefined,
): readonly LateProblem[] {
  return dataNotices(config, status?.facts ?? newCluster).map((notice) => ({
    path: ['resources', notice.writers[0] ?? notice.unit],
    message: notice.text,
    hint: noticeHint(notice),
  }));
}

/** The same, one line each. `only`: just those about this resource. */
export function dataWarnings(
  config: ClusterConfig,
  { facts }: StatusReport,
  only?: string,
): readonly string[] {
  return dataNotices(config, facts)
    .filter(({ writers }) => only === undefined || writers.some((id) => id === only))
    .map((notice) => `${notice.text}; ${noticeHint(notice)}`);
}
