/** Who writes configurations of Pacemaker: cibadmin, `crm configure show`, `pcs config`, and people in scripts. */
export type ForeignFormat = 'cib' | 'crmsh' | 'pcs' | 'pcs-script';

/** A command of crmsh, also copied with its prompt, with something after it. */
const crmLine =
  /^[ \t]*(?:crm\([^)]*\)(?:configure)?# *|crm configure )?(?:node|primitive|group|clone|ms|bundle|rsc_template|location|colocation|order|rsc_ticket|property|rsc_defaults|op_defaults|fencing_topology|tag|alert) +[^\s:]+(?:[ \\:=]|$)/m;
const pcsLine =
  /^(?:Cluster Name|Corosync Nodes|Pacemaker Nodes|Location Constraints): *$|\(class=\w+ (?:provider=\S+ )?type=\S+\)$/m;

/** A call of pcs, also after a prompt or through a variable; not in a comment, a text or a value of YAML. */
const pcsCall =
  /^(?:[ \t]*(?:\[[^\]\n]*\]|[\w.-]+@[^\s#$]*) ?[#$] |[^#:'"\n]{0,200}?)(?:\bpcs|\$\{?(?:pcs|PCS)\w*\}?)\s+(?:(?:-f\s+\S+|--\S+|\\)\s+){0,5}(?:resource|constraint|property|cluster)\s/m;

/** The format of another program that a text has; undefined: it may be a configuration of holdfast. */
export function foreignFormat(text: string): ForeignFormat | undefined {
  if (/^\ufeff?\s*<(?:[?!]|cib\b|configuration\b)/.test(text)) return 'cib';
  if (/^[ \t]*cluster:/m.test(text)) return undefined;
  if (pcsLine.test(text)) return 'pcs';
  if (!/^[ \t]*(?:part|resources|tasks):/m.test(text) && pcsCall.test(text)) return 'pcs-script';
  return crmLine.test(text) ? 'crmsh' : undefined;
}
