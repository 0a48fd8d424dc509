/** Who writes configurations of Pacemaker: cibadmin, `crm configure show`, `pcs config`, and people in scripts. */
export type ForeignFormat = 'cib' | 'crmsh' | 'crm-script' | 'pcs' | 'pcs-script';

/** A command of crmsh, also copied with its prompt, with something after it. A continued line begins none. */
const crmLine =
  /^(?<!\\[ \t]*\r?\n)[ \t]*(?:crm\([^)]*\)(?:configure)?# *)?(?:node|primitive|group|clone|ms|bundle|rsc_template|location|colocation|order|rsc_ticket|property|rsc_defaults|op_defaults|fencing_topology|tag|alert) +[^\s:]+(?:[ \\:=]|$)/m;
const pcsLine =
  /^(?:Cluster Name|Corosync Nodes|Pacemaker Nodes|Location Constraints): *$|\(class=\w+ (?:provider=\S+ )?type=\S+\)$/m;

/** What may precede a program that a line calls: also a prompt, but no comment, text or key of YAML. */
const beforeCall = /^(?:[ \t]*(?:\[[^\]\n]*\]|[\w.-]+@[^\s#$]*) ?[#$] |[^#:'"\n]{0,200}?)/;
const callOf = (call: RegExp): RegExp => new RegExp(beforeCall.source + call.source, 'm');

/** A call may name its program through a variable. */
const pcsCall = callOf(
  /(?:\bpcs|\$\{?(?:pcs|PCS)\w*\}?)\s+(?:(?:-f\s+\S+|--\S+|\\)\s+){0,5}(?:resource|constraint|property|cluster)\s/,
);
const crmCall = callOf(
  /(?:\bcrm|\$\{?(?:crm|CRM)\w*\}?)\s+(?:(?:-[cD]\s+\S+|-\S+|\\)\s+){0,5}configure[ \t]+(?:\\\s+)?(?!show\b)[a-z]/,
);

const crmDocument = callOf(/(?:\bcrm|\$\{?(?:crm|CRM)\w*\}?)[ \t][-\w \t]{0,60}<<(?!<)/);

/** The format of another program that a text has; undefined: it may be a configuration of holdfast. */
export function foreignFormat(text: string): ForeignFormat | undefined {
  if (/^\ufeff?\s*<(?:[?!]|cib\b|configuration\b)/.test(text)) return 'cib';
  if (/^[ \t]*cluster:/m.test(text)) return undefined;
  if (pcsLine.test(text)) return 'pcs';
  const mayBeScript = !/^[ \t]*(?:part|resources|tasks):/m.test(text);
  if (mayBeScript && pcsCall.test(text)) return 'pcs-script';
  if (mayBeScript && crmDocument.test(text)) return 'crm-script';
  if (crmLine.test(text)) return 'crmsh';
  return mayBeScript && crmCall.test(text) ? 'crm-script' : undefined;
}
