import { isTrue } from '../../core/scheduler/policy/texts.ts';
import { Notes, type Place } from '../../import/notes.ts';
import { childNamed, childrenNamed, type Element } from '../../import/pacemaker/element.ts';
import type { FeatureImport } from '../../import/pacemaker/feature-import.ts';
import { type PairSets, readPairsNow, type Texts } from '../../import/pacemaker/pairs.ts';
import { secretsFrom } from '../../import/pacemaker/secrets-from.ts';
import type { Source } from '../../import/pacemaker/source.ts';
import { table } from '../../import/pacemaker/table.ts';
import { allowedMs, readDuration } from '../../import/pacemaker/times.ts';
import { alertSettings } from './config/settings.ts';
import { isSecretParameter } from './config.ts';
import { type AlertConfig, type AlertKind, alertDefaults } from './model.ts';

/** The selections of Pacemaker's alerts, each with the kind here; for `select_attributes` there is none. */
const selections: ReadonlyMap<string, AlertKind> = table({
  select_nodes: 'node',
  select_fencing: 'fencing',
  select_resources: 'resource',
});

/** Pacemaker's alerts as scripts: they are called in the same environment. */
export const featureImport: FeatureImport = {
  section: 'alerts',
  read(section, source) {
    const alerts = childrenNamed(section, 'alert').flatMap((element) => alertFrom(element, source));
    return alerts.length === 0 ? {} : { alerts };
  },
};

/** One alert, and one more for each recipient that has settings of its own. */
function alertFrom(element: Element, source: Source): readonly AlertConfig[] {
  const { names, notes } = source;
  const { id: written = '', path: file = '' } = element.attributes;
  const id = names.define(written, element, (it) => notes.at(element, 'alerts', it));
  const place = notes.at(element, 'alerts', id);
  const whole = settingsOf(element, source, place);
  if (isOff(whole)) {
    notes.at(element).leftOut(`alert ${written}: it was disabled`);
    return [];
  }
  if (!/^\/[^\r\n]{1,300}$/.test(file)) {
    notes
      .at(element)
      .leftOut(`alert ${written}: ${file || 'nothing'} is not the path of a program`);
    return [];
  }
  const on = kindsOf(element, place);
  if (on.length === 0) {
    const text = `alert ${written}: it was for changes of attributes only, which are not events here`;
    notes.at(element).leftOut(text);
    return [];
  }
  const all = childrenNamed(element, 'recipient');
  const enabled = all.filter((recipient) => {
    // The settings of those that stay are read again, with their notes.
    if (!isOff(settingsOf(recipient, source, new Notes().at(recipient)))) return true;
    place.from(recipient).leftOut(`recipient '${recipient.attributes.value}' was disabled`);
    return false;
  });
  const recipients = enabled.filter((recipient) => {
    const { value = '' } = recipient.attributes;
    const isLine = value !== '' && !/[\r\n]/.test(value);
    if (!isLine) place.from(recipient).leftOut(`recipient '${value}' is not one line of text`);
    return isLine;
  });
  const special = recipients.filter(({ children }) => children.length > 0);
  const plain = recipients.filter((recipient) => !special.includes(recipient));
  const make = (name: string, to: readonly Element[], settings: Settings, at: Place) =>
    alertOf(
      { id: name, file, on, to: to.flatMap(({ attributes }) => attributes.value ?? []) },
      settings,
      at,
      source,
    );
  const own = special.map((recipient) => {
    const name = names.another(written);
    const at = notes.at(recipient, 'alerts', name);
    at.adapted(`was a recipient of ${id} with settings of its own`);
    return make(name, [recipient], merged(whole, settingsOf(recipient, source, at)), at);
  });
  // An alert without recipients runs its program once; one whose recipients are all disabled does not.
  const isNeeded = plain.length > 0 || (special.length === 0 && enabled.length === all.length);
  return isNeeded ? [make(id, plain, whole, place), ...own] : own;
}

interface Settings {
  readonly meta: PairSets;
  readonly parameters: PairSets;
}

/** Pacemaker takes every value but a true one for false here. */
function isOff({ meta }: Settings): boolean {
  const { enabled } = meta.always;
  return enabled !== undefined && !isTrue(enabled);
}

function settingsOf(element: Element, source: Source, place: Place): Settings {
  return {
    meta: readPairsNow(element, 'meta_attributes', source, place),
    parameters: readPairsNow(element, 'instance_attributes', source, place),
  };
}

function merged(outer: Settings, inner: Settings): Settings {
  const both = (a: PairSets, b: PairSets): PairSets => ({
    always: { ...a.always, ...b.always },
    sometimes: [],
    lines: new Map([...a.lines, ...b.lines]),
  });
  return {
    meta: both(outer.meta, inner.meta),
    parameters: both(outer.parameters, inner.parameters),
  };
}

function alertOf(
  { id, file, on, to }: Pick<AlertConfig, 'id' | 'on'> & { file: string; to: readonly string[] },
  { meta, parameters }: Settings,
  place: Place,
  { secrets }: Source,
): AlertConfig {
  const { timeout, enabled: _, 'timestamp-format': timeFormat, ...more } = meta.always;
  for (const [name, value] of Object.entries(more)) {
    place.line(meta.lines.get(name)).leftOut(`${name}=${value} has no counterpart`);
  }
  const texts: Texts = parameters.always;
  const timeoutMs = readDuration(timeout) || alertDefaults.timeoutMs;
  return {
    id,
    channel: { kind: 'script', file, to, timeFormat: timeFormat ?? alertDefaults.timeFormat },
    on,
    ...secretsFrom(
      texts,
      isSecretParameter,
      `/etc/holdfast/alerts/${id}`,
      (name) => place.line(parameters.lines.get(name)),
      secrets,
    ),
    timeoutMs: allowedMs(alertSettings.timeoutMs, timeoutMs),
    giveUpMs: alertDefaults.giveUpMs,
  };
}

/** Empty where an alert selects nothing that there is here. */
function kindsOf(element: Element, place: Place): readonly AlertKind[] {
  const select = childNamed(element, 'select');
  if (select === undefined || select.children.length === 0) return alertDefaults.on;
  const attributes = childNamed(select, 'select_attributes');
  const kinds = select.children.flatMap(({ name }) => selections.get(name) ?? []);
  if (attributes !== undefined && kinds.length > 0) {
    place.from(attributes).leftOut('changes of attributes are not events here');
  }
  return kinds;
}
