import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import type { Section, SectionEntry } from '../../sections/section.ts';
import type { AlertStatus } from './model.ts';
import { AlertNotifier, type AlertProgress, type AlertStates } from './state/alert-notifier.ts';

/** How far each alert is with the events of the cluster. The leader sends them. */
export const alerts: Section<AlertStates, AlertProgress, AlertStatus, AlertNotifier> = {
  name: 'alerts',
  level: 1,
  requests: {},
  released: { kinds: ['alert-progress'], key: 'alerts', isForScheduler: false },

  empty: () => ({ statuses: [] }),
  apply: progress,
  save: ({ statuses }) => statuses,
  load(state, items): void {
    state.statuses = [...state.statuses, ...items];
  },
  configured,
  lead: (start) => new AlertNotifier(start),
};

/** Progress only grows: the entry of a former leader may come late. */
function progress(
  state: AlertStates,
  { alerts: reported }: AlertProgress,
  { config, record }: SectionEntry,
): Outcome {
  const before = state.statuses;
  const known = (config?.alerts ?? []).map(({ id }) => id);
  const next = reported.filter(
    ({ alert, told }) => known.includes(alert) && told >= progressOf(before, alert),
  );
  if (next.length === 0) return unchanged;
  const others = before.filter(({ alert }) => !next.some((item) => item.alert === alert));
  state.statuses = sorted([...others, ...next]);
  for (const { alert, trouble } of next) {
    const was = before.find((item) => item.alert === alert)?.trouble;
    if (trouble !== undefined && was === undefined) {
      record({ kind: 'alert-failed', alert, text: trouble.reason });
    }
    if (trouble === undefined && was !== undefined) record({ kind: 'alert-mended', alert });
  }
  return applied;
}

/** A new alert begins with the next event. */
function configured(state: AlertStates, { config, lastEvent }: SectionEntry): void {
  const { statuses } = state;
  const names = (config?.alerts ?? []).map(({ id }) => id);
  state.statuses = sorted(
    names.map((id) => statuses.find(({ alert }) => alert === id) ?? { alert: id, told: lastEvent }),
  );
}

function sorted(statuses: readonly AlertStatus[]): readonly AlertStatus[] {
  return statuses.toSorted((a, b) => (a.alert < b.alert ? -1 : 1));
}

function progressOf(statuses: readonly AlertStatus[], id: string): number {
  return statuses.find(({ alert }) => alert === id)?.told ?? 0;
}
