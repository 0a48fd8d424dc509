import { TOKEN_USES_LEVEL } from '../levels.ts';

export const TOKEN_USES_MAX = 1000;

/** Why a cluster of this level makes no token for that many nodes; undefined: it does. */
export function tokenUsesRefusal(
  uses: number,
  level: number,
): { readonly message: string; readonly hint: string } | undefined {
  if (uses === 1 || level >= TOKEN_USES_LEVEL) return undefined;
  return {
    message: `a token for several nodes needs feature level ${TOKEN_USES_LEVEL}, and the cluster has level ${level}`,
    hint: 'make a token for each node, or upgrade all nodes, then: holdfast cluster upgrade --finish',
  };
}
