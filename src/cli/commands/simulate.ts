import { boolean, string } from '@oclif/core/flags';
import type { FlagInput, OptionFlag } from '@oclif/core/interfaces';
import type { ControlClient } from '../../client/control-client.ts';
import type { Forecast } from '../../forecast/forecast.ts';
import type { Simulation } from '../../import/pacemaker/simulate.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { counted } from '../../model/reason-text.ts';
import type { SavedState } from '../../model/saved-state.ts';
import { utcText } from '../../model/text/utc-time.ts';
import { safeText } from '../../screen/safe-text.ts';
import type { KeptText } from '../apply/keep-settings.ts';
import { lacksWith } from '../apply/lacks-with.ts';
import { generatedText } from '../changes/change.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { switchFlag } from '../flags.ts';
import {
  pacemakerLines,
  simulatePacemaker,
  simulatePacemakerFolder,
} from '../import/simulate-pacemaker.ts';
import { readInput, validFile } from '../input/config-input.ts';
import { type QuestionFlags, questionText, readQuestion } from '../input/question-input.ts';
import { exportText, readSavedFile, trusting, writePrivate } from '../input/saved-input.ts';
import { mayAsk } from '../own-role.ts';
import { forecastLines } from '../screen/forecast-text.ts';
import { UserError } from '../user-error.ts';

interface SimulateFlags extends QuestionFlags {
  readonly state: string | undefined;
  readonly save: string | undefined;
  readonly dot: string | undefined;
  readonly pacemaker: string | undefined;
  readonly 'pacemaker-batch': string | undefined;
  readonly out: string | undefined;
  readonly imported: boolean;
  readonly exact: boolean;
}

type Result = Simulation | Forecast | { readonly written: number };

interface AppliedConfig {
  readonly config: ClusterConfig;
  readonly kept: KeptText['settings'];
}

function many(description: string, helpValue: string): OptionFlag<string[] | undefined> {
  return string({ description, helpValue, multiple: true });
}

export default class Simulate extends ClusterCommand {
  static override summary = 'Show what the cluster would do, without changing anything.';
  static override description =
    'It assumes that every operation succeeds. Without flags it shows the pending actions.';
  static override examples: string[] = [
    'simulate --fail bravo',
    'simulate --fail-resource web@bravo',
    'simulate -f cluster.yaml --dot plan.dot',
    'simulate --save today.json',
    'simulate --state today.json --standby alpha --json',
    'simulate --pacemaker cib.xml',
  ];
  static override flags: FlagInput = {
    fail: many('nodes that lose power, all at the same time', 'NODE'),
    'fail-resource': many('resources that fail, everywhere or on one node', 'NAME[@NODE]'),
    standby: many('nodes on standby', 'NODE'),
    grant: many('tickets granted', 'TICKET'),
    revoke: many('tickets revoked', 'TICKET'),
    at: string({ description: 'time to simulate: 2026-11-20T14:00:00Z or +2h', helpValue: 'TIME' }),
    file: string({
      char: 'f',
      description: 'another configuration; - for standard input',
      helpValue: 'FILE',
    }),
    exact: switchFlag('with -f: as `apply --exact`, without what commands have set'),
    state: string({
      description: 'saved state or decision to use instead of the cluster; needs no agent',
      helpValue: 'FILE',
    }),
    save: string({
      description: 'save the state that was used, with secrets masked',
      helpValue: 'FILE',
    }),
    dot: string({
      description: 'write the actions as Graphviz source; - for standard output',
      helpValue: 'FILE',
    }),
    pacemaker: string({
      description: 'a Pacemaker configuration with its status (CIB, XML) to use instead',
      helpValue: 'FILE',
    }),
    'pacemaker-batch': string({
      description: 'a directory of such files',
      dependsOn: ['out'],
      helpValue: 'DIR',
    }),
    imported: boolean({
      description: 'convert it with `import pacemaker` first',
    }),
    out: string({
      description: 'output directory for a batch, one JSON file each',
      helpValue: 'DIR',
    }),
  };

  async run(): Promise<Result> {
    const flags = (await this.parse(Simulate)).flags as unknown as SimulateFlags;
    checkAlone(flags);
    if (flags['pacemaker-batch'] !== undefined && flags.out !== undefined) {
      const written = await simulatePacemakerFolder(
        flags['pacemaker-batch'],
        flags.out,
        flags.imported,
      );
      this.log(`${counted(written, 'answer', 'answers')} in ${flags.out}`);
      return { written };
    }
    if (flags.pacemaker !== undefined) {
      const result = await simulatePacemaker(flags.pacemaker, flags.imported);
      for (const line of pacemakerLines(result)) this.log(safeText(line));
      return result;
    }
    return this.#forecast(flags);
  }

  async #forecast(flags: SimulateFlags): Promise<Forecast> {
    const { state: file, save, dot } = flags;
    const saved = await this.#state(file);
    if (save === '-') throw new UserError('bad-request', '--save needs a file name');
    if (save !== undefined) writePrivate(save, await exportText(saved));
    const wanted = await this.#wanted(flags, saved);
    const question = readQuestion(flags, saved.wallMs, wanted?.config);
    const { forecast } = await import('../../forecast/forecast.ts');
    const planned = trusting(file, () => forecast(saved, question));
    const isLive = wanted !== undefined && file === undefined;
    const found = isLive ? await this.#withLacks(planned, wanted.config) : planned;
    if (dot === '-' && !this.jsonEnabled()) {
      await this.#graph(dot, found);
      return found;
    }
    this.#say(saved, flags, found);
    if (isLive && !seesAll()) this.log('Changes of private parameters are not shown to your role.');
    for (const { text } of wanted?.kept ?? []) this.log(safeText(`kept: ${text}`));
    if (dot !== undefined) await this.#graph(dot, found);
    return found;
  }

  /** The reports of the nodes are about the present configuration: they are asked about the other one. */
  async #withLacks({ lacks: _, ...found }: Forecast, config: ClusterConfig): Promise<Forecast> {
    const lacks = await lacksWith(this.client, (await this.client.config()).config, config);
    return lacks.length === 0 ? found : { ...found, lacks };
  }

  async #state(file: string | undefined): Promise<SavedState> {
    if (file === undefined) return this.client.state();
    const saved = await readSavedFile(file);
    return saved.kind === 'state' ? saved : saved.state;
  }

  /** The configuration to simulate. A saved state has no revisions, so it does not show who has changed what. */
  async #wanted(
    { file, exact, state }: SimulateFlags,
    saved: SavedState,
  ): Promise<AppliedConfig | undefined> {
    if (file === undefined) {
      if (exact) throw new UserError('bad-request', '--exact needs -f FILE');
      return undefined;
    }
    if (state === undefined) return appliedConfig(this.client, file, exact);
    const input = readInput(file);
    const { configWithPart, partInput } = await import('../apply/part-file.ts');
    const part = partInput(input);
    if (part === undefined) return { config: (await validFile(input)).config, kept: [] };
    const { savedConfig } = await import('../../forecast/preview-command.ts');
    const config = trusting(state, () => savedConfig(saved));
    const whole =
      config === undefined ? `cluster: "${saved.cluster}"\n` : await generatedText(config);
    return { config: configWithPart(whole, part), kept: [] };
  }

  #say(saved: SavedState, flags: SimulateFlags, found: Forecast): void {
    const { cluster, node, quorate } = saved;
    const question = questionText(flags);
    const source =
      flags.state === undefined
        ? `as seen by ${node}`
        : `as seen by ${node} at ${utcText(saved.wallMs)}`;
    this.log(safeText(`cluster ${cluster}, ${source}${question && `, ${question}`}:`));
    if (saved.isAlone) {
      const text = `${node} continues alone, and starts only resources that may overlap`;
      this.log(this.paint('warn', safeText(text)));
    } else if (!quorate) {
      const text = `no quorum: ${node} may have outdated information, and the cluster does nothing until a majority of the voters is back`;
      this.log(this.paint('warn', safeText(text)));
    }
    this.log();
    for (const line of forecastLines(found, this.paint)) this.log(line);
    if (flags.save !== undefined) this.log(safeText(`The state is saved in ${flags.save}.`));
  }

  async #graph(file: string, found: Forecast): Promise<void> {
    const { forecastGraph } = await import('../../forecast/graph.ts');
    const text = forecastGraph(found);
    if (file === '-') this.log(text.trimEnd());
    else {
      writePrivate(file, text);
      this.log(safeText(`The graph is in ${file}: dot -Tsvg ${file} > plan.svg`));
    }
  }
}

/** Pacemaker's files bring their own cluster, and are not asked questions. */
function checkAlone(flags: SimulateFlags): void {
  const { pacemaker, 'pacemaker-batch': batch, out, imported, ...own } = flags;
  const foreign = pacemaker ?? batch;
  if (foreign === undefined) {
    if (imported) {
      throw new UserError('bad-request', '--imported needs --pacemaker or --pacemaker-batch');
    }
    if (out !== undefined) throw new UserError('bad-request', '--out needs --pacemaker-batch');
    return;
  }
  const asked = Object.entries(own).find(
    ([name, value]) => name !== 'json' && value !== undefined && value !== false,
  );
  if (asked === undefined) return;
  const message = `--${asked[0]} cannot be combined with a Pacemaker configuration`;
  throw new UserError('bad-request', message, `holdfast simulate --pacemaker ${foreign}`);
}

/** The configuration after `apply -f FILE`, which keeps settings that people made by commands. */
async function appliedConfig(
  client: ControlClient,
  file: string,
  isExact: boolean,
): Promise<AppliedConfig> {
  const { appliedFile } = await import('../apply/applied-file.ts');
  const input = await appliedFile(readInput(file), { exact: isExact });
  const present = await client.config();
  const status = await client.status();
  const whole = await input.wholeIn({ history: client, present, status });
  const kept = await whole.kept();
  const config = kept.config ?? whole.config;
  const own = kept.settings.filter(whole.concerns);
  if (seesAll()) return { config, kept: own };
  // The state has masks for this role. Otherwise each resource with a private parameter would seem changed.
  const { maskedAs } = await import('../../api/masked-answer.ts');
  return { config: maskedAs(config), kept: own };
}

function seesAll(): boolean {
  return mayAsk('GET', '/v1/config/revisions/1');
}
