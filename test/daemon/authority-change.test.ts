import { existsSync, mkdirSync, mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import type { ApiRequest, ApiResponse, StatusReport } from '../../src/api/requests.ts';
import { AuthorityChange } from '../../src/daemon/authority-change.ts';
import type { NodeId } from '../../src/model/ids.ts';
import { createAuthority, generationOf } from '../../src/runtime/pki/authority.ts';
import {
  authorityCertificate,
  hasAuthorityKey,
  loadAuthority,
  loadCredentials,
  removeAuthorityKey,
  storeAuthority,
  storeCredentials,
} from '../../src/runtime/pki/node-credentials.ts';
import { authority } from '../../src/sections/authority/authority.ts';
import { alpha, beta, StoreWorld } from '../core/store/store-world.ts';
import { removeScratch } from '../remove-scratch.ts';
import { clusterUuid, makeCredentials } from '../runtime/net/stream-hosts.ts';

let root: string;
let world: StoreWorld;
let members: readonly NodeId[];
let level: number;
/** What gets lost of a proposal. */
let lost: 'entry' | 'answer' | undefined;

const etc = (node: NodeId): string => join(root, node);
const logged = () => world.state.sections.of(authority).present;
const announce = (command: unknown) =>
  world.apply({ kind: 'section', section: 'authority', command });

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'new-ca-'));
  [world, members, level, lost] = [new StoreWorld(), [alpha, beta], 20, undefined];
  const first = await createAuthority(clusterUuid);
  for (const node of members) {
    storeCredentials(etc(node), await makeCredentials(first, node));
    storeAuthority(etc(node), first);
  }
});
afterEach(() => removeScratch(root));

function answer(self: NodeId, request: ApiRequest): ApiResponse {
  if (request.kind === 'status') {
    const status = {
      self,
      clusterId: clusterUuid,
      raft: { quorate: true },
      facts: { level, members: members.map((node) => ({ node, fingerprint: 'f' })) },
      authority: { holders: members.filter((node) => hasAuthorityKey(etc(node))) },
    };
    return { kind: 'status', status: status as unknown as StatusReport };
  }
  if (request.kind === 'change-section') {
    const outcome = lost === 'entry' ? undefined : announce(request.body);
    if (lost !== undefined) return apiError('timeout', 'no answer');
    if (outcome?.kind === 'refused') return apiError('conflict', 'refused');
  }
  return { kind: 'done', changed: true, index: 1, plan: undefined };
}

/** A new agent process. */
function agent(node: NodeId): AuthorityChange {
  return new AuthorityChange({
    directory: etc(node),
    state: () => ({ sections: world.state.sections, level, index: 1 }),
    ask: (request) => Promise.resolve(answer(node, request)),
    beforeChange: () => {},
    onChange: () => {},
  });
}

describe('a new CA', () => {
  it('leaves the certificates of nodes, and no former key', async () => {
    const { certificatePem } = loadCredentials(etc(beta));
    for (const generation of [1, 2]) {
      await agent(alpha).replace('ann');
      agent(beta).look();
      const authorityPem = loadAuthority(etc(alpha)).certificatePem;
      expect(logged()).toEqual({ generation, certificatePem: authorityPem });
      expect(loadCredentials(etc(beta))).toMatchObject({ certificatePem, authorityPem });
      expect(hasAuthorityKey(etc(beta))).toBe(false);
    }
  });

  it.each([
    ['entry', 0],
    ['answer', 1],
  ] as const)(
    'whose %s was lost leaves a usable key of generation %i',
    async (what, generation) => {
      lost = what;
      await agent(alpha).replace('ann');
      agent(alpha).look();
      expect(generationOf(loadAuthority(etc(alpha)).certificatePem)).toBe(generation);
    },
  );

  it.each(['node.issuer.pem', 'authority.pem', 'authority.key'])(
    'is completed by the next agent after an interruption at %s',
    async (name) => {
      const obstacle = join(etc(alpha), `.${name}.new`);
      mkdirSync(obstacle);
      expect(await agent(alpha).replace('ann')).toMatchObject({ code: 'disk' });
      expect(loadCredentials(etc(alpha)).identity.node).toBe(alpha);
      const next = agent(alpha);
      next.look();
      expect(next.trouble).toContain(name);
      rmdirSync(obstacle);
      next.look();
      expect(next.trouble).toBeUndefined();
      expect(loadAuthority(etc(alpha)).certificatePem).toBe(logged()?.certificatePem);
      expect(existsSync(join(etc(alpha), 'authority.next.key'))).toBe(false);
    },
  );

  it('is the same on two nodes that make one simultaneously', async () => {
    const answers = await Promise.all(members.map((node) => agent(node).replace('ann')));
    expect(answers.map(({ kind }) => kind).toSorted()).toEqual(['done', 'error']);
    for (const node of members) agent(node).look();
    expect(authorityCertificate(etc(alpha))).toBe(authorityCertificate(etc(beta)));
    expect(members.filter((node) => hasAuthorityKey(etc(node)))).toHaveLength(1);
  });

  it('stays while the log is applied again, and when a client announces another certificate', async () => {
    await agent(alpha).replace('ann');
    const former = logged();
    await agent(alpha).replace('ann');
    const present = loadAuthority(etc(alpha));
    world = new StoreWorld();
    for (const record of [former, { ...former, generation: 3 }]) {
      announce(record);
      agent(alpha).look();
      expect(loadAuthority(etc(alpha))).toEqual(present);
    }
  });

  it('is made below its feature level only by the last member, without the log', async () => {
    level = 16;
    for (const node of members) removeAuthorityKey(etc(node));
    expect(await agent(alpha).replace('ann')).toMatchObject({ code: 'unavailable' });
    members = [alpha];
    expect(await agent(alpha).replace('ann')).toMatchObject({ kind: 'done' });
    expect([hasAuthorityKey(etc(alpha)), logged()]).toEqual([true, undefined]);
  });
});
