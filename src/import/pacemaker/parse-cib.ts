import { stripVTControlCharacters } from 'node:util';
import { type ForeignFormat, foreignFormat } from '../../model/config-file/foreign-format.ts';
import { readCrm } from './crmsh/read-crm.ts';
import { readCrmScript } from './crmsh/read-crm-script.ts';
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

/** An import needs several hundred times the memory of its text. A longer original could not give a valid configuration either. */
const TEXT_CHARS_MAX = 2_000_000;
const XML_CONFIG_CHARS_MAX = 8_000_000;
/** With the status section, which is not converted. */
const XML_TAGS_MAX = 500_000;
/** Resources and constraints together. Each takes about 20 kB during an import, however short its line is. */
const DEFINITIONS_MAX = 20_000;

/** The root of a Pacemaker configuration, `<cib>`. Throws NotCib where the text is none. */
export function parseCib(written: string, metadataOf: MetadataOf = () => undefined): Element {
  const cib = rootOf(written, metadataOf);
  if (definitionsIn(childNamed(cib, 'configuration')) <= DEFINITIONS_MAX) return cib;
  throw tooLong(`it may have ${DEFINITIONS_MAX} resources and constraints`);
}

function definitionsIn(element: Element | undefined): number {
  const own = /^(?:primitive|group|clone|master|bundle|rsc_\w+)$/.test(element?.name ?? '') ? 1 : 0;
  return (element?.children ?? []).reduce((sum, child) => sum + definitionsIn(child), own);
}

function tooLong(limit: string): NotCib {
  return new NotCib(`${limit}; check that it is the right file`, true);
}

function rootOf(written: string, metadataOf: MetadataOf): Element {
  // Colours come along when a terminal is recorded.
  const text = written.includes('\u001b') ? stripVTControlCharacters(written) : written;
  const format = foreignFormat(text);
  refuseTooLong(text, format);
  if (format === 'crmsh') return readCrm(text);
  if (format === 'crm-script') return readCrmScript(text);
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

/** Scripts have a limit of their own. */
function refuseTooLong(text: string, format: ForeignFormat | undefined): void {
  if ((format === 'crmsh' || format === 'pcs') && text.length > TEXT_CHARS_MAX)
    throw tooLong(`a text of ${format} may have ${TEXT_CHARS_MAX} characters`);
  if (format !== 'cib' && format !== undefined) return;
  const statusChars = Math.max(0, text.lastIndexOf('</status>') - text.search(/<status[\s>]|$/));
  if (text.length - statusChars > XML_CONFIG_CHARS_MAX)
    throw tooLong(`a CIB may have ${XML_CONFIG_CHARS_MAX} characters outside its status section`);
  let tags = 0;
  for (let at = text.indexOf('<'); at >= 0; at = text.indexOf('<', at + 1)) tags += 1;
  if (tags > XML_TAGS_MAX) throw tooLong(`a CIB may have ${XML_TAGS_MAX} tags`);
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
