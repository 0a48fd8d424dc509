// The commands of features: one `FeatureCommands` each. A command is loaded only when it runs.

export { featureCommands as adopt } from './adopt/cli.ts';
export { featureCommands as alerts } from './alerts/cli.ts';
export { featureCommands as containers } from './containers/cli.ts';
export { featureCommands as coordination } from './coordination/cli.ts';
export { featureCommands as copies } from './copies/cli.ts';
export { featureCommands as data } from './data/cli.ts';
export { featureCommands as drbd } from './drbd/cli.ts';
export { featureCommands as emergency } from './emergency/cli.ts';
export { featureCommands as farms } from './farms/cli.ts';
export { featureCommands as files } from './files/cli.ts';
export { featureCommands as mirrors } from './mirrors/cli.ts';
export { featureCommands as patch } from './patch/cli.ts';
export { featureCommands as pgsql } from './pgsql/cli.ts';
export { featureCommands as positions } from './positions/cli.ts';
export { featureCommands as postgresql } from './postgresql/cli.ts';
export { featureCommands as providers } from './providers/cli.ts';
export { featureCommands as rebalance } from './rebalance/cli.ts';
export { featureCommands as secrets } from './secrets/cli.ts';
export { featureCommands as services } from './services/cli.ts';
export { featureCommands as sites } from './sites/cli.ts';
export { featureCommands as tasks } from './tasks/cli.ts';
export { featureCommands as volumes } from './volumes/cli.ts';
export { featureCommands as witness } from './witness/cli.ts';
