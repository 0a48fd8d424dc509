import { checkPath } from '../../model/config-file/checks/listening-service.ts';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { some } from '../../model/config-file/plain.ts';
import { readNamed } from '../../model/config-file/texts.ts';
import { MARKERS_LEVEL, type MarkerConfig, markerSettings } from './model.ts';

const shape = shapeOf(markerSettings);

export const featureConfig: FeatureConfig = {
  keys: [
    {
      kind: 'named',
      key: 'markers',
      each: 'marker',
      level: MARKERS_LEVEL,
      shape,
      required: ['path'],
    },
  ],
  read({ markers }, _around, root) {
    if (markers === undefined) return {};
    return {
      markers: readNamed(markers, root.in('markers'), 'marker', readMarker).map(([, file]) => file),
    };
  },
  write: ({ markers = [] }) =>
    some(
      'markers',
      Object.fromEntries(
        markers.map(({ id, ...file }) => [id, settingsBody(markerSettings, file)]),
      ),
    ),
};

function readMarker(value: unknown, place: Place): MarkerConfig | undefined {
  const { path } = readSettings(markerSettings, readFields(value, place, shape) ?? {}, place);
  checkPath(path, 'file', place.in('path'));
  return path === undefined ? undefined : { id: place.key, path };
}
