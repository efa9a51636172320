import { incidentEntities } from '../../agent/knowledge/incident-entities.ts';
import { workloadOrSelf } from '../../agent/monitor/inventory-index.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { StoredInvestigationReport } from '../../model/investigation/investigated-draft.ts';
import { dayMs } from '../../model/time.ts';
import { investigationView } from '../../views/investigation.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';

const findingsMax = 2;
/** Each costs a read of the store. */
const searchedMax = 30;

/** What the model found in the incidents that are still open, and in the past day's on the same workloads. */
export function earlierFindings(
  { knowledge, inventory, nowMs }: QueryContext,
  incident: Incident,
  reportOf: (incident: Incident) => StoredInvestigationReport | null,
  reader: ReadAccess,
) {
  const placeOf = (entity: EntityRef) => entityKey(workloadOrSelf(entity, inventory));
  const places = new Set(incidentEntities(knowledge, incident).map(placeOf));
  return [...knowledge.incidents.values()]
    .filter(({ id, resolvedAtMs }) => knowledge.drafts.has(id) && nowMs - (resolvedAtMs ?? nowMs) <= dayMs)
    .slice(-searchedMax)
    .flatMap((other) => {
      const report = reportOf(other);
      // The view withholds what came from another team's text.
      const view = investigationView({ knowledge, incident: other, report, runningModel: null }, reader);
      if (!report || !view?.cause) return [];
      const isHere = [other.entity, report.culprit ?? []].flat().some((entity) => places.has(placeOf(entity)));
      const isOpen = other.resolvedAtMs === null;
      const { cause, culprit, changeId, proposal, refused } = view;
      const finding = { incident: other.id, isOpen, cause, culprit, changeId, proposal, refused: refused?.reason };
      return isHere || isOpen ? { finding, isHere, inspects: report.inspects } : [];
    })
    .sort((a, b) => Number(a.isHere) - Number(b.isHere))
    .slice(-findingsMax);
}
