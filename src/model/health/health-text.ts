import type { NodeId } from '../ids.ts';
import { patienceCause, secondsText } from '../patience/patience-text.ts';
import { listText } from '../reason-text.ts';
import { spanText } from '../text/duration.ts';
import type { HealthHappening, HealthHold, HealthVerdict, Sign } from './health-status.ts';

/** Each is a clause that follows "because". */
const holdTexts: Readonly<Record<HealthHold, string>> = {
  'never-passed': 'this check has never passed, so it may be wrong',
  unmanaged: 'it is in maintenance or unmanaged',
  'on-fail': 'its on-fail forbids a restart',
  patience: 'a restart is costly',
  'last-copy': 'it could not start again',
  'move-did-not-help': 'a move did not help',
  'restart-did-not-help': 'a restart did not help',
  'fails-everywhere': 'no other node has a copy that answers',
  'no-other-node': 'a restart did not help, and no other node can take it',
};

const hangTexts: Readonly<Partial<Record<Sign, string>>> = {
  stopped: 'its processes are stopped',
  stuck: 'it does not accept the connections that wait for it',
};

interface Place {
  readonly resource: string;
  readonly node: NodeId;
  readonly isCopy: boolean;
}

export function subjectText({ resource, isCopy }: Omit<Place, 'node'>): string {
  return isCopy ? `the copy of ${resource}` : resource;
}

/** What does not answer, and what the cluster does about it. */
export function verdictText(what: Place & HealthVerdict): string {
  const { node, text, askedBy, isOutside, backEnd } = what;
  const hang = backEnd && hangTexts[backEnd.sign];
  const cause = hang === undefined ? '' : `, because ${backEnd?.resource} hangs (${hang})`;
  const whom = isOutside ? ` other nodes (${askedBy.join(', ')})` : '';
  return `${subjectText(what)} on ${node} does not answer${whom}: ${text}${cause}. ${stepText(what)}`;
}

function stepText({ step, hold, patience, refusal, restarted }: HealthVerdict): string {
  if (refusal !== undefined) return `It is not restarted: ${refusal}`;
  if (patience !== undefined)
    return `It gets ${secondsText(patience.ms)} to answer, because ${patienceCause(patience)}`;
  if (restarted !== undefined) return `The cluster restarts ${listText(restarted)}`;
  if (hold === undefined) return step === 'move' ? 'It moves' : 'It is restarted';
  const more =
    step === 'brake' ? '. Look for an overload, or a fault in something that it needs' : '';
  return `The cluster leaves it as it is, because ${holdTexts[hold]}${more}`;
}

export function healthEventText(what: HealthHappening): string {
  switch (what.kind) {
    case 'unanswered':
      return verdictText(what);
    case 'answered': {
      const time = what.downMs < 60_000 ? secondsText(what.downMs) : spanText(what.downMs);
      return `${subjectText(what)} answers on ${what.node}, after ${time} without answers`;
    }
    case 'brake-released':
      return `${what.resource} on ${what.node} is restarted or moved again if it stops answering`;
  }
}
