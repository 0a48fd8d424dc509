import type { Topic } from '../../api/declared/declaration.ts';
import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround, Remnant } from '../../daemon/port.ts';
import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { Operation } from '../../model/operation.ts';
import { fileResources } from '../../model/readiness/file-readiness.ts';
import type { Lack } from '../../model/readiness/lacks.ts';
import { removeBase, resourcesWithBase } from './host/bases.ts';
import { filesDirectory, hasJournal } from './host/journal-place.ts';
import type { FileKeeper } from './port/keeper.ts';
import type { FileQuestion } from './requests.ts';

export const featurePort: FeaturePort = { open: (around) => new FilePort(around) };

/** Loads the `FileKeeper` when a resource has `files`, or a push was interrupted. */
class FilePort implements Port {
  readonly #around: PortAround;
  #loading: Promise<FileKeeper> | undefined;
  #keeper: FileKeeper | undefined;
  #wasInterrupted: boolean;

  constructor(around: PortAround) {
    this.#around = around;
    this.#wasInterrupted = hasJournal(filesDirectory(around.directories.state));
    if (this.#wasInterrupted) void this.#load();
  }

  get trouble(): readonly string[] {
    return this.#keeper?.trouble ?? [];
  }

  look(): void {
    if (this.#keeper !== undefined) this.#keeper.look();
    else if (fileResources(this.#around.state().config).size > 0) void this.#load();
  }

  changed(topic: Topic): void {
    if (topic !== 'catalog') this.#keeper?.lookSoon();
  }

  prepare(operation: Operation): Promise<string | undefined> | undefined {
    if (this.#keeper !== undefined) return this.#keeper.prepare(operation);
    const hasFiles = fileResources(this.#around.state().config).has(
      primitiveOf(operation.instance),
    );
    const mayWait = hasFiles || (this.#wasInterrupted && !kindOf(operation.agent).isInstant);
    return mayWait ? this.#load().then((keeper) => keeper.prepare(operation)) : undefined;
  }

  async test(resource: ResourceId): Promise<Lack | undefined> {
    const { test } = fileResources(this.#around.state().config).get(resource)?.files ?? {};
    return test === undefined ? undefined : await (await this.#load()).test(resource);
  }

  finished(operation: Operation): void {
    this.#keeper?.finished(operation);
  }

  answer(request: NodeQuestion): Promise<ApiResponse> | undefined {
    if (request.kind !== 'ask-host' || !request.question.kind.startsWith('files-'))
      return undefined;
    return this.#load().then((keeper) => keeper.answer(request.question as FileQuestion));
  }

  async remnants(): Promise<readonly Remnant[]> {
    const { directories, state } = this.#around;
    const directory = filesDirectory(directories.state);
    return resourcesWithBase(directory)
      .filter((id) => !fileResources(state().config).has(id))
      .map((id) => ({ name: `files of ${id}`, remove: async () => removeBase(directory, id) }));
  }

  #load(): Promise<FileKeeper> {
    this.#loading ??= import('./port/keeper.ts').then(({ FileKeeper }) => {
      this.#keeper = new FileKeeper(this.#around, this.#wasInterrupted);
      return this.#keeper;
    });
    return this.#loading;
  }
}
