import { posix } from 'node:path';
import type { Value } from './value.ts';

/** How the two values of a key become one. */
type Merge = (base: Value, own: Value) => Value;

/**
 * A service with what it inherits by `extends`, by the rules of compose-go (`override/merge.go`, `uncity.go`): maps are
 * merged, lists are joined without duplicates, and for anything else the service's own value holds.
 */
export function mergeServices(base: Value, own: Value): Value {
  return mergeMaps(base, own, (key) => (Object.hasOwn(specials, key) ? specials[key] : undefined));
}

const replace: Merge = (_, own) => own;

const specials: Readonly<Record<string, Merge>> = {
  annotations: mergePairs,
  build: replace,
  command: replace,
  configs: joinBy((item) => mountTarget(item, '')),
  depends_on: (base, own) => mergeMaps(dependencyMap(base), dependencyMap(own)),
  devices: joinBy(secondPart),
  dns: joinBy(textOf),
  dns_opt: joinBy(textOf),
  dns_search: joinBy(textOf),
  entrypoint: replace,
  env_file: joinBy((item) => item.peek('path')?.text() ?? textOf(item)),
  environment: mergePairs,
  extra_hosts: (base, own) => joinBy(textOf)(hostList(base), hostList(own)),
  healthcheck: (base, own) => mergeMaps(base, own, (key) => (key === 'test' ? replace : undefined)),
  labels: mergePairs,
  networks: (base, own) => mergeMaps(nameMap(base), nameMap(own)),
  secrets: joinBy((item) => mountTarget(item, '/run/secrets')),
  sysctls: mergePairs,
  tmpfs: joinBy((item) => item.text().replace(/=.*/s, '')),
  ulimits: (base, own) => mergeMaps(base, own, () => replace),
  volumes: joinBy(secondPart),
};

function mergeMaps(
  base: Value,
  own: Value,
  specialOf: (key: string) => Merge | undefined = () => undefined,
): Value {
  const merged = new Map(base.entries().map((value) => [value.key, value]));
  for (const key of own.replacedKeys) merged.delete(key);
  for (const value of own.entries()) {
    const before = merged.get(value.key);
    const merge = specialOf(value.key) ?? mergeUsual;
    if (before === undefined || before.kind === 'nothing') merged.set(value.key, value);
    // An empty `command:` ends the inherited one.
    else if (value.kind !== 'nothing' || merge === replace)
      merged.set(value.key, merge(before, value));
  }
  return own.with(merged);
}

function mergeUsual(base: Value, own: Value): Value {
  if (base.kind === 'map') return mergeMaps(base, own);
  return base.kind === 'list' ? joinBy(textOf)(base, own) : own;
}

/** A later item takes the place of an earlier one with the same identity. Undefined: it equals no other. */
function joinBy(identityOf: (item: Value) => string | undefined): Merge {
  return (base, own) => {
    const all = [...base.items(), ...own.items()];
    return own.with([...new Map(all.map((it) => [identityOf(it) ?? it, it])).values()]);
  };
}

function textOf(item: Value): string | undefined {
  return item.kind === 'text' ? item.text() : undefined;
}

/** The path in the container of a volume or a device. */
function secondPart(item: Value): string | undefined {
  const [first, second = first] = textOf(item)?.split(':') ?? [item.peek('target')?.text()];
  return second && posix.join(second, '.');
}

function mountTarget(item: Value, directory: string): string {
  const source = textOf(item) ?? item.peek('source')?.text();
  return item.peek('target')?.text() ?? `${directory}/${source}`;
}

/** Each side is a map or a list of `NAME=VALUE`. */
function mergePairs(base: Value, own: Value): Value {
  const inherited = base.pairs().filter(([name]) => !own.replacedKeys.includes(name));
  const pairs = [...inherited, ...own.pairs()];
  return own.with(new Map(pairs.map(([name, text]) => [name, own.with(text, name)])));
}

function nameMap(value: Value): Value {
  if (value.kind === 'map') return value;
  return value.with(new Map(value.texts().map((name) => [name, value.with(undefined, name)])));
}

/** A name in a list has the default condition, which replaces an inherited one. */
function dependencyMap(value: Value): Value {
  if (value.kind === 'map') return value;
  const usual = Object.entries({ condition: 'service_started', required: 'true' });
  const entry = (name: string): Value =>
    value.with(new Map(usual.map(([key, text]) => [key, value.with(text, key)])), name);
  return value.with(new Map(value.texts().map((name) => [name, entry(name)])));
}

function hostList(value: Value): Value {
  if (value.kind !== 'map') return value;
  const hosts = value.entries().flatMap((it) => it.texts().map((ip) => it.with(`${it.key}=${ip}`)));
  return value.with(hosts);
}
