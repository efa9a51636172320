import type { CommandResult } from '../model/command.ts';
import type { EntityRef } from '../model/entity.ts';
import type { InvestigationToolCall } from '../model/investigation/investigation.ts';
import type { Rendered } from '../model/messages/render.ts';
import type { Brief } from '../model/plans/brief.ts';
import type { CandidateAction, ProposalResult } from '../model/plans/proposal.ts';
import type { MeasuredCluster } from '../model/simulation/measured-cluster.ts';
import type { EngineQueryResult, LivePolicyExplanation } from '../views/agent-api.ts';
import type { AlertHygiene } from '../views/alert-hygiene.ts';
import type { ApprovalView } from '../views/approvals.ts';
import type { RequiredApprover } from '../views/approver.ts';
import type { ChangeSetView } from '../views/changes.ts';
import type { CommandRow } from '../views/command-results.ts';
import type { DecisionView } from '../views/decision.ts';
import type { EntityListView, EntityView } from '../views/entities/types.ts';
import type { calibrationView, feedbackView } from '../views/feedback.ts';
import type { FleetView } from '../views/fleet/fleet.ts';
import type { ForecastsView } from '../views/forecasts.ts';
import type { ImpactView } from '../views/impact.ts';
import type { IncidentView } from '../views/incident.ts';
import type { IncidentPage } from '../views/incident-page.ts';
import type { IncidentRecording } from '../views/incident-recording.ts';
import type { ApiInventoryView } from '../views/inventory.ts';
import type { LogsView } from '../views/logs.ts';
import type { TrafficView } from '../views/map/traffic.ts';
import type { ModelsView } from '../views/models.ts';
import type { Overview } from '../views/overview.ts';
import type { PipelineView, StageView } from '../views/pipeline.ts';
import type { PolicyMatrixView } from '../views/policy-matrix.ts';
import type { RecordedQueryContext } from '../views/query/recording.ts';
import type { RepairToKeep } from '../views/repairs-to-keep.ts';
import type { PatchAnswerView, RolloutView } from '../views/rollout.ts';
import type { SourceRow } from '../views/sources.ts';

/** A proposal's rehearsal and verdict, with a status message. */
export interface ProposalResponse extends ProposalResult {
  readonly message: string;
  /** Null unless the proposal awaits approval. */
  readonly approver: RequiredApprover | null;
}

interface OtlpResponse<Count extends string> {
  readonly partialSuccess?: Readonly<Record<Count | 'errorMessage', string>>;
}

/**
 * The JSON response type of each endpoint that declares no response schema of its own. `node tools/reference.ts`
 * generates response-schemas.json from these types.
 */
export interface ApiResponseBodies {
  readonly healthz: { readonly status: 'ok'; readonly version: string };
  readonly readyz: { readonly status: 'ready' };
  readonly status: Overview;
  readonly commandResults: { readonly commands: readonly CommandRow[] };
  readonly repairsToKeep: { readonly repairs: readonly RepairToKeep[] };
  readonly sources: { readonly sources: readonly SourceRow[] };
  readonly fleet: { readonly fleet: FleetView | null };
  readonly incidents: IncidentPage;
  readonly incident: IncidentView;
  readonly decision: DecisionView;
  readonly approvals: { readonly approvals: readonly ApprovalView[] };
  readonly override: Required<Omit<Extract<CommandResult, { ok: true }>, 'moves' | 'proposed' | 'patch'>>;
  readonly policyMatrix: PolicyMatrixView;
  readonly comparePolicy: PolicyMatrixView;
  readonly explainPolicy: Rendered<LivePolicyExplanation>;
  readonly moves: { readonly moves: readonly CandidateAction[]; readonly message?: string };
  readonly checkChange: ProposalResponse;
  readonly proposeChange: ProposalResponse;
  readonly offerAgain: ProposalResponse;
  readonly checkProposal: ProposalResponse;
  readonly propose: ProposalResponse;
  readonly draft: ProposalResponse;
  readonly rollout: { readonly rollout: RolloutView | null };
  readonly rolloutPlan: PatchAnswerView;
  readonly startRollout: PatchAnswerView;
  readonly abortRollout: PatchAnswerView;
  readonly feedback: ReturnType<typeof feedbackView>;
  readonly calibration: ReturnType<typeof calibrationView>;
  readonly models: ModelsView;
  readonly inventory: ApiInventoryView;
  readonly changeSets: { readonly changes: readonly ChangeSetView[] };
  readonly measuredCluster: MeasuredCluster;
  readonly entities: EntityListView;
  readonly entity: EntityView;
  readonly traffic: TrafficView;
  readonly pipeline: PipelineView;
  readonly impact: ImpactView;
  readonly describe: {
    readonly entity: EntityRef;
    readonly answers: readonly EngineQueryResult[];
    readonly stage?: StageView;
  };
  readonly look: InvestigationToolCall;
  readonly logs: LogsView;
  readonly incidentBrief: Brief;
  readonly incidentRecording: IncidentRecording;
  readonly recording: RecordedQueryContext;
  readonly forecasts: ForecastsView;
  readonly alerts: AlertHygiene;
  readonly alertmanager: { readonly accepted: number; readonly repeated: number };
  readonly otlpMetrics: OtlpResponse<'rejectedDataPoints'>;
  readonly otlpLogs: OtlpResponse<'rejectedLogRecords'>;
  readonly otlpTraces: OtlpResponse<'rejectedSpans'>;
}
