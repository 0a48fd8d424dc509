import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import type { PeerAddress } from '../../src/core/node/node-io.ts';
import { Admission } from '../../src/daemon/admission.ts';
import type { JoinAttempt } from '../../src/daemon/audit.ts';
import { linkId, nodeId } from '../../src/model/ids.ts';
import { type JoinRequest, tokenMarks } from '../../src/runtime/identity/join-messages.ts';
import {
  createAuthority,
  createLaterAuthority,
  createRequest,
  fingerprint,
} from '../../src/runtime/pki/authority.ts';
import { storeAuthority } from '../../src/runtime/pki/node-credentials.ts';
import { removeScratch } from '../remove-scratch.ts';

const clusterId = '0b0e7a52-6a0c-4f2e-9f0e-1f6f5c1b2a33';
const done: ApiResponse = { kind: 'done', changed: true, index: 5, plan: undefined };

let directory: string;
let request: JoinRequest;
let asked: ApiRequest[];
let answer: ApiResponse;
let peers: PeerAddress[];
let attempts: JoinAttempt[];

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'admission-'));
  storeAuthority(join(directory, 'etc'), await createAuthority(clusterId));
  const { requestPem } = await createRequest(nodeId('beta'));
  const links = [{ link: linkId('net0'), host: '10.0.0.2', port: 7400 }];
  request = { secret: 'open sesame', node: 'beta', links, requestPem };
});
afterAll(() => removeScratch(directory));
beforeEach(() => {
  asked = [];
  attempts = [];
  answer = done;
  peers = [{ node: nodeId('beta'), number: 2, addresses: [] }];
});

function admission(credentials = join(directory, 'etc')): Admission {
  return new Admission({
    self: nodeId('alpha'),
    cluster: () => 'lab',
    clusterId,
    credentialDirectory: credentials,
    copies: () => ({ holders: [nodeId('gamma')], unknown: [] }),
    ask: (item) => {
      asked.push(item);
      return Promise.resolve(answer);
    },
    membership: () => ({ peers, secrets: { datagramKeys: [] } }),
    audit: (attempt) => attempts.push(attempt),
  });
}

describe('a newcomer', () => {
  it('is admitted with a certificate, and the cluster learns which one counts', async () => {
    const reply = await admission().answer(request, '10.0.0.2');
    expect(reply).toMatchObject({ kind: 'admitted', cluster: 'lab', by: 'alpha', number: 2 });
    if (reply.kind !== 'admitted') throw new Error('not admitted');
    expect(asked).toMatchObject([
      { kind: 'admit', node: 'beta', fingerprint: fingerprint(reply.certificatePem) },
    ]);
    expect(JSON.stringify([asked, attempts])).not.toContain(request.secret);
    const what = `join with token ${tokenMarks(request.secret).tokenId}`;
    expect(attempts).toEqual([{ host: '10.0.0.2', node: 'beta', what, index: 5 }]);
  });

  it('cannot use the secret of a token that is older than the CA', async () => {
    storeAuthority(join(directory, 'later'), await createLaterAuthority(clusterId, 1));
    await admission(join(directory, 'later')).answer(request, '10.0.0.2');
    expect(asked).toMatchObject([{ generation: 1, ...tokenMarks(request.secret, 1) }]);
    expect(JSON.stringify(asked)).not.toContain(tokenMarks(request.secret).secretHash);
  });

  it('gets no certificate where the cluster refuses it', async () => {
    answer = { kind: 'error', code: 'bad-token', message: 'used before', hint: undefined };
    expect(await admission().answer(request, '10.0.0.2')).toEqual({
      kind: 'refused',
      code: 'bad-token',
      message: 'used before',
      hint: undefined,
    });
    expect(attempts).toMatchObject([{ host: '10.0.0.2', node: 'beta', refusal: 'used before' }]);
  });

  it.each<readonly [string, unknown]>([
    ['nothing', undefined],
    ['a text', 'let me in'],
    ['a name that breaks a terminal', { node: '\u001b[31m' }],
    ['no links', { links: [] }],
    ['a link without a port', { links: [{ link: 'net0', host: '10.0.0.2' }] }],
    ['a host that is no text', { links: [{ link: 'net0', host: 7, port: 1 }] }],
    ['nine links', { links: Array.from({ length: 9 }, () => ({ link: 'a', host: 'b', port: 1 })) }],
  ])('that says %s is refused, and nobody is asked', async (_what, part) => {
    const sent = typeof part === 'object' ? { ...request, ...part } : part;
    expect(await admission().answer(sent, '10.0.0.2')).toMatchObject({
      kind: 'refused',
      code: 'bad-request',
    });
    expect(asked).toEqual([]);
    expect(attempts).toMatchObject([{ host: '10.0.0.2', refusal: expect.any(String) }]);
    expect(JSON.stringify(attempts)).not.toContain('\\u001b');
  });

  it('with a request that is none keeps its token: nobody was asked', async () => {
    const reply = await admission().answer({ ...request, requestPem: 'x' }, '10.0.0.2');
    expect(reply.kind).toBe('refused');
    expect(asked).toEqual([]);
  });

  it('learns from a node without the CA key where it is', async () => {
    const reply = await admission(join(directory, 'none')).answer(request, '10.0.0.2');
    expect(reply).toMatchObject({
      kind: 'refused',
      code: 'unavailable',
      message:
        'node alpha lacks the CA key, which admits new nodes; it is on gamma: start holdfast there, and make a new token',
    });
    expect(asked).toEqual([]);
  });
});
