import type { DecisionId } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';
import type { Decision, Knowledge } from '../views/agent-api.ts';
import type { DemoStage } from './view-model/ui-snapshot.ts';

interface Stage {
  readonly name: DemoStage['name'];
  /** Simulated time per real time. */
  readonly speed: number;
  caption(): string;
  isOver(decision: Decision, shownMs: number): boolean;
}

const readingMs = 5_000;
const isAnswered = ({ approval }: Decision) => approval?.state !== 'requested';
const isReadOrAnswered: Stage['isOver'] = (decision, shownMs) => shownMs >= readingMs || isAnswered(decision);

const stages: readonly Stage[] = [
  {
    name: 'evidence',
    speed: 0,
    caption: () => t`1/4 Evidence: what the agent saw, and the cause that it names. Space waits.`,
    isOver: isReadOrAnswered,
  },
  {
    name: 'rehearsal',
    speed: 0,
    caption: () => t`2/4 Rehearsal: a twin of the cluster ran with the plan and without it.`,
    isOver: isReadOrAnswered,
  },
  {
    name: 'approval',
    speed: 1,
    caption: () => t`3/4 Approval: the policy asks a person. Press a to answer it yourself.`,
    isOver: isAnswered,
  },
  {
    name: 'verification',
    speed: 12,
    caption: () => t`4/4 Verification: the agent measures the effect, and undoes what harms.`,
    isOver: ({ outcome }, shownMs) => outcome !== null || shownMs >= 2 * readingMs,
  },
  {
    name: 'verification',
    speed: 0,
    caption: () => t`4/4 Verification: what was expected, beside what was measured.`,
    isOver: ({ outcome }, shownMs) => outcome === null || shownMs >= 3_000,
  },
];

/** Takes the viewer through the first plan that needs an approval. */
export class DemoWalk {
  readonly #knowledge: () => Knowledge;
  #decisionId: DecisionId | null = null;
  #index = 0;
  #shownMs = 0;

  constructor(knowledge: () => Knowledge) {
    this.#knowledge = knowledge;
  }

  /** Does nothing after the first call. */
  begin(decisionId: DecisionId): void {
    this.#decisionId ??= decisionId;
  }

  /** @param passedMs real time */
  advance(passedMs: number): void {
    const [stage, decision] = [stages[this.#index], this.#decision()];
    if (!stage || !decision) return;
    this.#shownMs += passedMs;
    if (!stage.isOver(decision, this.#shownMs)) return;
    const willRun = ['requested', 'approved'].includes(decision.approval!.state);
    this.#index = willRun ? this.#index + 1 : stages.length;
    this.#shownMs = 0;
  }

  /** Null before and after the walk. */
  current(): (DemoStage & { readonly speed: number; readonly caption: string }) | null {
    const [stage, decision] = [stages[this.#index], this.#decision()];
    if (!stage || !decision) return null;
    const { name, speed } = stage;
    return { name, speed, caption: stage.caption(), decisionId: decision.id, incidentId: decision.plan.incidentId };
  }

  #decision(): Decision | undefined {
    return this.#decisionId === null ? undefined : this.#knowledge().decisions.get(this.#decisionId);
  }
}
