import type { ClusterConfig } from '../config.ts';
import { allPrimitives } from '../resources.ts';
import type { LateProblem } from './problem-at.ts';

/** Reports the script that earlier versions of `import keepalived` wrote for routes: it adds them once, and then sleeps. */
export function unwatchedRoutes(config: ClusterConfig): readonly LateProblem[] {
  const once = /^ip (?:-6 )?route add .*\|\| exit\n(?:.*\n)*while :; do sleep 3600 /m;
  return allPrimitives(config)
    .filter(({ parameters }) => once.test(parameters.command ?? ''))
    .map(({ id }) => ({
      path: ['resources', id],
      message: 'its routes are lost when their device goes down for a moment',
      hint: 'import the keepalived.conf again, and take this resource from the new text',
    }));
}
