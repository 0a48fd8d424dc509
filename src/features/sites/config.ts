import { didYouMean } from '../../base/nearest-word.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { type Plain, some } from '../../model/config-file/plain.ts';
import { shown } from '../../model/config-file/shown.ts';
import { readNamed } from '../../model/config-file/texts.ts';
import { SITES_LEVEL } from '../../model/levels.ts';
import { readAddressPort } from '../../model/network/address-port.ts';
import { primitivesNamed } from '../../model/rules/primitives-named.ts';
import { usersOf } from '../../model/runs/ticket-users.ts';
import { complete, type Given, type Settings, usualValues } from '../../model/settings/setting.ts';
import { outlivers } from './config/refusals.ts';
import {
  SITE_PORT,
  SITES_MAX,
  type SiteConfig,
  siteSettings,
  TICKETS_MAX,
  type TicketConfig,
  ticketSettings,
} from './model.ts';

const siteShape = shapeOf(siteSettings);
const ticketShape = shapeOf(ticketSettings);
const level = SITES_LEVEL;

export const featureConfig: FeatureConfig = {
  rank: 9,
  keys: [
    { kind: 'named', key: 'sites', each: 'site', level, shape: siteShape, required: ['at'] },
    { kind: 'named', key: 'tickets', each: 'ticket', level, shape: ticketShape },
  ],
  read(file, _around, root) {
    const sites = readNamed(file.sites, root.in('sites'), 'site', readSite);
    const tickets = readNamed(file.tickets, root.in('tickets'), 'ticket', readTicket);
    return {
      ...(sites.length > 0 && { sites: sites.map(([, site]) => site) }),
      ...(tickets.length > 0 && { tickets: tickets.map(([, ticket]) => ticket) }),
    };
  },
  check(config, root) {
    checkSites(config, root.in('sites'));
    const { tickets = [] } = config;
    if (tickets.length > TICKETS_MAX) {
      root.in('tickets').addKey(`has ${tickets.length} tickets, and ${TICKETS_MAX} are possible`);
      return;
    }
    for (const ticket of tickets) checkTicket(config, ticket, root.in('tickets', ticket.id));
  },
  write: ({ sites, tickets }) => ({
    ...some('sites', bodyOf(siteSettings, sites)),
    ...some('tickets', bodyOf(ticketSettings, tickets)),
  }),
};

function bodyOf<T extends Settings>(
  settings: T,
  items: readonly (Given<T> & { readonly id: string })[] = [],
): Plain {
  const usual = usualValues(settings);
  return Object.fromEntries(items.map((item) => [item.id, settingsBody(settings, item, usual)]));
}

function readSite(value: unknown, place: Place): SiteConfig {
  // An address without `at` is the most likely mistake, and the usual message would not say how to fix it.
  const isBare = Array.isArray(value) || typeof value === 'string';
  if (isBare) place.add('must be a map', `${shown(place.key)}: { at: [192.0.2.10, 192.0.2.11] }`);
  const fields = isBare ? {} : (readFields(value, place, siteShape, ['at']) ?? {});
  const written = readSettings(siteSettings, fields, place);
  const { at = [] } = written;
  for (const [i, text] of at.entries()) {
    if (readAddressPort(text, SITE_PORT) !== undefined) continue;
    const hint = '192.0.2.10, or "[2001:db8::1]:7390"';
    place.in('at', i).add(`'${shown(text)}' is not an IP address`, hint);
  }
  return { id: place.key, ...complete(siteSettings, { ...written, at }) };
}

function readTicket(value: unknown, place: Place): TicketConfig {
  const fields = readFields(value, place, ticketShape) ?? {};
  const written = readSettings(ticketSettings, fields, place);
  return { id: place.key, ...complete(ticketSettings, written) };
}

function checkSites({ name, sites }: ClusterConfig, place: Place): void {
  if (sites === undefined) return;
  const own = sites.find(({ id }) => id === name);
  if (own === undefined) {
    place.addKey(`must contain this cluster, ${name}`, 'a site has the name of its cluster');
  } else if (own.arbiter) place.in(name, 'arbiter').add('this cluster cannot be an arbiter');
  if (sites.length > SITES_MAX) {
    place.addKey(`has ${sites.length} sites, and ${SITES_MAX} are possible`);
  }
}

function checkTicket(config: ClusterConfig, ticket: TicketConfig, place: Place): void {
  const { sites = [] } = config;
  const { id, prefer, failover, data = [] } = ticket;
  const clusters = sites.filter(({ arbiter }) => !arbiter).map((site) => site.id);
  if (clusters.length < 2) {
    place.addKey('needs two clusters in sites:', 'a ticket of one cluster needs only its rule');
    return;
  }
  if (prefer !== undefined && !clusters.includes(prefer)) {
    const hint = didYouMean(prefer, clusters) ?? `possible: ${clusters.join(', ')}`;
    place.in('prefer').add(`'${shown(prefer)}' is no cluster in sites:`, hint);
  }
  const users = usersOf(config, id);
  for (const [i, name] of data.entries()) {
    const primitives = primitivesNamed(config, name);
    if (primitives.length === 0) place.in('data', i).add(`there is no resource '${shown(name)}'`);
    if (primitives.some((item) => users.get(item.id)?.isPromotedOnly === false)) {
      const hint = 'name a resource that also runs while another site has the ticket';
      place.in('data', i).add(`${name} needs the ticket itself`, hint);
    }
  }
  if (failover === 'manual') return;
  if (sites.length < 3) {
    const message = 'needs a third site: to two sites, a lost site and a lost line look the same';
    place.in('failover').add(message, 'add an arbiter to sites:, or use failover: manual');
  }
  for (const { message, hint } of outlivers(config, id)) place.in('failover').add(message, hint);
}
