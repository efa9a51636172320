import type { Action } from '../../model/action.ts';
import { type ActionSpec, actionDoes, actionEntryOf, settingsOf } from '../../model/actions.ts';
import { describeFieldSource } from '../../model/changes/describe-field-source.ts';
import type { OutstandingChange } from '../../model/changes/outstanding-change.ts';
import { findRecordedChange } from '../../model/changes/revertible-change.ts';
import type { FieldChange } from '../../model/conditions/condition.ts';
import { inOwnNames } from '../../model/incidents/own-names.ts';
import type { Inventory } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { outcomeLabelOf } from '../../model/messages/outcome-label.ts';
import { describeOutcomeWork } from '../../model/messages/work-counts.ts';
import type { Outcome } from '../../model/outcome.ts';
import { doneTitleOf } from '../../model/plans/plan-title.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import type { CoreRequest } from '../core.ts';
import { changesMadeBy, isUnattendedChange } from '../knowledge/attempts.ts';
import { modelCauseLines } from '../knowledge/briefing/cause.ts';
import { withByteUnits } from '../knowledge/briefing/plain-words.ts';
import { incidentHeadline } from '../knowledge/incident-title.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import { outstandingChanges } from '../knowledge/outstanding.ts';
import { runsInWaves } from '../knowledge/storms.ts';
import { indexInventory } from '../monitor/inventory-index.ts';

const fieldsMax = 10;

/** What a change costs that no count shows. */
const losses: readonly (readonly [(action: Action) => boolean, string])[] = [
  [
    ({ reverses }) => reverses !== undefined,
    phrase('Replaced containers have lost the files that they wrote outside volumes'),
  ],
  [
    ({ spec }) => actionDoes(spec, spec.target.kind, 'interrupts'),
    phrase('Any work in progress there was interrupted'),
  ],
];

/** What an owner must know of a change that nobody approved. The notice and the reports say the same. */
interface UnattendedChange {
  readonly does: Statement;
  readonly diff: readonly Statement[];
  /** With the work before and after. */
  readonly result: Statement;
  readonly takeBack: Statement;
  readonly commands: readonly string[];
  readonly atSource: readonly Statement[];
}

/** One notice when an unattended plan has ended, however it ended. It wakes nobody. */
export function unattendedNotices(knowledge: Knowledge, { decisionId, incidentId }: Outcome): CoreRequest[] {
  const decision = knowledge.decisions.get(decisionId);
  if (decision === undefined || !isUnattendedChange(decision)) return [];
  // The repair of a storm has one notice.
  if (runsInWaves(knowledge, decision.plan)) return [];
  // A block has had its notice already.
  if (changesMadeBy(decision).every(({ spec }) => settingsOf(spec).block)) return [];
  const { does, diff, result, takeBack, commands, atSource } = describeUnattendedChange(knowledge, decision);
  const incident = knowledge.incidents.get(incidentId);
  const text = [
    ...(incident ? [statement('about', { what: incident.id, why: incidentHeadline(knowledge, incident) })] : []),
    ...(incident ? modelCauseLines(knowledge, incident) : []),
    templated(phrase('The agent did this unattended, as your policy allows.')),
    ...diff,
    result,
    takeBack,
    ...commands.map((command) => statement('command', { command })),
    ...atSource.map((why) => templated(phrase('Still to fix: {0}'), why)),
    templated(phrase('Details: {0}'), `homeostat why ${decisionId}`),
  ];
  const hasHelped = decision.outcome?.result === 'succeeded';
  const title = hasHelped ? does : templated('{0} ({1})', does, templated(outcomeLabelOf(decision.outcome)));
  const about = {
    incidentId: incident?.id ?? null,
    decisionId,
    reason: null,
    key: `${decisionId}-${decision.plan.atMs}`,
  };
  return [{ type: 'notify', note: { kind: 'notice', severity: 4, title, text, ...about } }];
}

export function describeUnattendedChange(knowledge: Knowledge, decision: Decision): UnattendedChange {
  const changes = changesMadeBy(decision);
  const prefix = knowledge.incidents.get(decision.plan.incidentId)?.namePrefix;
  const nameOf = (id: string) => (prefix && id.startsWith(prefix) ? id.slice(prefix.length) : id);
  const fields = changes.flatMap((action) =>
    writtenFieldsOf(action).map((field) => ({
      ...withByteUnits(field),
      path: fieldLabel(nameOf(action.spec.target.id), field.path),
    })),
  );
  const inForce = outstandingChanges(knowledge).filter(({ decisionIds }) => decisionIds.includes(decision.id));
  return {
    does: inOwnNames(
      doneTitleOf(
        decision.plan,
        changes.map(({ spec }) => spec),
      ),
      prefix,
    ),
    diff: [
      ...fields.slice(0, fieldsMax).map((field) => statement('field-change', field)),
      ...(fields.length > fieldsMax ? [statement('lines-left-out', { count: fields.length - fieldsMax })] : []),
      ...losses.filter(([applies]) => changes.some(applies)).map(([, text]) => templated(text)),
    ],
    result: resultOf(decision),
    ...takeBackOf(decision, changes, inForce),
    atSource: [...inForce.flatMap(sourceFixOf), ...[decision.outcome?.growth?.defect ?? []].flat()],
  };
}

/** What the agent gives back by itself needs no change at the source. */
export const sourceFixOf = (change: OutstandingChange): Statement[] =>
  change.class === 'manual' && change.source ? [describeFieldSource(change.source)] : [];

/** Keeps what going back writes, and the way forward again. The inventory no longer says so afterwards. */
export function reversalOf(spec: ActionSpec, inventory?: Inventory | null): Pick<Action, 'reverses'> {
  const { version, revert } = settingsOf(spec);
  if (!inventory || (version ?? revert) === undefined) return {};
  const recorded = revert && findRecordedChange(inventory, spec.target.id, revert.changeId);
  const rollback = indexInventory(inventory)
    .workloads.get(spec.target.id)
    ?.rollbacks?.find(({ toVersion }) => toVersion === version);
  const { fields, redoCommand } = recorded ?? rollback ?? {};
  return fields ? { reverses: { fields, ...(redoCommand && { redoCommand }) } } : {};
}

const parameterNames: Readonly<Record<string, string>> = {
  to: 'replicas',
  toVersion: 'version',
  memoryBytes: 'limits.memory',
  cpuCores: 'limits.cpu',
};

/** "Version" is the agent's own word. The other paths are an engine's, and are not translated. */
const fieldLabel = (id: string, path: string): Statement | string =>
  path === parameterNames.toVersion ? templated(phrase('{0} version'), id) : `${id} ${path}`;

function writtenFieldsOf({ spec, undo, reverses }: Action): FieldChange[] {
  if (reverses?.fields.length)
    return reverses.fields.map(({ path, before, after }) => ({ path, before: after, after: before }));
  if (undo?.name !== spec.name || settingsOf(spec).revert) return [];
  const before = new Map(Object.entries(undo.params));
  return Object.entries(spec.params)
    .filter(([name, value]) => typeof value !== 'object' && value !== before.get(name))
    .map(([name, value]) => ({
      path: (spec.target.kind === 'workload' && parameterNames[name]) || name,
      before: before.get(name)?.toString() ?? null,
      after: String(value),
    }));
}

function resultOf(decision: Decision): Statement {
  const { outcome } = decision;
  if (outcome === null) return templated(outcomeLabelOf(null));
  const { result, verifiedBy, work: [work] = [], why, growth } = outcome;
  if (growth && result === 'succeeded') {
    const all = [growth.why, ...[describeOutcomeWork(outcome) ?? []].flat()];
    return statement('about', { what: templated(outcomeLabelOf(outcome)), why: statement('each', { all }) });
  }
  // A short outage leaves too few failures to compare with. What the reader needs is that it is over.
  if (verifiedBy === 'readiness' && work && work.after.good >= 1 && work.after.bad === 0)
    return statement('each', {
      all: [...downtimeOf(decision), templated(succeedsAgain[work.unit], Math.round(work.after.good))],
    });
  const counts = describeOutcomeWork(outcome) ?? why;
  // The reason of a failure begins with the counts.
  return statement('about', { what: templated(outcomeLabelOf(outcome)), why: result === 'succeeded' ? counts : why });
}

const succeedsAgain = {
  requests: phrase('all {0} requests since have succeeded'),
  jobs: phrase('all {0} jobs since have succeeded'),
  probes: phrase('all {0} test requests since have succeeded'),
};

/** From the exit of what a plan has started until that start. */
function downtimeOf(decision: Decision): Statement[] {
  const [exit] = Object.values(decision.plan.exits ?? {});
  const started = changesMadeBy(decision).at(-1);
  if (exit === undefined || started === undefined || started.atMs - exit.atMs < 1_000)
    return [templated(phrase('It is ready again'))];
  return [templated(phrase('It was down for {0}'), statement('time-span', { ms: started.atMs - exit.atMs }))];
}

function takeBackOf(
  { plan, outcome }: Decision,
  changes: readonly Action[],
  inForce: readonly OutstandingChange[],
): Pick<UnattendedChange, 'takeBack' | 'commands'> {
  const say = (template: string, commands: readonly string[] = []) => ({ takeBack: templated(template), commands });
  if (outcome?.undone === 'undone') return say(phrase('Nothing to take back: the agent has undone it.'));
  if (plan.kind === 'give-back') return say(phrase('Nothing to take back: it returns to what you declared.'));
  const reversals = changes.filter(({ spec }) => settingsOf(spec).version ?? settingsOf(spec).revert);
  // The guard never returns to a state that it found to be bad, so this takes the engine's own command.
  if (reversals.length > 0) {
    const commands = reversals.flatMap(({ reverses }) => reverses?.redoCommand ?? []);
    return commands.length === reversals.length
      ? say(phrase('To take it back, run this where you deploy:'), [...new Set(commands)])
      : say(phrase('To take it back, deploy or make your change again.'));
  }
  if (inForce.length > 0) {
    const commands = inForce.map(({ decisionIds: [id], spec }) =>
      shellQuote(['homeostat', 'outstanding', 'give-back', `${id}:${spec.target.id}`, '--why', 'not wanted']),
    );
    return inForce.some((change) => change.restore === null || ['manual', 'containment'].includes(change.class))
      ? say(phrase('Only an operator can take it back; see:'), ['homeostat outstanding ls'])
      : say(phrase('To take it back, once its cause has passed and the change budget allows:'), commands);
  }
  return changes.every(({ spec }) => actionEntryOf(spec).reversible)
    ? say(phrase('Nothing to take back: no setting is left changed.'))
    : say(phrase('It cannot be taken back.'));
}
