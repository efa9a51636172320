import { agentTexts } from './ko/agent.ts';
import { apiTexts } from './ko/api.ts';
import { autonomyTexts } from './ko/autonomy.ts';
import { briefSettingTexts } from './ko/brief-settings.ts';
import { briefingTexts } from './ko/briefing.ts';
import { captureTexts } from './ko/capture.ts';
import { changeSetTexts } from './ko/change-sets.ts';
import { chaosTexts } from './ko/chaos.ts';
import { chatopsTexts } from './ko/chatops.ts';
import { cliTexts } from './ko/cli.ts';
import { collectorsTexts } from './ko/collectors.ts';
import { commandDraftTexts } from './ko/command-drafts.ts';
import { commandRunTexts } from './ko/command-runs.ts';
import { commandTableTexts } from './ko/command-table.ts';
import { commandsFileTexts } from './ko/commands-file.ts';
import { configTexts } from './ko/config.ts';
import { consumerTexts } from './ko/consumers.ts';
import { containmentTexts } from './ko/containment.ts';
import { customActionTexts } from './ko/custom-actions.ts';
import { daemonTexts } from './ko/daemon.ts';
import { demoTexts } from './ko/demo.ts';
import { directAnswersTexts } from './ko/direct-answers.ts';
import { discoveryTexts } from './ko/discovery.ts';
import { doubtTexts } from './ko/doubts.ts';
import { draftedProfileTexts } from './ko/drafted-profiles.ts';
import { earlierQuotes } from './ko/earlier-quotes.ts';
import { awsEngineTexts } from './ko/engines/aws.ts';
import { clusterApiEngineTexts } from './ko/engines/cluster-api.ts';
import { clusterAutoscalerEngineTexts } from './ko/engines/cluster-autoscaler.ts';
import { dockerEngineTexts } from './ko/engines/docker.ts';
import { flinkEngineTexts } from './ko/engines/flink.ts';
import { flinkFlowTexts } from './ko/engines/flink-flow.ts';
import { hadoopEngineTexts } from './ko/engines/hadoop.ts';
import { hadoopHealthTexts } from './ko/engines/hadoop-health.ts';
import { hostsEngineTexts } from './ko/engines/hosts.ts';
import { kafkaEngineTexts } from './ko/engines/kafka.ts';
import { kafkaBrokerTexts } from './ko/engines/kafka-brokers.ts';
import { kafkaConnectTexts } from './ko/engines/kafka-connect.ts';
import { karpenterEngineTexts } from './ko/engines/karpenter.ts';
import { kubernetesEngineTexts } from './ko/engines/kubernetes.ts';
import { kubernetesAdviceTexts } from './ko/engines/kubernetes-advice.ts';
import { kubernetesSemanticsTexts } from './ko/engines/kubernetes-semantics.ts';
import { kubernetesServerlessTexts } from './ko/engines/kubernetes-serverless.ts';
import { natsEngineTexts } from './ko/engines/nats.ts';
import { openstackEngineTexts } from './ko/engines/openstack.ts';
import { sharedEngineTexts } from './ko/engines/shared.ts';
import { sparkEngineTexts } from './ko/engines/spark.ts';
import { sparkScanTexts } from './ko/engines/spark-scan.ts';
import { entityTexts } from './ko/entities.ts';
import { exhaustionTexts } from './ko/exhaustion.ts';
import { experimentTexts } from './ko/experiments.ts';
import { giveBackTexts } from './ko/give-back.ts';
import { healthTexts } from './ko/health.ts';
import { historyTexts } from './ko/history.ts';
import { investigateTexts } from './ko/investigate.ts';
import { investigationToolTexts } from './ko/investigation-tools.ts';
import { keepTexts } from './ko/keep.ts';
import { largeClusterTexts } from './ko/large-clusters.ts';
import { lookTexts } from './ko/looks.ts';
import { statementTexts } from './ko/messages.ts';
import { modelTexts } from './ko/model.ts';
import { modelMoveTexts } from './ko/model-moves.ts';
import { moveTexts } from './ko/moves.ts';
import { netTexts } from './ko/net.ts';
import { nodeAutoscalerTexts } from './ko/node-autoscalers.ts';
import { nodeBudgetTexts } from './ko/node-budget.ts';
import { nodeCostTexts } from './ko/node-costs.ts';
import { oneVoiceTexts } from './ko/one-voice.ts';
import { orderTexts } from './ko/orders.ts';
import { ownProblemTexts } from './ko/own-problems.ts';
import { pipelineTexts } from './ko/pipeline.ts';
import { policyLintTexts } from './ko/policy-lint.ts';
import { policyMatrixTexts } from './ko/policy-matrix.ts';
import { predictedLeakTexts } from './ko/predicted-leaks.ts';
import { presetTexts } from './ko/presets.ts';
import { preventionTexts } from './ko/prevention.ts';
import { probeTexts } from './ko/probes.ts';
import { profileTexts } from './ko/profiles.ts';
import { prometheusServicesTexts } from './ko/prometheus-services.ts';
import { proposalTexts } from './ko/proposals.ts';
import { repairTexts } from './ko/repair.ts';
import { restoreTexts } from './ko/restore.ts';
import { resumePointTexts } from './ko/resume-points.ts';
import { reviewTexts } from './ko/review.ts';
import { riskTexts } from './ko/risks.ts';
import { roleTexts } from './ko/roles.ts';
import { routeTexts } from './ko/routes.ts';
import { runbookTexts } from './ko/runbooks.ts';
import { safeDefaultTexts } from './ko/safe-defaults.ts';
import { samplingTexts } from './ko/sampling.ts';
import { screenTexts } from './ko/screens.ts';
import { screensReportTexts } from './ko/screens-report.ts';
import { serviceTexts } from './ko/services.ts';
import { shipped } from './ko/shipped.ts';
import { simTexts } from './ko/sim.ts';
import { simWorkTexts } from './ko/sim-work.ts';
import { situationTexts } from './ko/situation.ts';
import { sliTexts } from './ko/slis.ts';
import { stallTexts } from './ko/stalls.ts';
import { stateAfterTexts } from './ko/state-after.ts';
import { storesTexts } from './ko/stores.ts';
import { stormTexts } from './ko/storms.ts';
import { throughputTexts } from './ko/throughput.ts';
import { tuiTexts } from './ko/tui.ts';
import { tuiScreenTexts } from './ko/tui-screens.ts';
import { twinTexts } from './ko/twin.ts';
import { viewsTexts } from './ko/views.ts';
import { webTexts } from './ko/web.ts';
import { whatBreaksNextTexts } from './ko/what-breaks-next.ts';
import { workScreenTexts } from './ko/work-screens.ts';
import { writtenCardTexts } from './ko/written-cards.ts';
import { writtenGuardTexts } from './ko/written-guard.ts';
import { writtenPlanningTexts } from './ko/written-planning.ts';
import { writtenStepTexts } from './ko/written-steps.ts';

/**
 * The Korean translations, keyed by their English text. Each file is named after the source folder that uses its texts.
 * `node tools/messages.ts` lists the missing ones.
 */
export const ko: Readonly<Record<string, string>> = {
  ...earlierQuotes,
  ...shipped,
  ...agentTexts,
  ...apiTexts,
  ...lookTexts,
  ...changeSetTexts,
  ...experimentTexts,
  ...largeClusterTexts,
  ...moveTexts,
  ...sliTexts,
  ...stallTexts,
  ...roleTexts,
  ...draftedProfileTexts,
  ...autonomyTexts,
  ...chaosTexts,
  ...chatopsTexts,
  ...workScreenTexts,
  ...cliTexts,
  ...collectorsTexts,
  ...prometheusServicesTexts,
  ...configTexts,
  ...demoTexts,
  ...directAnswersTexts,
  ...customActionTexts,
  ...restoreTexts,
  ...consumerTexts,
  ...daemonTexts,
  ...awsEngineTexts,
  ...kafkaBrokerTexts,
  ...clusterApiEngineTexts,
  ...clusterAutoscalerEngineTexts,
  ...dockerEngineTexts,
  ...flinkEngineTexts,
  ...throughputTexts,
  ...serviceTexts,
  ...flinkFlowTexts,
  ...resumePointTexts,
  ...hadoopEngineTexts,
  ...sparkScanTexts,
  ...hadoopHealthTexts,
  ...kafkaConnectTexts,
  ...hostsEngineTexts,
  ...kafkaEngineTexts,
  ...karpenterEngineTexts,
  ...nodeCostTexts,
  ...kubernetesEngineTexts,
  ...kubernetesAdviceTexts,
  ...kubernetesSemanticsTexts,
  ...kubernetesServerlessTexts,
  ...natsEngineTexts,
  ...openstackEngineTexts,
  ...sharedEngineTexts,
  ...sparkEngineTexts,
  ...statementTexts,
  ...modelTexts,
  ...containmentTexts,
  ...giveBackTexts,
  ...investigationToolTexts,
  ...commandTableTexts,
  ...orderTexts,
  ...discoveryTexts,
  ...netTexts,
  ...ownProblemTexts,
  ...pipelineTexts,
  ...nodeAutoscalerTexts,
  ...nodeBudgetTexts,
  ...policyLintTexts,
  ...presetTexts,
  ...modelMoveTexts,
  ...captureTexts,
  ...healthTexts,
  ...repairTexts,
  ...proposalTexts,
  ...simTexts,
  ...simWorkTexts,
  ...situationTexts,
  ...briefingTexts,
  ...screenTexts,
  ...stateAfterTexts,
  ...historyTexts,
  ...probeTexts,
  ...profileTexts,
  ...investigateTexts,
  ...riskTexts,
  ...safeDefaultTexts,
  ...screensReportTexts,
  ...runbookTexts,
  ...samplingTexts,
  ...storesTexts,
  ...tuiTexts,
  ...tuiScreenTexts,
  ...policyMatrixTexts,
  ...twinTexts,
  ...viewsTexts,
  ...entityTexts,
  ...webTexts,
  ...predictedLeakTexts,
  ...preventionTexts,
  ...whatBreaksNextTexts,
  ...exhaustionTexts,
  ...commandDraftTexts,
  ...reviewTexts,
  ...routeTexts,
  ...commandRunTexts,
  ...doubtTexts,
  ...stormTexts,
  ...commandsFileTexts,
  ...briefSettingTexts,
  ...keepTexts,
  ...oneVoiceTexts,
  ...writtenCardTexts,
  ...writtenStepTexts,
  ...writtenGuardTexts,
  ...writtenPlanningTexts,
};
