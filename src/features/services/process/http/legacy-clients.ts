import type { ControlClient } from '../../../../client/control-client.ts';
import { type LegacyUse, STRICT_HTTP_LEVEL } from '../../../../model/legacy-http.ts';
import { RecentUses } from '../../../../runtime/service/recent-uses.ts';

/** Decides whether clients may rely on what 0.1.0 accepted, and reports to the cluster when they do. */
export class LegacyClients {
  readonly #option: () => boolean | undefined;
  readonly #agent: () => Pick<ControlClient, 'status' | 'changeSection'>;
  readonly #recent = new RecentUses();
  #isLevelLow = false;

  /** `option`: `legacy-http` as the agent has written it; undefined: the agent is older. */
  constructor(
    option: () => boolean | undefined,
    agent: () => Pick<ControlClient, 'status' | 'changeSection'>,
  ) {
    this.#option = option;
    this.#agent = agent;
  }

  /** Call it before the first request. In an upgrade this process is replaced before the agent, which then knows only its level. */
  async prepare(): Promise<void> {
    if (this.#option() !== undefined) return;
    this.#isLevelLow = await this.#agent()
      .status()
      .then(({ facts }) => (facts.level ?? 1) < STRICT_HTTP_LEVEL)
      .catch(() => false);
  }

  accepts(use: LegacyUse): boolean {
    if (!(this.#option() ?? this.#isLevelLow)) return false;
    if (this.#recent.add(use)) {
      // A report that fails is made again for a later request.
      this.#agent()
        .changeSection('legacy', 'seen', { ...use })
        .catch(() => {});
    }
    return true;
  }
}
