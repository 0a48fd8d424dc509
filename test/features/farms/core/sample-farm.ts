import type { FarmConfig } from '../../../../src/features/farms/model.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';

/** The farm `shop` with some more settings, as lines of the file. */
export function sampleFarm(...more: readonly string[]): FarmConfig {
  const own = ['on: [alpha, bravo]', 'listen: [192.0.2.101/24:80]', 'to: [192.0.2.11:8080]'];
  const keys = new Set(more.map((line) => line.split(':')[0]));
  const lines = [...own.filter((line) => !keys.has(line.split(':')[0])), ...more];
  const read = readConfig(`cluster: demo\nfarms:\n  shop:\n    ${lines.join('\n    ')}\n`);
  const [farm] = read.kind === 'valid' ? (read.config.farms ?? []) : [];
  if (farm === undefined) throw new Error(JSON.stringify(read));
  return farm;
}
