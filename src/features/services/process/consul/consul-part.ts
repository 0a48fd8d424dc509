import type { HttpPart } from '../http/call.ts';
import { agentRoutes } from './agent-routes.ts';
import { catalogRoutes } from './catalog-routes.ts';
import type { ConsulContext } from './context.ts';
import { healthRoutes } from './health-routes.ts';
import { routed } from './routes.ts';

/** The part of Consul's HTTP API that is about services. */
export function consulPart(context: ConsulContext): HttpPart {
  return routed([...agentRoutes(context), ...catalogRoutes(context), ...healthRoutes(context)]);
}
