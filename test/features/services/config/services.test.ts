import { describe, expect, test } from 'vitest';
import type { ClusterConfig } from '../../../../src/model/config.ts';
import { configRemarks } from '../../../../src/model/config-file/checks/config-remarks.ts';
import { configChanges } from '../../../../src/model/config-file/config-changes.ts';
import { deleteResource } from '../../../../src/model/config-file/edits/edit-config.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../../../src/model/config-file/write-config.ts';

const resources = `cluster: demo
resources:
  web: { agent: process, with: { command: /usr/sbin/web } }
  db: { agent: "ocf:heartbeat:pgsql" }
clones:
  webs: { of: web }
  postgres: { of: db, promotable: true }
tags:
  all: [web]
`;

function configOf(section: string): ClusterConfig {
  const read = readConfig(resources + section);
  if (read.kind === 'invalid') throw new Error(read.problems.map((p) => p.message).join('; '));
  return read.config;
}

function faults(section: string): readonly string[] {
  const read = readConfig(resources + section);
  return read.kind === 'valid'
    ? []
    : read.problems.map(({ path, message, hint }) => `${path}: ${message} (${hint ?? ''})`);
}

describe('services in the file', () => {
  test('a service is a resource of the cluster, or addresses that nodes check', () => {
    const { services } = configOf(`services:
  web: { of: webs, port: 8080, tags: [http] }
  ldap: { at: [192.0.2.31:389, "[2001:db8::1]:636"], check: { every: 1s } }
`);
    expect(services).toEqual([
      {
        name: 'web',
        of: { resource: 'webs' },
        port: 8080,
        tags: ['http'],
        meta: {},
        weight: 1,
        leaveFirstMs: 200,
      },
      {
        name: 'ldap',
        at: [
          { address: '192.0.2.31', port: 389 },
          { address: '2001:db8::1', port: 636 },
        ],
        check: { tcp: true, everyMs: 1000, timeoutMs: 2000, fall: 2, rise: 2, from: 2 },
        tags: [],
        meta: {},
        weight: 1,
        leaveFirstMs: 200,
      },
    ]);
    expect(configOf('services: {}').services).toBeUndefined();
  });

  test('what is written is read again', () => {
    const config = configOf(`services:
  web: { of: webs, port: 8080, tags: [http, "rule=Host(\`example.com\`)"], meta: { version: "2" }, weight: 5 }
  primary: { of: promoted postgres, port: 5432, leave-first: 0ms }
  ldap:
    at: [192.0.2.31, 192.0.2.32:390]
    port: 389
    check: { http: /health, every: 1s, fall: 3, from: 1 }
`);
    const text = writeConfig(config);
    expect(readConfig(text)).toEqual({ kind: 'valid', config });
    expect(text).toContain('of: promoted postgres');
  });

  test('each mistake has one message that says how to fix it', () => {
    expect(
      faults(`services:
  none: { port: 80 }
  both: { of: web, at: ["192.0.2.1:1"] }
  typo: { of: wbes }
  tag: { of: all }
  role: { of: promoted web }
  stopped: { of: stopped postgres }
  checked: { of: web, check: { every: 1s } }
  host: { at: [ldap.example:389, 192.0.2.31, 192.0.2.32:389, 192.0.2.32:389] }
  path: { at: ["192.0.2.31:80"], check: { http: health } }
  words: { of: web, tags: ["a\\tb"], leave-first: 2h }
`),
    ).toEqual([
      'services.none: has no instances (`of: RESOURCE` for what the cluster runs, or `at: [ADDRESS:PORT]`)',
      'services.both: has both `of` and `at` (`of: RESOURCE` for what the cluster runs, or `at: [ADDRESS:PORT]`)',
      "services.typo.of: there is no resource 'wbes' (did you mean 'webs'?)",
      'services.tag.of: all is a tag, not a resource, group or clone ()',
      'services.role.of: no copy of web is ever promoted (only clones with `promotable: true`)',
      "services.stopped.of: 'stopped' has no meaning here (possible: promoted, unpromoted)",
      'services.checked.check: is only for addresses in `at` (the cluster already monitors its resources: see `monitor`)',
      "services.host.at.0: 'ldap.example:389' is no IP address with a port (such as 192.0.2.31:389 or [2001:db8::1]:389)",
      "services.host.at.1: '192.0.2.31' is no IP address with a port (such as 192.0.2.31:389 or [2001:db8::1]:389)",
      'services.host.at.3: 192.0.2.32:389 is listed twice ()',
      'services.path.check.http: must be a path such as /health ()',
      'services.words.tags.0: must be a text without control characters ()',
      'services.words.leave-first: 2h is too long: at most 1min ()',
    ]);
  });

  test('a cluster with nodes of an older version refuses it until the upgrade is finished', () => {
    const text = `${resources}services:\n  web: { of: web }\ncoordination: {}\n`;
    expect(readForCluster(text, { level: 7 }).kind).toBe('valid');
    const messages = (level: number): readonly string[] => {
      const read = readForCluster(text, { level });
      return read.kind === 'valid' ? [] : read.problems.map(({ path, message }) => path + message);
    };
    expect(messages(6)).toEqual([
      'services' + 'needs feature level 7, and the cluster has level 6',
    ]);
    expect(messages(5)).toHaveLength(2);
  });

  test('each service is a part of its own, also beside a process of the same name', () => {
    const before = configOf('coordination: {}');
    const after = configOf('coordination: {}\nservices:\n  coordination: { of: web }\n');
    expect(configChanges(before, after)).toEqual({
      added: [{ kind: 'service', name: 'coordination' }],
      changed: [],
      removed: [],
    });
  });

  test('a resource that is deleted takes its services along', () => {
    const text = `${resources}services:\n  primary: { of: promoted postgres }\n  web: { of: web }\n`;
    const { text: left, removed } = deleteResource(text, 'postgres');
    expect(removed).toContain('service primary');
    expect(left).not.toContain('primary');
    expect(left).toContain('web: { of: web }');
  });

  test('a remark says that no node checks the addresses', () => {
    const text = `${resources}services:\n  ldap: { at: ["192.0.2.31:389"] }\n`;
    const remarksOn = (whole: string): readonly string[] => {
      const read = readConfig(whole);
      if (read.kind === 'invalid') throw new Error('it is valid');
      return configRemarks(whole, read.config).map(({ message }) => message);
    };
    expect(remarksOn(text)).toEqual(['no node checks these addresses, so clients do not get them']);
    expect(remarksOn(`${text}discovery: {}\n`)).toEqual([]);
  });

  test('a remark names services that DNS cannot carry', () => {
    const text = `${resources}services:\n  Web: { of: web }\n  web: { of: web }\n  web.v2: { of: web }\n`;
    const read = readConfig(text);
    if (read.kind === 'invalid') throw new Error('it is valid');
    expect(
      configRemarks(text, read.config).map(({ line, message }) => `${line}: ${message}`),
    ).toEqual([
      '12: DNS cannot distinguish it from Web',
      '13: clients cannot find this name by DNS',
    ]);
  });
});
