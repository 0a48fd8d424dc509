import { resolve } from 'node:path';
import { FILE_CHARS_MIN, grownText } from '../../../../import/limits.ts';
import type { Names } from '../../../../import/names.ts';
import type { Place } from '../../../../import/notes.ts';
import { isTextKey } from '../../../../model/config-file/texts.ts';
import { variablePrefix } from '../../model/container.ts';
import { ComposeMistake } from './mistake.ts';
import { isPassword } from './passwords.ts';
import type { Project } from './project.ts';
import type { Value } from './value.ts';
import { readVariables } from './variables.ts';

export type Variables = ReadonlyMap<string, string>;

/** Reads `env_file` and `environment`. */
export function readEnvironment(service: Value, project: Project, place: Place): Variables {
  const variables = new Map(
    service
      .take('env_file')
      ?.items()
      .flatMap((item) => [...variablesIn(item, project, place)]),
  );
  const environment = service.take('environment');
  for (const [name, given] of environment?.pairs() ?? []) {
    const value = given ?? project.valueOf(name);
    if (!project.budget.take(value?.length ?? 0)) throw new ComposeMistake(service, grownText);
    if (value !== undefined) variables.set(name, value);
    else place.from(environment).leftOut(`the variable ${name}: it has no value`);
  }
  return variables;
}

/** The variables as parameters. Those with a password become secrets of the cluster. */
export function variableParameters(
  variables: Variables,
  project: Project,
  names: Names,
  place: Place,
): Readonly<Record<string, string>> {
  const parameters = [...variables].flatMap(([name, value]) => {
    const key = `${variablePrefix}${name}`;
    if (name === '' || !isTextKey(key)) {
      place.leftOut(
        `the variable '${name}': its name has other characters than letters, digits and _.:-`,
      );
      return [];
    }
    const isNamed = isPassword(name, value);
    if (!isNamed && !project.passwords.isIn(value)) return [[key, value]];
    // The name of a user may equal a password, and must not change with it.
    const identity = JSON.stringify(isNamed ? [value] : [value, name]);
    const { secret, variable } = project.variableSecrets.get(identity) ?? {
      secret: names.another(`${project.name}-${name.toLowerCase()}`),
      variable: name,
    };
    project.variableSecrets.set(identity, { secret, variable });
    project.secrets.set(secret, { value });
    if (variable !== name) {
      place.adapted(`${name} has the same value as ${variable}, and uses its secret`);
    } else if (!project.storesSecrets) {
      const why = isNamed ? '' : ', which has a password in it,';
      place.adapted(`store the value of ${name}${why} first: holdfast secret set ${secret}`);
    }
    return [[key, `secret://${secret}`]];
  });
  return Object.fromEntries(parameters);
}

function variablesIn(item: Value, project: Project, place: Place): Variables {
  const long = item.kind === 'map' ? item : undefined;
  const file = long === undefined ? item.text() : (long.take('path')?.text() ?? '');
  const isRequired = long?.take('required')?.flag() ?? true;
  const isRaw = long?.take('format')?.text() === 'raw';
  long?.noteRest(place);
  const text = project.readFile(resolve(project.directory, file));
  if (text === undefined && isRequired) throw item.mistake(`names ${file}, which does not exist`);
  if (text === undefined)
    place.from(item).leftOut(`the optional env_file ${file}: it does not exist`);
  if (!project.budget.take(FILE_CHARS_MIN + (text?.length ?? 0))) {
    throw new ComposeMistake(item, grownText);
  }
  if (isRaw) {
    return new Map(
      [...(text ?? '').matchAll(/^([^#=\s]+)=(.*)$/gm)].map(([, name = '', value = '']) => [
        name,
        value,
      ]),
    );
  }
  const onUnset = (name: string): void =>
    place.from(item).decide(`${file} uses the variable ${name}, which has no value`);
  return readVariables(file, text ?? '', {
    valueOf: project.valueOf,
    onUnset,
    budget: project.budget,
  });
}
