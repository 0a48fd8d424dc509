import { beforeEach, describe, expect, it } from 'vitest';
import { AgentQuestions, type AgentQuestionsOptions } from '../../src/daemon/agent-questions.ts';
import { type ClusterConfig, defaultMeta } from '../../src/model/config.ts';
import { instanceId, resourceId } from '../../src/model/ids.ts';
import type { Operation, OperationResult } from '../../src/model/operation.ts';
import type { Resources } from '../../src/runtime/resources/resources.ts';
import { alpha, beta, configOf, primitive, StoreWorld } from '../core/store/store-world.ts';

const done: OperationResult = {
  status: 'done',
  exitCode: 0,
  reason: 'ok',
  stdout: '',
  stderr: '',
  durationMs: 1,
};
const config: ClusterConfig = {
  ...configOf(),
  resources: [
    {
      kind: 'clone',
      id: resourceId('database'),
      of: { ...primitive('db'), agent: { kind: 'ocf', provider: 'heartbeat', type: 'pgsql' } },
      max: undefined,
      maxPerNode: 1,
      interleave: true,
      meta: defaultMeta,
      promotable: { max: 1, maxPerNode: 1 },
      notify: true,
    },
    primitive('web'),
  ],
};

let performed: Operation[];
let questions: AgentQuestions;
let parameters: readonly object[];
let world: StoreWorld;
let takeQueue: AgentQuestionsOptions['takeQueue'];
/** Gets the function that ends an operation. */
let onPerform: (end: () => void) => void;
beforeEach(() => {
  performed = [];
  takeQueue = () => () => {};
  onPerform = (end) => end();
  parameters = [];
  world = new StoreWorld(config);
  world.join(alpha, beta);
  const resources = {
    perform: (operation: Operation, answer: (result: OperationResult) => void) => {
      performed.push(operation);
      onPerform(() => answer(done));
    },
    lastOf: (instance: string, action: string) =>
      action === 'monitor'
        ? { instance, action, atMs: 0, environment: {}, result: done }
        : undefined,
    stepsFile: () => '/nowhere/steps',
    metadata: () =>
      Promise.resolve({ parameters, actions: [{ name: 'validate-all' }], name: 'pgsql' }),
  };
  questions = new AgentQuestions({
    self: alpha,
    resources: resources as unknown as Resources,
    config: () => config,
    takeQueue: (operation) => takeQueue(operation),
    facts: () => world.state.facts(),
  });
});

describe('an agent that is asked by hand', () => {
  it('is told of its clone, as when the cluster asks it', async () => {
    const debug = { kind: 'debug', action: 'monitor', trace: false, by: 'root' } as const;
    await questions.answer({ ...debug, resource: resourceId('db') });
    expect(performed[0]?.meta).toMatchObject({
      interval: '0',
      'promoted-max': '1',
      'clone-max': '2',
      notify: 'true',
    });
  });

  it('checks parameters for the clone in which they will be', async () => {
    const meta = { 'promoted-max': '1' };
    const check = { kind: 'check-agent', agent: 'ocf:heartbeat:pgsql', parameters: {} } as const;
    expect(await questions.answer({ ...check, meta })).toMatchObject({ doubts: [] });
    expect(performed[0]).toMatchObject({ action: 'validate-all', meta });
  });

  it('does not warn of a missing parameter if the configuration is refused for it', async () => {
    parameters = [{ name: 'command', required: true, summary: 'what it runs' }];
    const check = { kind: 'check-agent', parameters: { command: '' }, meta: {} } as const;
    expect(await questions.answer({ ...check, agent: 'process' })).toMatchObject({ doubts: [] });
    expect(await questions.answer({ ...check, agent: 'ocf:heartbeat:pgsql' })).toMatchObject({
      doubts: ['pgsql needs the parameter command: what it runs'],
    });
  });
});

describe('resource debug', () => {
  const debug = (action: string) =>
    questions.answer({
      kind: 'debug',
      resource: resourceId('web'),
      action,
      trace: false,
      by: 'root',
    });

  it('waits for the queue of its instance, and holds the queue until its monitor ends', async () => {
    const asked: string[] = [];
    const freed: OperationResult[] = [];
    takeQueue = ({ instance }) => {
      asked.push(instance);
      return undefined;
    };
    const begun = new Promise<() => void>((resolve) => {
      onPerform = resolve;
    });
    const answer = debug('monitor');
    await expect.poll(() => asked.length > 1 || performed.length > 0).toBe(true);
    expect([performed, new Set(asked)]).toEqual([[], new Set(['web'])]);
    takeQueue = () => (result) => freed.push(result);
    const end = await begun;
    expect(freed).toEqual([]);
    end();
    expect(await answer).toMatchObject({ kind: 'debug', isLast: false, result: done });
    expect([performed.length, freed]).toEqual([1, [done]]);
  });

  it('names the node that has run a start, and proposes a restart only if there is none', async () => {
    expect(JSON.stringify(await debug('start'))).toContain('"holdfast resource restart web"');
    world.start(instanceId('web'), beta);
    const refusal = JSON.stringify(await debug('start'));
    expect(refusal).toContain('"on beta: holdfast resource debug web start"');
    expect(performed).toEqual([]);
  });
});
