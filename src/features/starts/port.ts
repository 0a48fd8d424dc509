import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { hasSystemd } from '../../runtime/has-systemd.ts';
import { endHold } from './port/end-hold.ts';
import { HoldNotes } from './port/hold-notes.ts';
import { StartQuestions } from './port/start-questions.ts';
import { UnitLists } from './port/unit-lists.ts';

export const featurePort: FeaturePort = { open };

/** Makes systemctl work on the units of the cluster: answers their starts, holds them back at boot, and explains a stop by hand. */
function open(around: PortAround): Port {
  if (!hasSystemd()) return {};
  const lists = new UnitLists(around);
  const questions = new StartQuestions(around);
  const notes = new HoldNotes(around);
  return {
    get trouble() {
      return [...lists.trouble, ...notes.trouble];
    },
    look() {
      lists.follow();
      questions.look();
    },
    changed: () => lists.followConfig(),
    finished: (operation, result) => notes.finished(operation, result),
    answer: (question) =>
      question.kind === 'restart' ? endHold(question.resource, around) : undefined,
    close: () => questions.close(),
  };
}
