import type { ClusterConfig } from '../../../src/model/config.ts';
import { configSections } from '../../../src/model/config-file/write-config.ts';
import { familyOf } from '../definitions.ts';

// biome-ignore lint/suspicious/noExplicitAny: the product's reader checks each draft, as it checks the file of a user.
export type Body = Record<string, any>;

const resourceSections = ['resources', 'groups', 'clones'];
const namedSections = [...resourceSections, 'tasks', 'services', 'alerts'];

/** A configuration file that a user edits. Its methods keep the references between its things intact. */
export class Draft {
  file: Body;

  constructor(config: ClusterConfig) {
    this.file = JSON.parse(JSON.stringify({ cluster: config.name, ...configSections(config) }));
  }

  section(name: string): Body {
    this.file[name] ??= {};
    return this.file[name];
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
    return namedSections.map((it) => this.file[it]?.[name]).find(Boolean) ?? {};
  }

  node(name: string): Body {
    const nodes = this.section('nodes');
    nodes[name] ??= {};
    return nodes[name];
  }

  childrenOf(name: string): string[] {
    const { members, of } = this.body(name);
    return members ?? (name in (this.file.clones ?? {}) ? [of] : []);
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
    for (const section of namedSections) delete this.file[section]?.[name];
    this.file.rules = this.rules.filter((rule) => !mention(name).test(JSON.stringify(rule)));
    for (const [service, { of }] of Object.entries<Body>(this.file.services ?? {})) {
      if (of === name) delete this.file.services[service];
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
    for (const group of Object.values<Body>(this.file.groups ?? {})) {
      // Only this server answers checks, and only at this address.
      if (String(group.members.map(familyOf)) !== 'vip,web') delete group.health;
    }
    const promotable = Object.values<Body>(this.file.clones ?? {}).filter((it) => it.promotable);
    for (const node of nodes.map((name) => this.node(name))) {
      // A real agent sets its promotion scores itself.
      for (const { of } of promotable)
        node.attributes = { ...node.attributes, [`promotion-${of}`]: '10' };
    }
    for (const lists of Object.values<Body>(this.file.parts ?? {})) {
      for (const list in lists)
        lists[list] = lists[list].filter((it: string) => this.file[list]?.[it]);
    }
    const filled = Object.entries(this.file).filter(([, it]) => Object.keys(it ?? {}).length > 0);
    return JSON.stringify(Object.fromEntries(filled));
  }
}

function mention(name: string): RegExp {
  return new RegExp(`(?<=")${name}(?=")`, 'g');
}
