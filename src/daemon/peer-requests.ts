import { join } from 'node:path';
import { apiError } from '../api/api-error.ts';
import type { HostAnswer, HostQuestion } from '../api/host-questions.ts';
import type { ApiRequest, ApiResponse, NodeLinks } from '../api/requests.ts';
import type { PeerAddress } from '../core/node/node-io.ts';
import type { PeerMessage } from '../core/node/peer-message.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import type { HostView } from '../host-answers/host-view.ts';
import type { NodeId } from '../model/ids.ts';
import { COORDINATION_CERTIFICATE_LEVEL, SHARED_WITNESS_LEVEL } from '../model/levels.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { MemberAddress } from '../model/status.ts';
import type { Gate } from '../runtime/gate/gate.ts';
import { journal } from '../runtime/journal.ts';
import type { StreamRefused } from '../runtime/net/stream-contract.ts';
import type { Resources } from '../runtime/resources/resources.ts';
import { AdminCommands } from './admin-commands.ts';
import { AgentQuestions, type AgentQuestionsOptions } from './agent-questions.ts';
import { Audit, mergedAudit } from './audit.ts';
import { AuditBook } from './audit-book.ts';
import { AuthorityChange } from './authority-change.ts';
import { type AuthorityMessage, AuthorityShare } from './authority-share.ts';
import { type CertificateMessage, CoordinationCertificate } from './coordination-certificate.ts';
import type { FeaturePorts } from './feature-ports.ts';
import { installPackage } from './install-package.ts';
import { type LogKeyMessage, LogKeyShare } from './log-key-share.ts';
import { LogKeys, type LogKeysMessage, type LogKeysOptions } from './log-keys.ts';
import { PackageCarrier, type PackageMessage } from './package-carrier.ts';
import { PackageStore } from './package-store.ts';
import {
  ALERT_TEST_MS,
  type NodeQuestion,
  PeerQuestions,
  type QuestionMessage,
} from './peer-questions.ts';
import type { PortMessage } from './port.ts';
import { refusalWords } from './refusals.ts';

/** Messages between agents, beside those of their state machines. */ import type { WatchdogTrials } from './watchdog-trials.ts';

export type AgentMessage =
  | AuthorityMessage
  | CertificateMessage
  | LogKeyMessage
  | LogKeysMessage
  | PackageMessage
  | PortMessage
  | QuestionMessage;

export interface PeerRequestsOptions {
  readonly self: NodeId;
  readonly version: string;
  readonly directories: NodeDirectories;
  readonly resources: Resources;
  readonly takeQueue: AgentQuestionsOptions['takeQueue'];
  readonly gate: Gate;
  readonly ports: Pick<FeaturePorts, 'answer' | 'receive'>;
  readonly trials: Pick<WatchdogTrials, 'answer'>;
  /** Where this node listens now. */
  readonly links: () => readonly MemberAddress[];
  readonly state: () => ClusterState;
  readonly voters: () => readonly NodeId[];
  readonly isRemoved: () => boolean;
  /** The members, also before this node has applied the log. */
  readonly peers: () => readonly PeerAddress[];
  readonly logKeys: Pick<LogKeysOptions, 'number' | 'node' | 'pairSecret' | 'store'>;
  readonly send: (to: NodeId, message: AgentMessage) => boolean;
  /** The cluster has a new CA. */
  readonly onAuthority: (authorityPem: string) => void;
  /** Any request, as a client of this node would make it. */
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
}

/** This node may learn a moment later than others that a node was admitted. */
const NEWS_MS = 5000;
/** How long an agent waits for what other nodes have written down, in ms. */
const PEER_ANSWER_MS = 3000;
/** The time for nodes to say what they see of each other, which they need not look up. */
const LINKS_ANSWER_MS = 2000;
/** The time for what a host has to look up, beyond what the question itself may take. */
const HOST_ANSWER_MS = 20_000;

/**
 * Requests to a node, by its clients and by the agents of other nodes, that do not concern the log: about hosts and
 * their resource agents, the audit, packages, the CA key.
 */
export class PeerRequests {
  readonly audit: Audit;
  readonly logKeys: LogKeys;
  readonly authority: AuthorityShare;
  readonly #options: PeerRequestsOptions;
  readonly #firstLogKey: LogKeyShare;
  readonly #authorityChange: AuthorityChange;
  readonly #certificate: CoordinationCertificate;
  readonly #packages: PackageCarrier;
  readonly #resources: AgentQuestions;
  readonly #peers: PeerQuestions;
  readonly #commands: AdminCommands;

  constructor(options: PeerRequestsOptions) {
    const { self, directories, resources, state, voters, send } = options;
    this.#options = options;
    this.audit = new Audit(
      self,
      new AuditBook(join(directories.state, 'audit'), (reason) =>
        journal('warning', `agent: the audit log cannot be written: ${reason}`),
      ),
    );
    const directory = directories.etc;
    this.authority = new AuthorityShare({
      self,
      directory,
      voters,
      send,
      isRemoved: options.isRemoved,
      changeTrouble: () => this.#authorityChange.trouble,
      members: () => state().members(),
      numberOf: (peer) => options.peers().find(({ node }) => node === peer)?.number,
    });
    const signers = (): readonly NodeId[] => this.authority.keepers;
    const holders = (): readonly NodeId[] => this.#logKeyHolders();
    this.#firstLogKey = new LogKeyShare({ directory, holders, send });
    this.#authorityChange = new AuthorityChange({
      directory,
      state,
      ask: options.ask,
      onChange: options.onAuthority,
      beforeChange: () => this.#firstLogKey.load(),
    });
    const first = (): LogKeyShare['cipher'] => this.#firstLogKey.cipher;
    this.logKeys = new LogKeys({ ...options.logKeys, self, voters, holders, first, send });
    this.#certificate = new CoordinationCertificate({
      self,
      directory,
      signers,
      send,
      isNeeded: () =>
        state().level >= COORDINATION_CERTIFICATE_LEVEL &&
        state().config?.coordination !== undefined,
    });
    this.#packages = new PackageCarrier({
      self,
      store: new PackageStore({
        directory: join(directories.state, 'packages'),
        install: installPackage,
      }),
      send,
      isMember: (member) => state().member(member) !== undefined,
      level: () => state().level,
    });
    this.#resources = new AgentQuestions({
      self,
      takeQueue: options.takeQueue,
      resources,
      config: () => state().config,
      facts: () => state().facts(),
    });
    this.#peers = new PeerQuestions({
      self,
      member: (member) => state().member(member),
      send,
      answer: (request) => this.#answer(request),
      wallMs: () => Date.now(),
    });
    this.#commands = new AdminCommands({
      self,
      gate: options.gate,
      level: () => state().level,
      audit: this.audit,
      ask: (node, question) =>
        this.#peers.ask(node, { kind: 'ask-host', node, question }, PEER_ANSWER_MS),
    });
  }

  /** This process ends, and with it the commands that it follows. */
  close(): void {
    this.#commands.close();
  }

  /** Now and then: who signs newcomers may have changed. */
  look(): void {
    this.#authorityChange.look();
    this.authority.look();
    this.#firstLogKey.look();
    this.logKeys.look();
    this.#certificate.look();
  }

  /** Problems of this node, for its status. */
  get trouble(): readonly string[] {
    const witness = this.#options.peers().find(({ isSharedWitness }) => isSharedWitness);
    const ofKey = `this node lacks the log key, so it cannot exchange the log with ${witness?.node}: it waits for another node`;
    const ofCertificate =
      'the coordination service has no certificate on this node: it waits for a node that has the CA key';
    const lacksKey = this.#firstLogKey.isMissing || this.logKeys.isMissing;
    return [
      ...(witness !== undefined && lacksKey ? [ofKey] : []),
      ...(this.#certificate.isMissing ? [ofCertificate] : []),
    ];
  }

  /** Older programs do not know the question. A new node sees from a shared witness that there are none. */
  #logKeyHolders(): readonly NodeId[] {
    const { self, state, peers } = this.#options;
    const nodes = peers().filter(({ isSharedWitness }) => isSharedWitness !== true);
    const isKnown = state().level >= SHARED_WITNESS_LEVEL || nodes.length < peers().length;
    const asked = nodes.filter(({ node, isWorker }) => node !== self && isWorker !== true);
    return isKnown ? asked.map(({ node }) => node) : [];
  }

  disconnected(peer: NodeId): void {
    this.#peers.disconnected(peer);
    this.authority.disconnected(peer);
  }

  /** A machine called or answered like a member, without a valid certificate. */
  turnedAway({ called, claimed, host, refusal }: StreamRefused): void {
    const what = called === undefined ? 'speak as a member' : `answer as ${called}`;
    const report = (): void => {
      const isNews = refusal === 'not-a-member' && claimed !== undefined;
      if (isNews && this.#options.state().member(claimed) !== undefined) return;
      this.audit.join({ host, node: claimed, what, refusal: refusalWords[refusal] });
    };
    if (refusal === 'not-a-member') setTimeout(report, NEWS_MS).unref();
    else report();
  }

  /** Whether the message was for here. It must have passed the `PeerGate`. */
  receive(from: NodeId, message: PeerMessage | AgentMessage): boolean {
    if (AuthorityShare.isOne(message)) this.authority.receive(from, message);
    else if (CoordinationCertificate.isOne(message)) this.#certificate.receive(from, message);
    else if (LogKeyShare.isOne(message)) this.#firstLogKey.receive(from, message);
    else if (LogKeys.isOne(message)) this.logKeys.receive(from, message);
    else if (PackageCarrier.isOne(message)) this.#packages.receive(from, message);
    else if (PeerQuestions.isOne(message)) this.#peers.receive(from, message);
    else if (message.kind === 'port') this.#options.ports.receive(from, message);
    else return false;
    return true;
  }

  /** Whether the request was for here; then it will be answered. */
  request(request: ApiRequest, respond: (response: ApiResponse) => void): boolean {
    if (AgentQuestions.isOne(request)) {
      this.#resources.answer(request).then(respond, (error: unknown) => {
        respond(apiError('internal', `${request.kind} failed: ${error}`));
      });
    } else if (PackageCarrier.isRequest(request)) {
      void this.#packages.answerLater(request).then(respond);
    } else if (request.kind === 'replace-ca') {
      void this.#authorityChange.replace(request.by).then(respond);
    } else if (request.kind === 'run-command') {
      void this.#commands.begin(request).then(respond);
    } else if (request.kind === 'restart' && request.stoppedOn !== undefined) {
      void this.#peers.ask(request.stoppedOn, request, HOST_ANSWER_MS).then(respond);
    } else if (
      request.kind === 'ask-host' ||
      request.kind === 'audit' ||
      request.kind === 'alert-test' ||
      (request.kind === 'links' && request.of === 'all')
    ) {
      void this.#askPeers(request).then(respond);
    } else return false;
    return true;
  }

  async #askPeers(request: NodeQuestion): Promise<ApiResponse> {
    const { state, voters } = this.#options;
    if (request.kind === 'ask-host') {
      const { node, question } = request;
      const waitMs = waitOf(question);
      return await this.#peers.ask(node, request, HOST_ANSWER_MS + waitMs);
    }
    const members = state()
      .members()
      .map(({ node }) => node);
    if (request.kind === 'links') {
      const own = { kind: 'links', of: 'this-node' } as const;
      return mergedLinks(await this.#peers.askAll(members, own, LINKS_ANSWER_MS));
    }
    if (request.kind === 'audit') {
      return mergedAudit(await this.#peers.askAll(members, request, PEER_ANSWER_MS), request.limit);
    }
    // Every voter may become the leader, which sends the alerts. So may the one node without a vote, as in a pair.
    const senders = members.length <= voters().length + 1 ? members : voters();
    const waitMs = ALERT_TEST_MS + PEER_ANSWER_MS;
    return mergedTests(await this.#peers.askAll(senders, request, waitMs));
  }

  /** Answers for this node alone. */
  async #answer(request: NodeQuestion): Promise<ApiResponse> {
    if (request.kind === 'audit') {
      return { kind: 'audit', records: await this.audit.newest(request.limit), silent: [] };
    }
    const { self: node, ports, ask } = this.#options;
    const ofFeature = ports.answer(request);
    if (ofFeature !== undefined) return await ofFeature;
    if (request.kind === 'links') return await ask({ kind: 'links', of: 'this-node' });
    if (request.kind === 'ask-host') {
      const answer = await this.#answerHost(request.question);
      return { kind: 'host', node, answer, clock: undefined };
    }
    return apiError('bad-request', `${node} does not support the request ${request.kind}`);
  }

  async #answerHost(question: HostQuestion): Promise<HostAnswer> {
    if (AdminCommands.isOne(question)) return await this.#commands.answer(question);
    if (question.kind === 'watchdog-trial') return this.#options.trials.answer(question);
    // Loaded with the first question: a node that only runs never needs it.
    const { answerQuestion } = await import('../host-answers/answer-question.ts');
    const answer = (): Promise<HostAnswer> => answerQuestion(question, this.#hostView());
    const isLeaving = question.kind === 'power' && question.action === 'leave';
    return await (isLeaving ? this.authority.leave(answer) : answer());
  }

  /** The knowledge of this agent, for questions about its host. */
  #hostView(): HostView {
    const { self, version, directories, links, state, ask } = this.#options;
    return {
      self,
      version,
      directories,
      links: links(),
      ask,
      heartPid: process.ppid,
      processesOf: (instance) => this.#options.resources.processesOf(instance),
      config: () => state().config,
      facts: () => state().facts(),
    };
  }
}

/** How long the asked host may wait for news. */
function waitOf(question: HostQuestion): number {
  if (question.kind === 'journal') return question.query.waitMs;
  return 'waitMs' in question ? question.waitMs : 0;
}

/** The paths of all nodes; a node that does not report its own has the reason instead. */
export function mergedLinks(answers: ReadonlyMap<NodeId, ApiResponse>): ApiResponse {
  const nodes = [...answers].flatMap(([node, answer]): readonly NodeLinks[] => {
    if (answer.kind === 'links') return answer.nodes;
    const silent = answer.kind === 'error' ? answer.message : `unexpected answer from ${node}`;
    return [{ node, links: [], silent }];
  });
  return { kind: 'links', nodes };
}

/** The results from several nodes. From a node that does not answer the alert does not work. */
function mergedTests(answers: ReadonlyMap<NodeId, ApiResponse>): ApiResponse {
  const unknown = [...answers.values()].find(
    (answer) => answer.kind === 'error' && answer.code === 'not-found',
  );
  if (unknown !== undefined) return unknown;
  const results = [...answers].flatMap(([node, answer]) => {
    if (answer.kind === 'alert-test') return answer.results;
    const reason = answer.kind === 'error' ? answer.message : `unexpected answer from ${node}`;
    return [{ node, succeeded: false, reason }];
  });
  return { kind: 'alert-test', results };
}
