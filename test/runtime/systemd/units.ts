import { settingsIn, stateIn, type Unit } from '../../../src/runtime/systemd/unit.ts';

/** A loaded unit that does not run. */
export function unitOf(id: string, more: Partial<Unit> = {}): Unit {
  const state = { ...stateIn({}, undefined), id, loadState: 'loaded', activeState: 'inactive' };
  return { ...settingsIn({}), ...state, ...more };
}
