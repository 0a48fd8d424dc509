import { isTextKey } from '../../model/config-file/texts.ts';
import { isName } from '../../model/ids.ts';
import type { Place } from '../notes.ts';
import type { Texts } from './pairs.ts';

/** Parameters that may stand in the configuration, and the files or secrets for those that may not. */
export interface Secrets {
  readonly parameters: Texts;
  readonly secrets: Texts;
}

/**
 * Takes secret values out of the configuration, and names the file that has to hold each of them. `file`: how
 * these files are called, up to the name of the parameter. With `stored` it names secrets instead, and adds them there.
 */
export function secretsFrom(
  texts: Texts,
  isSecret: (name: string) => boolean,
  file: string,
  place: (name: string) => Place,
  stored: Map<string, string> | undefined,
): Secrets {
  const entries = Object.entries(texts).filter(([name, value]) => {
    const isUsable = isTextKey(name) && !/[\r\n]/.test(value);
    if (!isUsable) {
      const why = isTextKey(name) ? 'it has several lines' : 'that is not a valid name here';
      place(name).leftOut(`parameter '${name}': ${why}`);
    }
    return isUsable;
  });
  const secrets = entries
    .filter(([name]) => isSecret(name))
    .map(([name, value]) => {
      const path = `${file}-${name}`;
      const secret = path.slice(path.lastIndexOf('/') + 1);
      // The value `lrm://` stands for one that cibsecret(8) keeps outside the CIB.
      if (stored === undefined || !isName(secret) || ['', 'lrm://'].includes(value)) {
        place(name).adapted(`write the value of ${name} into ${path} on each node`);
        return [name, path] as const;
      }
      stored.set(secret, value);
      return [name, secret] as const;
    });
  return {
    parameters: Object.fromEntries(entries.filter(([name]) => !isSecret(name))),
    secrets: Object.fromEntries(secrets),
  };
}
