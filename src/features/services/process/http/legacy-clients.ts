import type { ControlClient } from '../../../../client/control-client.ts';
import {
  acceptedKinds,
  type LegacyKind,
  type LegacyUse,
} from '../../../../model/security/legacy-http.ts';
import { RecentUses } from '../../../../runtime/service/recent-uses.ts';

/** Decides whether clients may rely on what an older release accepted, and reports to the cluster when they do. */
export class LegacyClients {
  readonly #option: () => readonly LegacyKind[] | undefined;
  readonly #agent: () => Pick<ControlClient, 'status' | 'changeSection'>;
  readonly #recent = new RecentUses();
  #byLevel: readonly LegacyKind[] = [];

  /** `option`: what `legacy-http` allows, as the agent has written it; undefined: the agent is older. */
  constructor(
    option: () => readonly LegacyKind[] | undefined,
    agent: () => Pick<ControlClient, 'status' | 'changeSection'>,
  ) {
    this.#option = option;
    this.#agent = agent;
  }

  /** Call it before the first request. In an upgrade this process is replaced before the agent, which then knows only its level. */
  async prepare(): Promise<void> {
    if (this.#option() !== undefined) return;
    this.#byLevel = await this.#agent()
      .status()
      .then(({ facts }) => acceptedKinds(facts.level ?? 1))
      .catch(() => []);
  }

  accepts(use: LegacyUse): boolean {
    if (!(this.#option() ?? this.#byLevel).includes(use.kind)) return false;
    if (this.#recent.add(use)) {
      // A report that fails is made again for a later request.
      this.#agent()
        .changeSection('legacy', 'seen', { ...use })
        .catch(() => {});
    }
    return true;
  }
}
