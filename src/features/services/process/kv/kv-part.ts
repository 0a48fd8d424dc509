import { ConnectionError, TreeError } from '../../../coordination/client/tree-error.ts';
import type { HttpAnswer, HttpCall, HttpPart } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import { answerKeys } from './answer-keys.ts';
import { answerSessions } from './answer-sessions.ts';
import type { KeyService } from './key-service.ts';

const noStore =
  'keys, sessions and locks need the coordination service: add "coordination: {}" to the configuration of the cluster';

/** Consul's calls for keys, sessions and locks. */
export function kvPart(service: KeyService): HttpPart {
  return (call) => {
    const answer = answerOf(call.path);
    return answer && refusing(call, service, answer);
  };
}

type Answer = (call: HttpCall, service: KeyService) => Promise<HttpAnswer>;

function answerOf(path: string): Answer | undefined {
  if (path === '/v1/kv' || path.startsWith('/v1/kv/')) return answerKeys;
  return path.startsWith('/v1/session/') ? answerSessions : undefined;
}

async function refusing(call: HttpCall, service: KeyService, answer: Answer): Promise<HttpAnswer> {
  if (!service.hasStore) return { status: 500, body: noStore };
  try {
    return await answer(call, service);
  } catch (error) {
    if (error instanceof Refusal) return { status: error.status, body: error.message };
    if (error instanceof ConnectionError) {
      const body = `the coordination service does not answer (${error.message}); whether a change was made is unknown`;
      return { status: 500, body };
    }
    if (error instanceof TreeError) return { status: 500, body: error.message };
    throw error;
  }
}
