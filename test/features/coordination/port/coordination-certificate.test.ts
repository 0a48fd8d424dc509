import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CoordinationCertificate } from '../../../../src/daemon/coordination-certificate.ts';
import { ServerCredentials } from '../../../../src/features/coordination/port/server-credentials.ts';
import { type NodeId, nodeId } from '../../../../src/model/ids.ts';
import {
  type CertificateAndKey,
  createAuthority,
  createLaterAuthority,
} from '../../../../src/runtime/pki/authority.ts';
import { coordinationCredentials } from '../../../../src/runtime/pki/coordination-credentials.ts';
import {
  adoptAuthority,
  loadCredentials,
  storeAuthority,
  storeCredentials,
} from '../../../../src/runtime/pki/node-credentials.ts';
import { removeScratch } from '../../../remove-scratch.ts';
import { clusterUuid, makeCredentials } from '../../../runtime/net/stream-hosts.ts';
import { until } from '../../../runtime/net/until.ts';

let root: string;
let authority: CertificateAndKey;
const agents = new Map<NodeId, CoordinationCertificate>();

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'coordination-certificate-'));
  authority = await createAuthority(clusterUuid);
  agents.clear();
});
afterEach(() => removeScratch(root));

/** A node that has just joined; only alpha has the CA key. */
async function start(name: string): Promise<CoordinationCertificate> {
  const self = nodeId(name);
  const directory = join(root, name);
  storeCredentials(directory, await makeCredentials(authority, name));
  if (name === 'alpha') storeAuthority(directory, authority);
  const agent = new CoordinationCertificate({
    self,
    directory,
    isNeeded: () => true,
    signers: () => [nodeId('alpha')],
    send: (to, message) => agents.get(to)?.receive(self, message),
  });
  agents.set(self, agent);
  return agent;
}

const own = (name: string) => coordinationCredentials(join(root, name));

describe('the certificate of a coordination process', () => {
  it('replaces that of the node, which the process gets only below feature level 11', async () => {
    const agent = await start('alpha');
    const { keyPem } = loadCredentials(join(root, 'alpha'));
    const chosen = new ServerCredentials(join(root, 'alpha'));
    expect([chosen.at(10), chosen.at(11)]).toMatchObject([{ keyPem }, 'awaited']);
    agent.look();
    const found = await until(() => own('alpha'));
    expect(found.keyPem).not.toBe(keyPem);
    // An agent that has just started may have an old state.
    expect([chosen.at(10), chosen.at(11)]).toEqual([found, found]);
  });

  it('is used until a new CA has signed another one', async () => {
    const agent = await start('alpha');
    const directory = join(root, 'alpha');
    const chosen = new ServerCredentials(directory);
    agent.look();
    const { certificatePem } = await until(() => own('alpha'));
    expect(chosen.at(20)).toMatchObject({ certificatePem });
    const later = await createLaterAuthority(clusterUuid, 1);
    adoptAuthority(directory, later.certificatePem);
    expect(chosen.at(20)).toMatchObject({ certificatePem, authorityPem: later.certificatePem });
    storeAuthority(directory, later);
    agent.look();
    await until(() => own('alpha')?.certificatePem !== certificatePem);
    expect(chosen.at(20)).toEqual(own('alpha'));
  });

  it('is signed by the node itself once the CA key is restored there', async () => {
    const recovered = await start('beta');
    recovered.look();
    expect(own('beta')).toBeUndefined();
    storeAuthority(join(root, 'beta'), authority);
    recovered.look();
    expect(await until(() => own('beta'))).toBeDefined();
  });

  it('is signed by a voter for a node without the CA key, and again after it has joined again', async () => {
    const waiting = await start('beta');
    for (let look = 0; look < 11; look += 1) waiting.look();
    expect(waiting.isMissing).toBe(true);
    await start('alpha');
    waiting.look();
    const first = await until(() => own('beta'));
    const again = await start('beta');
    expect(own('beta')).toBeUndefined();
    again.look();
    expect((await until(() => own('beta'))).keyPem).not.toBe(first.keyPem);
  });
});
