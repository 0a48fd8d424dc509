import { withoutComments } from './script-parts.ts';

const ending =
  /(?:\/[\w/]*)?\b(?:(?:killall|pkill)(?: -(?:9|15|TERM|KILL))? keepalived|systemctl stop keepalived(?:\.service)?|service keepalived stop|init\.d\/keepalived stop)\b/g;
/** Its process or unit, also as `[k]eepalived`; its PID files and state files. */
const mention =
  /(?<![\w.-])\[?k\]?eepalived(?:\.service)?(?![\w./-])|\/(?:run|tmp)\/(?:vrrp\.pid|\S{0,100}keepalived\S{0,100}(?:pid|state|status|data|stats|json)\b)/;

/** The command ends keepalived, and does nothing else. */
export function endsKeepalived(command: string): boolean {
  return command.match(ending)?.[0] === command;
}

/** `needs`: a script looks at keepalived. `ends`: it only ends keepalived, to give the address up. */
export function relationToKeepalived(script: string): 'needs' | 'ends' | undefined {
  const text = withoutComments(script).replaceAll(/\b(?:echo|printf|logger) [^\n;&|`(]*/g, '');
  const rest = text.replaceAll(ending, '');
  if (mention.test(rest)) return 'needs';
  return rest === text ? undefined : 'ends';
}
