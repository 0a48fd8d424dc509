const removingVerb = / (?:delete|unset|clear|ungroup|unclone|disable|ban|standby)$/;
const lowerRoles = ['Stopped', 'Unpromoted', 'Slave'].join('|');
const stoppingSetting = new RegExp(
  `^(?:target-role=(?:${lowerRoles})|(?:standby|stop-all-resources)=(?:on|true|yes|y|1))$`,
  'i',
);
const banningWord = /^avoids$|(?:^|=)-INFINITY$/;

/** Whether a command of pcs deletes, stops or bans something. `words` are those after its name. */
export function takesAway(name: string, words: readonly string[]): boolean {
  if (removingVerb.test(name)) return true;
  if (name.endsWith(' create')) return false;
  const pattern = name.startsWith('constraint ') ? banningWord : stoppingSetting;
  return words.some((word) => pattern.test(word));
}
