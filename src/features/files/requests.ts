import type { AskHost } from '../../api/declared/hosts.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import type { Piece, Tree } from './model/tree.ts';
import type { FileCheck } from './model.ts';

declare module '../../api/host-questions.ts' {
  interface HostQuestions {
    readonly files: FileQuestion;
  }
  interface HostAnswers {
    readonly files: FileAnswer;
  }
}

/** No question names a path, so none leads to another file. No route leads to the last two: only agents ask them. */
export type FileQuestion = { readonly resource: ResourceId } & (
  | { readonly kind: 'files-check'; readonly waitMs: number }
  | { readonly kind: 'files-texts'; readonly contents: readonly string[] }
  | { readonly kind: 'files-tree' }
  | { readonly kind: 'files-pieces'; readonly pieces: readonly Piece[] }
);

export type FileAnswer =
  /** `tree` is undefined if the files cannot be read. */
  | { readonly kind: 'files-check'; readonly check: FileCheck; readonly tree: Tree | undefined }
  /** By `content`; without files that are private, large or no text. */
  | { readonly kind: 'files-texts'; readonly texts: Readonly<Record<string, string>> }
  | { readonly kind: 'files-tree'; readonly tree: Tree }
  /** In base64, in the order of the question. */
  | { readonly kind: 'files-pieces'; readonly pieces: readonly string[] };

/** Beyond the usual time of a question: `test` may take all of that. */
const CHECK_WAIT_MS = 8000;

export const requests = {
  'files-check': {
    route: 'POST /v1/nodes/{node}/files/{resource}/check',
    role: 'admin',
    args: { node: { type: 'node' }, resource: { type: 'resource' } },
    request: ({ node, resource }: OfNode): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'files-check', resource, waitMs: CHECK_WAIT_MS },
    }),
    answer: 'host',
    means:
      '`host`: the node reads its files and runs `test` now. `check`, and `tree` with `entries`',
  },
  'files-texts': {
    route: 'POST /v1/nodes/{node}/files/{resource}/texts',
    role: 'admin',
    args: {
      node: { type: 'node' },
      resource: { type: 'resource' },
      contents: { type: 'list', means: '`content` of entries' },
    },
    request: ({ node, resource, contents }: TextsWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'files-texts', resource, contents: contents.map(String) },
    }),
    answer: 'host',
    means: '`host`: `texts`, of those files that every user may read and that have no private key',
  },
} as const;

interface OfNode {
  readonly node: NodeId;
  readonly resource: ResourceId;
}

interface TextsWish extends OfNode {
  readonly contents: readonly unknown[];
}
