import type { DecisionId } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';
import type { AgentRecord } from '../model/record.ts';
import type { Decision, Knowledge } from '../views/agent-api.ts';
import { type DemoHighlight, demoHighlightOf } from './demo-highlight.ts';
import type { DemoStage } from './view-model/ui-snapshot.ts';

interface Stage {
  readonly name: DemoStage['name'];
  /** Simulated time per real time. */
  readonly speed: number;
  caption(decision: Decision): string;
  isOver(decision: Decision, shownMs: number): boolean;
}

const readingMs = 3_000;
const briefReadingMs = 5_000;
const isAnswered = ({ approval }: Decision) => approval !== null && approval.state !== 'requested';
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
    caption: ({ approval, verdict }) =>
      approval === null
        ? t`3/4 Verdict: rule ${verdict?.rule} lets the agent act alone on this evidence.`
        : t`3/4 Approval: the policy asks a person. Press a to answer it yourself.`,
    isOver: (decision, shownMs) => (decision.approval === null ? shownMs >= readingMs : isAnswered(decision)),
  },
  {
    name: 'verification',
    speed: 60,
    caption: () => t`4/4 Verification: the agent measures the effect, and undoes what harms.`,
    isOver: ({ outcome }, shownMs) => outcome !== null || shownMs >= 2 * readingMs,
  },
  {
    name: 'verification',
    speed: 0,
    caption: () => t`4/4 Verification: what was expected, beside what was measured.`,
    isOver: ({ outcome }, shownMs) => outcome === null || shownMs >= 2_000,
  },
];

/** Takes the viewer through the first plan that asks or runs on its evidence, and stops once at each highlight. */
export class DemoWalk {
  readonly #knowledge: () => Knowledge;
  #decisionId: DecisionId | null = null;
  #index = 0;
  #shownMs = 0;
  #highlight: DemoHighlight | null = null;
  readonly #captionsShown = new Set<string>();

  constructor(knowledge: () => Knowledge) {
    this.#knowledge = knowledge;
  }

  see(record: AgentRecord): void {
    if (record.type === 'approval') this.#decisionId ??= record.id;
    if (record.type === 'verdict' && record.effect === 'auto' && record.evidence)
      this.#decisionId ??= record.decisionId;
    const highlight = demoHighlightOf(record, this.#knowledge());
    if (highlight === null || this.current() !== null || this.#captionsShown.has(highlight.caption)) return;
    this.#captionsShown.add(highlight.caption);
    this.#highlight = highlight;
  }

  /** @param passedMs real time */
  advance(passedMs: number): void {
    if (this.#highlight !== null) {
      this.#shownMs += passedMs;
      const isRead = this.#shownMs >= (this.#highlight.name === 'brief' ? briefReadingMs : readingMs);
      if (isRead) [this.#highlight, this.#shownMs] = [null, 0];
      return;
    }
    const [stage, decision] = [stages[this.#index], this.#decision()];
    if (!stage || !decision) return;
    this.#shownMs += passedMs;
    if (!stage.isOver(decision, this.#shownMs)) return;
    const willRun = decision.approval === null || ['requested', 'approved'].includes(decision.approval.state);
    this.#index = willRun ? this.#index + 1 : stages.length;
    this.#shownMs = 0;
  }

  /** Null before and after the walk. */
  current(): (DemoStage & { readonly speed: number; readonly caption: string }) | null {
    if (this.#highlight !== null) return { ...this.#highlight, speed: 0 };
    const [stage, decision] = [stages[this.#index], this.#decision()];
    if (!stage || !decision) return null;
    const { name, speed } = stage;
    return {
      name,
      speed,
      caption: stage.caption(decision),
      decisionId: decision.id,
      incidentId: decision.plan.incidentId,
    };
  }

  #decision(): Decision | undefined {
    return this.#decisionId === null ? undefined : this.#knowledge().decisions.get(this.#decisionId);
  }
}
