/**
 * The agent of the measured heart. It has no log: it configures the heart, asks it for a promise about each node that falls
 * silent, as the leader does, and prints what it learns.
 */
import type { AgentToHeart, HeartView } from '../../../src/core/membership/heart-protocol.ts';
import type { ChannelFromAgent, ChannelToAgent } from '../../../src/heart/channel-messages.ts';
import { LocalChannel } from '../../../src/runtime/net/local-channel.ts';
import { agentMessages, plannedNodes } from './plan.ts';

const nodes = plannedNodes(Number(process.env.HOLDFAST_BENCH_PORT));
const heard = new Set<string>();
const channel = LocalChannel.toHeart<ChannelFromAgent, ChannelToAgent>({
  onMessage: (message) => {
    if (message.kind === 'ping') say({ kind: 'pong', ping: message.ping });
    if (message.kind === 'view') look(message.view);
    if (message.kind === 'promised') console.log(`promised ${message.node}`);
  },
  onClose: () => process.exit(),
});

function say(message: AgentToHeart): void {
  channel.send({ kind: 'machine', message });
}

function look({ peers }: HeartView): void {
  for (const { node, incarnation, heard: isHeard } of peers) {
    if (isHeard) heard.add(node);
    else if (heard.delete(node)) say({ kind: 'promise', node, incarnation, term: 1, round: 1 });
  }
  console.log(`connected ${peers.filter(({ links }) => links.every(({ up }) => up)).length}`);
}

const links = nodes[0]?.addresses ?? [];
channel.send({ kind: 'network', peers: nodes, secrets: { datagramKeys: [] }, links });
for (const message of agentMessages(nodes)) say(message);
