/** Whether a text speaks of one of these: `ip` is not in `description`, nor in `ip-backup`. */
export function namesOneOf(text: string, names: readonly string[]): boolean {
  return names.some((name) => {
    for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
      const before = text[at - 1] ?? ' ';
      const after = text.slice(at + name.length, at + name.length + 2);
      // A full stop ends a sentence, or goes on with a name.
      if (!/[\w.-]/.test(before) && !/^(?:[\w-]|\.\w)/.test(after)) return true;
    }
    return false;
  });
}
