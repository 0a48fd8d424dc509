import { stripVTControlCharacters } from 'node:util';
import { foreignFormat } from '../../model/config-file/foreign-format.ts';
import { readCrm } from './crmsh/read-crm.ts';
import { childNamed, type Element } from './element.ts';
import { NotCib } from './not-cib.ts';
import { parseXml, XmlError } from './parse-xml.ts';
import { readPcs } from './pcs/read-pcs.ts';
import type { MetadataOf } from './pcs-script/cib-draft.ts';
import { readScript } from './pcs-script/read-script.ts';

/** The parts of a configuration that `cibadmin --scope` prints. */
const sections: ReadonlySet<string> = new Set([
  'crm_config',
  'nodes',
  'resources',
  'constraints',
  'fencing-topology',
  'tags',
  'alerts',
  'rsc_defaults',
  'op_defaults',
]);

/** The root of a Pacemaker configuration, `<cib>`. Throws NotCib where the text is none. */
export function parseCib(written: string, metadataOf: MetadataOf = () => undefined): Element {
  // Colours come along when a terminal is recorded.
  const text = written.includes('\u001b') ? stripVTControlCharacters(written) : written;
  const format = foreignFormat(text);
  if (format === 'crmsh') return readCrm(text);
  if (format === 'pcs') return readPcs(text);
  if (format === 'pcs-script') return readScript(text, metadataOf);
  const root = parseDocument(text);
  if (root.name === 'cib') {
    if (childNamed(root, 'configuration') !== undefined) return root;
    throw new NotCib('there is no <configuration> in it');
  }
  if (root.name === 'configuration') return within('cib', root);
  if (sections.has(root.name)) return within('cib', within('configuration', root));
  throw new NotCib(`it begins with <${root.name}>, not <cib>`);
}

function within(name: string, child: Element): Element {
  return { name, attributes: {}, children: [child], line: child.line };
}

function parseDocument(text: string): Element {
  try {
    return parseXml(withoutPrompt(text));
  } catch (cause) {
    if (!(cause instanceof XmlError)) throw cause;
    if (text.trim() === '') throw new NotCib(cause.message, true, cause);
    const isMeant = /<(?:cib|configuration|resources)\b/.test(text);
    throw new NotCib(isMeant ? cause.message : 'it is not XML', isMeant, cause);
  }
}

/** Removes the output of a terminal or ssh around the document; lines keep their numbers. */
function withoutPrompt(text: string): string {
  const end = text.lastIndexOf('>') + 1;
  const isWhole = /<\/(?:cib|configuration)>$/.test(text.slice(Math.max(0, end - 20), end));
  const whole = isWhole ? text.slice(0, end) : text;
  const start = whole.search(/<(?:\?xml|!--|[a-z_-]+[\s>])/);
  if (start <= 0) return whole;
  return whole.slice(0, start).replaceAll(/[^\n]+/g, '') + whole.slice(start);
}
