import type { ClusterConfig } from '../../../src/model/config.ts';
import { configSections } from '../../../src/model/config-file/write-config.ts';
import { familyOf } from '../definitions.ts';

/** The settings of one thing. The product's reader checks each draft, as it checks the file of a user. */
export interface Body {
  [key: string]: unknown;
  agent?: string;
  with?: Record<string, string> | undefined;
  members?: string[];
  of?: string | undefined;
  attributes?: Record<string, string>;
  ticket?: { name: string; resource: string };
}

interface File {
  [section: string]: unknown;
  rules?: Body[];
  parts?: Record<string, Record<string, string[]>>;
}

const resourceSections = ['resources', 'groups', 'clones'];
const namedSections = [...resourceSections, 'tasks', 'services', 'alerts'];

/** A configuration file that a user edits. Its methods keep the references between its things intact. */
export class Draft {
  file: File;

  constructor(config: ClusterConfig) {
    this.file = JSON.parse(JSON.stringify({ cluster: config.name, ...configSections(config) }));
  }

  section(name: string): Record<string, Body> {
    this.file[name] ??= {};
    return this.file[name] as Record<string, Body>;
  }

  get rules(): Body[] {
    this.file.rules ??= [];
    return this.file.rules;
  }

  names(sections: readonly string[] = resourceSections): string[] {
    return sections.flatMap((section) => Object.keys(this.file[section] ?? {}));
  }

  /** The resources, groups and clones that are inside no other one. */
  get tops(): string[] {
    return this.names().filter((name) => this.parentOf(name) === undefined);
  }

  body(name: string): Body {
    return namedSections.map((it) => this.section(it)[name]).find(Boolean) ?? {};
  }

  node(name: string): Body {
    const nodes = this.section('nodes');
    nodes[name] ??= {};
    return nodes[name];
  }

  childrenOf(name: string): string[] {
    const { members, of } = this.body(name);
    return members ?? (of !== undefined && name in this.section('clones') ? [of] : []);
  }

  parentOf(name: string): string | undefined {
    return this.names(['groups', 'clones']).find((it) => this.childrenOf(it).includes(name));
  }

  /** Removes a thing with all that it contains. */
  remove(name: string): void {
    for (const child of this.childrenOf(name)) this.remove(child);
    this.dissolve(name);
  }

  /** Removes a thing and the references to it. The things that it contains remain. */
  dissolve(name: string): void {
    this.takeOut(name);
    for (const section of namedSections) delete this.section(section)[name];
    this.file.rules = this.rules.filter((rule) => !mention(name).test(JSON.stringify(rule)));
    for (const [service, { of }] of Object.entries(this.section('services'))) {
      if (of === name) delete this.section('services')[service];
    }
  }

  /** Takes a resource out of its group or clone. */
  takeOut(name: string): void {
    const parent = this.parentOf(name);
    if (parent === undefined) return;
    const others = this.childrenOf(parent).filter((it) => it !== name);
    if (others.length === 0) this.dissolve(parent);
    else this.body(parent).members = others;
  }

  rename(name: string, to: string): void {
    this.file = JSON.parse(JSON.stringify(this.file).replaceAll(mention(name), to));
  }

  /** The text of the file, with what a simulated host needs beside it. */
  text(nodes: readonly string[]): string {
    for (const group of Object.values(this.section('groups'))) {
      // Only this server answers checks, and only at this address.
      if (String(group.members?.map(familyOf)) !== 'vip,web') delete group.health;
    }
    const promotable = Object.values(this.section('clones')).filter((it) => it.promotable);
    for (const node of nodes.map((name) => this.node(name))) {
      // A real agent sets its promotion scores itself.
      for (const { of } of promotable)
        node.attributes = { ...node.attributes, [`promotion-${of}`]: '10' };
    }
    for (const lists of Object.values(this.file.parts ?? {})) {
      for (const [list, names] of Object.entries(lists)) {
        lists[list] = names.filter((it) => it in this.section(list));
      }
    }
    const filled = Object.entries(this.file).filter(([, it]) => Object.keys(it ?? {}).length > 0);
    return JSON.stringify(Object.fromEntries(filled));
  }
}

function mention(name: string): RegExp {
  return new RegExp(`(?<=")${name}(?=")`, 'g');
}
