/** pcs, and the other programs that change the configuration. */
const tool = /(?<![\w.])(?:pcs|crm|cibadmin|crm_(?:attribute|resource|shadow|standby))(?![\w./-])/;
/** They run the rest of their words as a command. */
const wrapper = /^(?:sudo|env|exec|command|timeout)$/;
const wrapperOption = /^(?:-[EHinu]|--|root|hacluster|\w+=.*|\d+[smh]?)$/s;
/** For these, `pcs` is the name of a package or of a file. */
const installer = /^(?:dnf|yum|apt|apt-get|zypper|rpm|dpkg|which|type|hash|-v)$/;

/** A command without `sudo`, `timeout 60` and the like. */
export function unwrapped(words: readonly string[]): readonly string[] {
  if (!wrapper.test(words[0] ?? '')) return words;
  const at = words.findIndex((word) => !wrapper.test(word) && !wrapperOption.test(word));
  return at < 0 ? [] : words.slice(at);
}

export function isProgram(word: string, name: string): boolean {
  return word.replace(/^\S*\//, '') === name;
}

export function onlyNamesPrograms(program: string): boolean {
  return installer.test(program);
}

/** A shell, or a script of one. */
export function runsScript(program: string): boolean {
  return /(?:^|\/)(?:ba|da|k|z)?sh$|\.(?:ba)?sh$/.test(program);
}

/**
 * Whether a text names pcs: itself, or through variables and functions.
 * @param textOf the value of `$NAME`, or the body of the function `NAME`
 */
export function mentionsPcs(text: string, textOf: (name: string) => string | undefined): boolean {
  // A set also visits what is added meanwhile.
  const texts = new Set([text]);
  for (const next of texts) {
    if (tool.test(next)) return true;
    for (const [, variable, word = ''] of next.matchAll(/\$\{?!?(\w+)|(\w[\w.:-]*)/g)) {
      texts.add(textOf(variable === undefined ? word : `$${variable}`) ?? '');
    }
  }
  return false;
}
