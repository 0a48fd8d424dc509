import type { ControlClient } from '../../client/control-client.ts';
import type { Paint } from '../../screen/paint.ts';
import { switchNode } from '../nodes/switch-node.ts';
import { reportedError } from '../report-error.ts';
import type { LiveScreen } from '../screen/live-screen.ts';
import { followEvents } from '../waiting/follow-events.ts';
import { topFrame } from './top-frame.ts';
import { firstState, pressed, type TopAction, type TopState, withEvents } from './top-state.ts';

const POLL_MS = 500;
const EVENTS_AT_FIRST = 50;

/** The live screen of a cluster, asked through the agent of this node. */
export function topScreen(client: ControlClient, paint: Paint): LiveScreen<TopState> {
  return {
    initial: firstState,
    draw: (state, size) => topFrame(state, size, paint),
    key: (before, key) => {
      const { state, isOver = false, confirmed, why } = pressed(before, key);
      if (confirmed !== undefined)
        return { state, run: () => described(() => act(client, confirmed)) };
      if (why !== undefined) return { state, run: () => described(() => sentence(client, why)) };
      return { state, isOver };
    },
    follow: (change) => follow(client, change),
  };
}

type Change = (next: (state: TopState) => TopState) => void;

function follow(client: ControlClient, change: Change): () => void {
  let isOver = false;
  const ask = async (): Promise<void> => {
    while (!isOver) {
      const now = await client.status().then(
        (status) => ({ status, trouble: undefined }),
        (error: unknown) => ({ trouble: reportedError(error).message }),
      );
      change((state) => ({ ...state, ...now }));
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  };
  const listen = async (): Promise<void> => {
    const { last } = await client.events(Number.MAX_SAFE_INTEGER, 1, 0);
    const from = Math.max(0, last - EVENTS_AT_FIRST);
    await followEvents(client, from, (events) => {
      if (!isOver) change((state) => withEvents(state, events));
    });
  };
  void ask();
  // Without an agent the other loop reports the error.
  listen().catch(() => undefined);
  return () => {
    isOver = true;
  };
}

/** Runs it and shows the result in the last line. */
async function described(run: () => Promise<string>): Promise<(state: TopState) => TopState> {
  const message = await run().catch((error: unknown) => reportedError(error).message);
  const [first = ''] = message.split('\n');
  return (state) => ({ ...state, message: first });
}

async function act(client: ControlClient, action: TopAction): Promise<string> {
  switch (action.kind) {
    case 'move':
      await client.ask('move', { resource: action.resource });
      return `moving ${action.resource}`;
    case 'cleanup':
      await client.ask('cleanup', { resource: action.resource });
      return `cleared the failures of ${action.resource}`;
    case 'standby':
    case 'online': {
      const standby = action.kind === 'standby';
      const options = { waitMs: undefined, dryRun: false };
      await switchNode(client, action.node, action.kind, { standby }, options);
      return standby ? `moving all resources away from ${action.node}` : `${action.node} is online`;
    }
  }
}

async function sentence(client: ControlClient, resource: string): Promise<string> {
  const { explanation } = await client.ask('why', { resource });
  return explanation?.sentence ?? `no decision about ${resource} yet`;
}
