import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { checkPath } from '../../model/config-file/listening-service.ts';
import { some } from '../../model/config-file/plain.ts';
import { readNamed } from '../../model/config-file/texts.ts';
import { FILES_LEVEL, type FileConfig, fileSettings } from './model.ts';

const shape = shapeOf(fileSettings);

export const featureConfig: FeatureConfig = {
  keys: [
    { kind: 'named', key: 'files', each: 'file', level: FILES_LEVEL, shape, required: ['path'] },
  ],
  read({ files }, _around, root) {
    if (files === undefined) return {};
    return { files: readNamed(files, root.in('files'), 'file', readFile).map(([, file]) => file) };
  },
  write: ({ files = [] }) =>
    some(
      'files',
      Object.fromEntries(files.map(({ id, ...file }) => [id, settingsBody(fileSettings, file)])),
    ),
};

function readFile(value: unknown, place: Place): FileConfig | undefined {
  const { path } = readSettings(fileSettings, readFields(value, place, shape) ?? {}, place);
  checkPath(path, 'file', place.in('path'));
  return path === undefined ? undefined : { id: place.key, path };
}
