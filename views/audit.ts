import { unsilenceMs } from '../model/command.ts';
import { noIncident } from '../model/entity.ts';
import { t, term, translated } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { reasonCodes } from '../model/plans/reason-codes.ts';
import type { AgentRecord, ControlRecord, JournalRow } from '../model/record.ts';
import { countedText, entityDisplayName, formatAction } from '../model/text.ts';
import { isVerdictDueToApproval } from '../model/verdict.ts';
import { notificationDeliveryText, notificationKindName } from './notifications.ts';
import { proposalView } from './proposal.ts';
import { alertStateText, planBenefitText, rolloutText } from './record-line.ts';
import { planTitle } from './situation/titles.ts';

/** One journal row, summarized for the audit log. */
export interface AuditRow {
  readonly seq: number;
  readonly atMs: number;
  readonly type: AgentRecord['type'];
  /** Id of the decision or incident that the row belongs to; null if it concerns the agent as a whole. */
  readonly id: string | null;
  readonly who: string;
  readonly what: string;
  readonly target: string | null;
  readonly effect: string | null;
  /** Set if the plan was allowed because an operator approved it, rather than by the policy alone. */
  readonly approved?: true;
  readonly result: string | null;
  readonly hash: string;
}

type DecisionRecord = Extract<
  AgentRecord,
  { type: 'plan' | 'verdict' | 'approval' | 'action' | 'outcome' | 'call' | 'notification' | 'control' | 'advice' }
>;

type AuditFields = Pick<AuditRow, 'id' | 'what' | 'target'> &
  Partial<Pick<AuditRow, 'who' | 'effect' | 'approved' | 'result'>>;

/** Record types that say what was decided and done, without the telemetry that led there. */
const decisionTypes: ReadonlySet<AgentRecord['type']> = new Set([
  'plan',
  'verdict',
  'approval',
  'action',
  'outcome',
  'call',
  'notification',
  'control',
  'advice',
  'rollout',
  'own-model',
]);

export interface AuditFilter {
  /** Only rows at or after this time. */
  readonly sinceMs: number;
  /** Also include signals, forecasts, incidents and diagnoses. */
  readonly all: boolean;
}

/** The journal rows that match the filter, in journal order. */
export function auditRows(rows: Iterable<JournalRow>, filter: AuditFilter): AuditRow[] {
  const shown: AuditRow[] = [];
  for (const row of rows) {
    if (row.atMs < filter.sinceMs || (!filter.all && !decisionTypes.has(row.record.type))) continue;
    shown.push(auditRow(row));
  }
  return shown;
}

/** The effect to display: `approved` if an operator approved the plan, else the verdict's effect. */
export function auditEffectLabel({ effect, approved }: AuditRow): string | null {
  return approved ? 'approved' : effect;
}

function auditRow(row: JournalRow): AuditRow {
  const { seq, atMs, hash, record } = row;
  const base = { who: 'agent', effect: null, result: null };
  return renderForDisplay<AuditRow>({ seq, atMs, type: record.type, ...base, ...auditFieldsOf(record), hash });
}

function auditFieldsOf(record: AgentRecord): AuditFields {
  switch (record.type) {
    case 'plan':
      return {
        id: record.decisionId,
        what: record.offeredAgain ? t`${record.offeredAgain.decisionId} offered again` : t`plan ${record.playbook}`,
        target: targetsOf(record.footprint.targets),
        who: record.offeredAgain?.by.id ?? proposalView(record)?.by ?? 'agent',
        result: planBenefitText(record),
      };
    case 'verdict':
      return {
        id: record.decisionId,
        what: term('verdict'),
        target: null,
        effect: record.effect,
        ...(isVerdictDueToApproval(record) && { approved: true }),
        result: `${record.rule}: ${renderStatement(record.why)}`,
      };
    case 'approval':
      return {
        id: record.id,
        what: t`approval ${term(record.state)}`,
        target: null,
        who: record.answers.at(-1)?.person.id ?? 'agent',
        result: record.why === null ? null : renderStatement(record.why),
      };
    case 'action':
      return {
        id: record.id,
        what: `${record.purpose === 'undo' ? t`undo ` : ''}${formatAction(record.spec)}`,
        target: entityDisplayName(record.spec.target),
        result: record.state,
      };
    case 'outcome':
      return { id: record.decisionId, what: term('outcome'), target: null, result: record.result };
    case 'call':
      return {
        id: record.decisionId ?? record.incidentId,
        what: t`call ${record.to.join(', ')}`,
        target: record.incidentId,
        result: `${record.rule}: ${translated(reasonCodes[record.code])}`,
      };
    case 'notification':
      return {
        id: record.incidentId === noIncident ? null : record.incidentId,
        what: notificationKindName(record.kind),
        target: null,
        result: notificationDeliveryText(record),
      };
    case 'control':
      return {
        id: record.decisionId ?? record.incidentId,
        what: endsSilence(record) ? t`silence ended` : term(record.event),
        target: record.entity === null ? null : entityDisplayName(record.entity),
        who: record.person?.id ?? 'agent',
        result: renderStatement(record.why),
      };
    case 'advice':
      return {
        id: record.draft === undefined ? record.decisionId : record.incidentId,
        what: term('advice'),
        target: null,
        who: record.model,
        result: `${term(record.result)}: ${renderStatement(record.why)}`,
      };
    default:
      return analysisAuditFields(record);
  }
}

const endsSilence = ({ event, atMs, untilMs }: ControlRecord): boolean =>
  event === 'silenced' && untilMs !== null && untilMs - atMs <= unsilenceMs;

function analysisAuditFields(record: Exclude<AgentRecord, DecisionRecord>): AuditFields {
  switch (record.type) {
    case 'signal':
      return {
        id: null,
        what: t`signal ${term(record.kind)}`,
        target: entityDisplayName(record.entity),
        result: record.clearedAtMs === null ? renderStatement(record.explanation) : t`cleared`,
      };
    case 'forecast':
      return { id: null, what: t`forecast ${record.metric}`, target: entityDisplayName(record.entity) };
    case 'failure-prediction':
      return {
        id: null,
        what: t`predicts ${term(record.how)}`,
        target: entityDisplayName(record.entity),
        result:
          record.came === undefined ? record.probability.toFixed(2) : record.came ? t`came true` : t`did not come true`,
      };
    case 'incident':
      return {
        id: record.id,
        what: t`incident ${term(record.state)}`,
        target: entityDisplayName(record.entity),
        result: renderStatement(record.title),
      };
    case 'diagnosis':
      return {
        id: record.incidentId,
        what: term('diagnosis'),
        target: null,
        who: record.model,
        result: record.causes[0]?.kind ?? (record.abstained === null ? null : renderStatement(record.abstained)),
      };
    case 'model-change':
      return {
        id: null,
        what: t`model ${term(record.change)}`,
        target: record.series,
        who: record.person?.id ?? 'agent',
        result: `${record.from ?? term('none')} -> ${record.to}: ${renderStatement(record.why)}`,
      };
    case 'model-card':
      return {
        id: null,
        what: t`models for ${term(record.task)}`,
        target: record.series,
        result: t`active model: ${record.champion}`,
      };
    default:
      return reportAuditFields(record);
  }
}

function reportAuditFields(
  record: Extract<
    AgentRecord,
    { type: 'alert' | 'change' | 'context' | 'options' | 'repair' | 'capacity' | 'rollout' | 'exposure' | 'own-model' }
  >,
): AuditFields {
  switch (record.type) {
    case 'rollout':
      return { id: record.id, what: term('rollout'), target: null, result: rolloutText(record) };
    case 'own-model':
      return { id: null, what: t`own model`, target: record.name, result: renderStatement(record.why) };
    case 'exposure':
      return {
        id: null,
        what: term('exposure'),
        target: record.nodeId,
        result: t`open security updates: ${record.updates.length}`,
      };
    case 'capacity':
      return {
        id: null,
        what: term('capacity'),
        target: entityDisplayName(record.entity),
        result: record.nodeGroup
          ? renderStatement(record.nodeGroup.why)
          : record.status && renderStatement(record.status.why),
      };
    case 'alert':
      return {
        id: null,
        what: t`alert ${record.rule}`,
        target: entityDisplayName(record.entity),
        who: record.source,
        result: alertStateText(record),
      };
    case 'change':
      return {
        id: null,
        what: t`change: ${term(record.kind)}`,
        target: entityDisplayName(record.entity),
        who: record.by ?? record.source,
        result: renderStatement(record.what),
      };
    case 'options':
      return {
        id: record.incidentId,
        what: t`options`,
        target: null,
        result: record.options.map(planTitle).join('; '),
      };
    case 'repair':
      return repairAuditFields(record);
    case 'context':
      return {
        id: record.incidentId,
        what: term('context'),
        target: null,
        result: t`${countedText(record.changes.length, 'change')} before, ${countedText(record.alertIds.length, 'alert')}`,
      };
    default:
      return record satisfies never;
  }
}

function repairAuditFields(record: Extract<AgentRecord, { type: 'repair' }>): AuditFields {
  const { move } = record;
  return {
    id: record.incidentId,
    what: record.isModelsChoice ? t`repair that the model chose` : t`repair by an operator`,
    target: move.kind === 'undo' ? move.entity.id : move.workloadId,
    result: move.kind,
  };
}

function targetsOf(targets: Readonly<Record<string, string>>): string {
  return Object.keys(targets)
    .map((key) => key.replace(/^(?:instance|node)\//, ''))
    .join(', ');
}
