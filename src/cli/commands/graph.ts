import { writeFileSync } from 'node:fs';
import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { switchFlag } from '../flags.ts';
import { type ClusterGraph, clusterGraph } from '../graph/cluster-graph.ts';
import { arrowColours, boxColours, stateColours } from '../graph/graph-colours.ts';
import { plainSvg } from '../graph/plain-svg.ts';
import { notWritten } from '../input/unreadable.ts';
import { UserError } from '../user-error.ts';

const LAYOUT_MAX_MS = 30_000;

export default class Graph extends ClusterCommand {
  static override summary = 'Draw the cluster with its resources and their dependencies as SVG.';
  static override description =
    'Graphviz (dot) does the layout if it is installed; otherwise each node is a column.';
  static override examples: string[] = [
    'graph cluster.svg',
    'graph > cluster.svg',
    'graph --dot cluster.dot',
  ];
  static override args: ArgInput<{ file: string }> = {
    file: string({ description: 'output file; - for standard output', default: '-' }),
  };
  static override flags: FlagInput<{ dot: boolean }> = {
    dot: switchFlag('print the Graphviz source instead'),
  };

  async run(): Promise<ClusterGraph> {
    const { args, flags } = await this.parse(Graph);
    if (args.file === '-' && process.stdout.isTTY && !this.jsonEnabled()) {
      throw new UserError(
        'bad-request',
        'an SVG cannot be shown in a terminal',
        'holdfast graph cluster.svg',
      );
    }
    const [status, { config }] = await Promise.all([this.client.status(), this.client.config()]);
    const graph = clusterGraph(status, config);
    const text = flags.dot ? dotText(graph) : ((await arranged(dotText(graph))) ?? plainSvg(graph));
    if (args.file !== '-') this.#write(args.file, text);
    else if (!this.jsonEnabled()) process.stdout.write(text);
    return graph;
  }

  #write(file: string, text: string): void {
    try {
      writeFileSync(file, text);
    } catch (error) {
      throw new UserError('disk', notWritten(file, error));
    }
    this.log(`The graph is in ${file}.`);
  }
}

/** Undefined where there is no Graphviz, or it fails. */
async function arranged(input: string): Promise<string | undefined> {
  const end = await runProgram(['dot', '-Tsvg'], { input, timeoutMs: LAYOUT_MAX_MS });
  return end.exitCode === 0 ? end.stdout : undefined;
}

/** The graph in the language of Graphviz (dot(1)). */
export function dotText({ title, boxes, arrows }: ClusterGraph): string {
  const keys = new Map<string, string>();
  for (const { key } of boxes.flatMap(({ items }) => items)) keys.set(key, `r${keys.size}`);
  const clusters = boxes.flatMap(({ name, detail, isWell, items }, i) => [
    `  subgraph cluster_${i} {`,
    `    label="${escaped(name)}\\n${escaped(detail)}"; color="${isWell ? boxColours.well : boxColours.unwell}";`,
    // An empty one would not be drawn.
    `    n${i} [style=invis, width=1.6, height=0.02, fixedsize=true, label=""];`,
    ...items.map(
      ({ key, name: item, detail: about, state }) =>
        `    ${keys.get(key)} [label="${escaped(item)}\\n${escaped(about)}", fillcolor="${stateColours[state]}"];`,
    ),
    '  }',
  ]);
  const lines = arrows.map(({ from, to, kind, text }) => {
    const style = kind === 'needs' ? 'solid' : 'dashed';
    return `  ${keys.get(from)} -> ${keys.get(to)} [color="${arrowColours[kind]}", style=${style}, tooltip="${escaped(text)}"];`;
  });
  return [
    `digraph "${escaped(title)}" {`,
    '  graph [style=rounded, fontname="sans-serif", fontsize=12, compound=true];',
    '  node [shape=box, style="filled,rounded", fontname="sans-serif", fontsize=11];',
    ...clusters,
    ...lines,
    '}',
    '',
  ].join('\n');
}

/** Every character may stand between quotes but these two. */
function escaped(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"');
}
