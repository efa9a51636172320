import { entityKey } from '../../../model/entity.ts';
import {
  type CauseKind,
  causeTraits,
  type Diagnosis,
  type Incident,
  type RankedCause,
} from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Playbook } from './playbook.ts';

interface SignalMatch {
  readonly playbook: Playbook;
  readonly cause: RankedCause;
  /** A copy of the diagnosis whose causes are this playbook's signal matches. */
  readonly diagnosis: Diagnosis;
}

interface Input {
  readonly incident: Incident;
  readonly diagnosis: Diagnosis;
  readonly playbooks: readonly Playbook[];
}

/**
 * If one of these is the most likely cause, playbooks are not triggered by signals, which are then expected or
 * unreliable.
 */
const discounting: ReadonlySet<CauseKind> = new Set([
  'human-action',
  'planned-restart',
  'telemetry-lost',
  'telemetry-frozen',
  'telemetry-lying',
]);

/** Maximum number of matches per playbook; the same as the maximum number of causes in a diagnosis. */
const matchesMax = 6;

/**
 * Finds the playbooks that the incident's signals trigger directly (`trigger.signals`). A match has confidence 0, so it
 * ranks after every plan for a diagnosed cause.
 */
export function signalTriggerMatches(
  { incident, diagnosis, playbooks }: Input,
  raised: readonly Signal[],
): SignalMatch[] {
  const [lead] = diagnosis.causes;
  // Also skip guessed causes, which are used only to draft mitigations without a diagnosis.
  if (lead !== undefined && (discounting.has(lead.kind) || causeTraits[lead.kind]?.generic)) return [];
  return playbooks.flatMap((playbook) => {
    const { trigger } = playbook;
    if (trigger.signals === undefined) return [];
    const own = raised.filter(({ id }) => incident.signalIds.includes(id));
    const found = trigger.signals.map(({ kind, metric }) =>
      own.filter((signal) => signal.kind === kind && (metric === null || signal.metric === metric)),
    );
    if (found.some((signals) => signals.length === 0)) return [];
    const [firsts = [], ...others] = found;
    const causes = [...Map.groupBy(firsts, ({ entity }) => entityKey(entity)).values()]
      .slice(0, matchesMax)
      .map(([first]) => causeOf([first!, ...others.map(([signal]) => signal!)]));
    const matched: Playbook = { ...playbook, trigger: { ...trigger, causes: ['signal-match'], minConfidence: 0 } };
    return causes.map((cause) => ({ playbook: matched, cause, diagnosis: { ...diagnosis, causes } }));
  });
}

function causeOf(signals: readonly Signal[]): RankedCause {
  const evidenceFor = signals.map(({ id, explanation }, i) => ({ id: `E${i + 1}`, signalId: id, text: explanation }));
  return { kind: 'signal-match', entity: signals[0]!.entity, confidence: 0, evidenceFor, evidenceAgainst: [] };
}
