import { createPrivateKey, webcrypto } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { coordinationFileText } from '../../../../src/features/coordination/model.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import {
  connectFrame,
  framesOf,
  readAnswer,
  requestFrame,
} from '../../../sim/coordination/client-codec.ts';
import { create, type Request, read } from '../tree/requests.ts';
import { BareConnection } from './support/bare-connection.ts';
import { RunningService, type ServerProcess } from './support/running-service.ts';

interface Certificate {
  readonly cert: string;
  readonly key: string;
}

/** A certificate for a client that is its own authority. */
async function selfSigned(): Promise<Certificate> {
  await import('reflect-metadata');
  const { X509CertificateGenerator } = await import('@peculiar/x509');
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256' };
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ C: ['DE'] }, { O: ['Shop + Sons, Inc.'] }, { CN: ['Jörg'] }, { E: ['a@b.org'] }],
    signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' },
    keys,
  });
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  return {
    cert: certificate.toString('pem'),
    key: key.export({ format: 'pem', type: 'pkcs8' }).toString(),
  };
}

/** As `X500Principal.getName()` of Java gives it, which ZooKeeper compares. */
const subject = '1.2.840.113549.1.9.1=#16076140622e6f7267,CN=Jörg,O=Shop \\+ Sons\\, Inc.,C=DE';

let service: RunningService;
let server: ServerProcess;
let known: Certificate;

beforeAll(async () => {
  known = await selfSigned();
  service = await RunningService.prepare(1);
  [server] = service.servers as [ServerProcess];
  const { port, adminPort, file, path } = server;
  const clients = { listen: [], port, tls: { port: adminPort, authority: known.cert } };
  writeFileSync(path, coordinationFileText({ ...file, clients }));
  service.start(server);
  await service.untilServing(server);
});

afterAll(() => service.remove());

/** The error that a new client with this certificate gets for a request. */
async function errorFor(certificate: Certificate | undefined, request: Request): Promise<number> {
  const socket = connect({
    host: '127.0.0.1',
    port: server.adminPort,
    ca: readFileSync(join(server.file.credentialsDirectory, 'authority.pem')),
    // Certificates of nodes have no host name.
    checkServerIdentity: () => undefined,
    ...certificate,
  });
  const client = new BareConnection(socket);
  client.sendFrame(connectFrame(0, 5000, 0, '\0'.repeat(16)));
  client.sendFrame(requestFrame(1, request.operation, (out) => out.copy(request.record)));
  const answers = (): readonly Buffer[] => framesOf(client.received);
  await expect.poll(() => answers().length, { timeout: 20_000 }).toBe(2);
  client.close();
  return readAnswer(answers()[1] ?? Buffer.alloc(0)).error;
}

test('the subject of a certificate is an identity, if an authority of the service signed it', async () => {
  const acl = [{ rights: 31, scheme: 'x509', id: subject }];
  expect(await errorFor(undefined, create('/private', { acl }))).toBe(0);
  const reading = read(op.getData, '/private');
  expect(await errorFor(known, reading)).toBe(0);
  expect(await errorFor(undefined, reading)).toBe(code.notAllowed);
  const sameName = await selfSigned();
  expect(await errorFor(sameName, reading)).toBe(code.notAllowed);
});

test('an ACL may also have the subject as OpenSSL writes it', async () => {
  const id = subject.replace(/^[^,]+/, 'emailAddress=a@b.org');
  const acl = [{ rights: 31, scheme: 'x509', id }];
  expect(await errorFor(undefined, create('/stored', { acl }))).toBe(0);
  expect(await errorFor(known, read(op.getData, '/stored'))).toBe(0);
});
