import { dirname, relative, resolve } from 'node:path';
import { DEPTH_MAX, FILE_CHARS_MIN, grownText } from '../../../../import/limits.ts';
import { mergeServices } from './merge-services.ts';
import { ComposeMistake } from './mistake.ts';
import type { Project } from './project.ts';
import type { Value } from './value.ts';

/** The services of one file by their names, and the directory from which its paths count. */
interface Source {
  readonly services: ReadonlyMap<string, Value>;
  readonly directory: string;
}

/** An inherited value counts as this many characters, so that long chains of large services are limited. */
const VALUE_CHARS = 16;

/** Gives services what they inherit by `extends`, from their own file or another one. */
export class ExtendedServices {
  readonly #project: Project;
  readonly #main: Source;
  readonly #files = new Map<string, Source>();
  readonly #done = new Map<Value, Value>();

  constructor(project: Project) {
    this.#project = project;
    this.#main = { services: servicesIn(project.root), directory: project.directory };
  }

  all(): readonly Value[] {
    return [...this.#main.services.values()].map((service) => this.#whole(service, this.#main, []));
  }

  /** `way`: the services that extend this one. */
  #whole(service: Value, source: Source, way: readonly Value[]): Value {
    const known = this.#done.get(service);
    if (known !== undefined) return known;
    const next = [...way, service];
    if (way.includes(service)) {
      throw service.mistake(`extends itself: ${next.map(({ key }) => key).join(', ')}`);
    }
    if (way.length > DEPTH_MAX) {
      throw service.mistake(`is extended through more than ${DEPTH_MAX} services`);
    }
    const own = source === this.#main ? service : withAbsolutePaths(service, source.directory);
    const written = service.peek('extends');
    const base = written && this.#base(written, source, next);
    const merged = base === undefined ? own : mergeServices(base, own);
    const entries = merged.entries().filter(({ key }) => key !== 'extends');
    const whole = merged.with(new Map(entries.map((value) => [value.key, value])));
    this.#done.set(service, whole);
    return whole;
  }

  #base(written: Value, own: Source, way: readonly Value[]): Value {
    const name = (written.kind === 'map' ? written.peek('service') : written)?.text();
    if (name === undefined) throw written.mistake('needs a service');
    const file = written.peek('file');
    const source = file === undefined ? own : this.#read(file, own);
    const service = source.services.get(name);
    if (service === undefined) {
      const where = file === undefined ? 'this file' : file.text();
      throw written.mistake(`names ${name}, which is not a service of ${where}`);
    }
    const base = this.#whole(service, source, way);
    if (!this.#project.budget.take(base.count() * VALUE_CHARS)) {
      throw new ComposeMistake(written, grownText);
    }
    return base;
  }

  #read(file: Value, { directory }: Source): Source {
    const path = resolve(directory, file.text());
    const known = this.#files.get(path);
    if (known !== undefined) return known;
    const text = this.#project.readFile(path);
    if (text === undefined) throw file.mistake(`names ${file.text()}, which does not exist`);
    if (!this.#project.budget.take(FILE_CHARS_MIN + text.length)) {
      throw new ComposeMistake(file, grownText);
    }
    const root = this.#project.parse(text, relative(this.#project.directory, path));
    const source = { services: servicesIn(root), directory: dirname(path) };
    this.#files.set(path, source);
    return source;
  }
}

function servicesIn(root: Value): ReadonlyMap<string, Value> {
  return new Map((root.peek('services')?.entries() ?? []).map((it) => [it.key, it]));
}

/** The paths of a service in another file count from the directory of that file. */
function withAbsolutePaths(service: Value, directory: string): Value {
  const absolute = (path: Value): Value =>
    path.text().startsWith('~') ? path : path.with(resolve(directory, path.text()));
  const envFile = (item: Value): Value =>
    item.kind === 'map' ? changed(item, 'path', absolute) : absolute(item);
  const volume = (item: Value): Value => {
    if (item.kind !== 'map') {
      return item.with(item.text().replace(/^\.[^:]*(?=:)/, (path) => resolve(directory, path)));
    }
    return item.peek('type')?.text() === 'bind' ? changed(item, 'source', absolute) : item;
  };
  const withFiles = changed(service, 'env_file', (list) => list.with(list.items().map(envFile)));
  return changed(withFiles, 'volumes', (list) => list.with(list.items().map(volume)));
}

function changed(map: Value, key: string, change: (value: Value) => Value): Value {
  const value = map.peek(key);
  if (value === undefined) return map;
  return map.with(new Map(map.entries().map((it) => [it.key, it === value ? change(it) : it])));
}
