import { banId } from '../rules/rule-names.ts';
import { parseUtc } from '../text/utc-time.ts';
import { resourceSections } from './edits/edit-config.ts';
import { type NamedKey, namedKeys, resourceLikeKeys } from './feature-config.ts';
import { isRecord } from './fields.ts';
import { type Ban, type FilePart, type KeptSetting, mapAt } from './kept-settings.ts';

/** Maintenance, standby, stops and bans in a file. Bans that are over by `wallMs` are left out. */
export function temporarySettings(file: FilePart, wallMs: number): readonly KeptSetting[] {
  return [
    ...ofOptions(mapAt(file, 'options')),
    ...Object.entries(mapAt(file, 'nodes')).flatMap(([node, body]) => ofNode(node, body)),
    ...namedKeys.flatMap((key) => ofFeature(key, mapAt(file, key.key))),
    ...[...resourceSections, ...resourceLikeKeys].flatMap((section) =>
      Object.entries(mapAt(file, section)).flatMap(([name, body]) =>
        ofResource(section, name, body),
      ),
    ),
    ...bansOf(file.rules, wallMs),
  ];
}

function ofOptions(options: FilePart): readonly KeptSetting[] {
  const place = ['options'];
  const { 'maintenance-reason': reason } = options;
  const why = typeof reason === 'string' ? ` (${reason})` : '';
  const maintenance = ['maintenance', 'maintenance-reason', 'maintenance-until'];
  return [
    ...(options.maintenance === true
      ? [
          setting(
            `the cluster is in maintenance${why}`,
            'maintenance off',
            place,
            options,
            maintenance,
          ),
        ]
      : []),
    ...(options['stop-all'] === true
      ? [setting('all resources are stopped', 'set stop-all=', place, options, ['stop-all'])]
      : []),
  ];
}

function ofNode(node: string, body: unknown): readonly KeptSetting[] {
  if (!isRecord(body)) return [];
  const texts = { standby: 'on standby', maintenance: 'in maintenance' } as const;
  const keys = { standby: ['standby', 'soft-standby'], maintenance: ['maintenance'] } as const;
  return (['standby', 'maintenance'] as const)
    .filter((key) => body[key] === true)
    .map((key) =>
      setting(`${node} is ${texts[key]}`, `node online ${node}`, ['nodes', node], body, keys[key]),
    );
}

function ofResource(section: string, name: string, body: unknown): readonly KeptSetting[] {
  if (!isRecord(body)) return [];
  const all = [
    ['stopped', true, 'is stopped', `resource start ${name}`],
    ['managed', false, 'is not managed', `resource manage ${name}`],
    ['maintenance', true, 'is in maintenance', `resource maintenance ${name} --off`],
  ] as const;
  return all
    .filter(([key, value]) => body[key] === value)
    .map(([key, , text, end]) => setting(`${name} ${text}`, end, [section, name], body, [key]));
}

function ofFeature({ key, temporary }: NamedKey, entries: FilePart): readonly KeptSetting[] {
  return Object.entries(entries).flatMap(([name, body]) => {
    if (!isRecord(body)) return [];
    const found = temporary?.(name, body);
    return found === undefined
      ? []
      : [setting(found.text, found.end, [key, name], body, found.keys)];
  });
}

function bansOf(rules: unknown, wallMs: number): readonly KeptSetting[] {
  return (Array.isArray(rules) ? rules : []).flatMap((rule: unknown): readonly KeptSetting[] => {
    const body = isRecord(rule) ? rule.never : undefined;
    if (!isRecord(body)) return [];
    const { id, resource, node, until } = body;
    if (id !== banId(String(resource), String(node))) return [];
    const untilMs = typeof until === 'string' ? parseUtc(until) : undefined;
    if (untilMs !== undefined && untilMs <= wallMs) return [];
    const text = `${resource} is banned from ${node}${until === undefined ? '' : ` until ${until}`}`;
    const end = `holdfast resource unban ${resource} ${node}`;
    const written: Ban = {
      kind: 'ban',
      id: String(id),
      resource: String(resource),
      rule: { never: body },
    };
    return [{ id: `rules.${id}`, text, end, isTemporary: true, written }];
  });
}

function setting(
  text: string,
  end: string,
  place: readonly string[],
  body: FilePart,
  keys: readonly string[],
): KeptSetting {
  const values = Object.fromEntries(keys.map((key) => [key, body[key]]));
  const needs = place[0] === 'options' || place[0] === 'nodes' ? [] : [place];
  const written = { kind: 'keys', place, values, needs } as const;
  const id = [...place, keys[0]].join('.');
  return { id, text, end: `holdfast ${end}`, isTemporary: true, written };
}
