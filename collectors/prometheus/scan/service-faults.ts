import type { Condition } from '../../../model/conditions/condition.ts';
import { scanCondition } from '../../../model/conditions/scan-condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import type { SurveyedRequests } from '../../../model/telemetry/metric-survey.ts';
import type { EventSlo } from '../../../model/telemetry/slo.ts';
import { numberText } from '../../../model/text.ts';
import { rowsByOwner } from '../profiles/poll.ts';
import { evaluatePromql } from '../query.ts';
import type { PrometheusSnapshot } from '../snapshot.ts';
import type { SurveyReader } from './survey-reader.ts';

/** As the agent judges a service without history. At a lower rate, one failure is a large share. */
const failing = { ratioMin: 0.05, perMinuteMin: 5 };

const failuresFix = templated(phrase('Read its log, and check its last release and its dependencies'));

const share = (ratio: number) => numberText(ratio, { style: 'percent', maximumSignificantDigits: 2 });
const workload = (id: string) => ({ kind: 'workload', id }) as const;

/** Services that do not answer, or that fail their clients. */
export async function serviceFaults(
  reader: SurveyReader,
  snapshot: PrometheusSnapshot,
  requests: readonly SurveyedRequests[],
): Promise<Condition[]> {
  return [...downTargets(reader, snapshot), ...(await lostPrograms(reader)), ...requests.flatMap(failingRequests)];
}

function downTargets({ poll }: SurveyReader, { scrapes }: PrometheusSnapshot): Condition[] {
  const byWorkload = Map.groupBy(scrapes, ({ labels }) => poll.ownerOf(labels)?.workloadId ?? labels.job);
  return [...byWorkload].flatMap(([id, targets]) => {
    const down = targets.flatMap(({ labels, value }) => (value === 0 ? (labels.instance ?? '') : []));
    if (id === undefined || down.length === 0) return [];
    return scanCondition('target-down', workload(id), {
      summary: templated(
        phrase('{0} of {1} scrape targets do not answer: {2}'),
        down.length,
        targets.length,
        down.join(', '),
      ),
      fix: { text: templated(phrase('Start the process, or correct the target in the scrape configuration')) },
      severity: 3,
    });
  });
}

async function lostPrograms({ poll }: SurveyReader): Promise<Condition[]> {
  const found: Condition[] = [];
  for (const { name, up, workerLabel } of poll.profiles) {
    if (up === undefined || workerLabel !== undefined) continue;
    for (const { owner, rows } of rowsByOwner(poll, await poll.rows(up)).values()) {
      if (rows.some(({ value }) => value > 0)) continue;
      const summary = templated(phrase('its exporter cannot reach {0}: {1} is 0'), name, up);
      const text = templated(phrase('Check that it runs, then the address and the credentials of the exporter'));
      found.push(
        scanCondition('program-unreachable', workload(owner.workloadId), { summary, fix: { text }, severity: 2 }),
      );
    }
  }
  return found;
}

function failingRequests({ workload: id, perS, failedPerS, errors }: SurveyedRequests): Condition | [] {
  if (60 * failedPerS < failing.perMinuteMin || failedPerS < failing.ratioMin * perS) return [];
  return scanCondition('requests-failing', workload(id), {
    summary: templated(phrase('{0} of its requests fail'), share(failedPerS / perS)),
    evidence: [templated(phrase('{0} failures a second: {1}'), failedPerS.toFixed(2), errors)],
    fix: { text: failuresFix },
    severity: 2,
  });
}

/** The SLOs whose events fail more often now than their objectives allow. */
export async function missedSlos(
  { source, signal, failures }: SurveyReader,
  slos: readonly EventSlo[],
): Promise<Condition[]> {
  const found: Condition[] = [];
  for (const { id, entity, events, bound } of slos) {
    const perS = async (query: string) => {
      const result = await evaluatePromql(source, query, signal);
      if (!result.ok) failures.push({ ...result, why: `SLO ${id}: ${result.why}` });
      return result.ok ? sum(result.found.map(({ points }) => points[0]?.value ?? 0)) : Number.NaN;
    };
    const ratio = (await perS(events.errors)) / (await perS(events.total));
    if (!Number.isFinite(ratio) || ratio <= bound) continue;
    const summary = templated(
      phrase('{0} of the events of the SLO {1} are bad; it allows {2}'),
      share(ratio),
      id,
      share(bound),
    );
    found.push({
      ...scanCondition('slo-missed', entity, { summary, fix: { text: failuresFix }, severity: 3 }),
      key: `slo-missed/${id}`,
    });
  }
  return found;
}
