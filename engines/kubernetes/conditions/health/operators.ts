/** Patterns by field path. Any other key is the type of a status condition, and is matched against `STATUS REASON`. */
export type HealthTests = Readonly<Record<string, RegExp>>;

export interface OperatorHealth {
  /** Matches `GROUP/KIND`. */
  readonly of: RegExp;
  readonly failing?: HealthTests;
  /** Works, with less redundancy or an old configuration. */
  readonly impaired?: HealthTests;
  /** Stopped on purpose. */
  readonly idle?: HealthTests;
  /** The object is one run. A failed `build` is a result, and is not reported; a failed `task` is a warning. */
  readonly run?: 'build' | 'task';
}

const [yes, no] = [/^True/, /^False/];
const ready = { Ready: no };

/** How common operators report health. The first matching row applies. */
const operatorHealthTable: readonly OperatorHealth[] = [
  { of: /^(tekton\.dev|shipwright\.io)\/\w*Run$/, run: 'build' },
  {
    of: /^(build\.openshift\.io|kpack\.io)\/Build$|^prow\.k8s\.io\/|^actions\.github\.com\/EphemeralRunner$/,
    run: 'build',
  },
  { of: /^argoproj\.io\/(Workflow|AnalysisRun|Experiment)$/, run: 'task' },
  {
    of: /^argoproj\.io\/Application$/,
    failing: { 'status.health.status': /^Degraded/ },
    impaired: { 'status.operationState.phase': /^(Failed|Error)/ },
  },
  { of: /^argoproj\.io\/ApplicationSet$/, failing: { ErrorOccurred: yes } },
  {
    of: /^argoproj\.io\/Rollout$/,
    failing: { 'status.phase': /^Degraded/, InvalidSpec: yes, Progressing: no },
    idle: { 'status.phase': /^Paused/ },
  },
  { of: /^flagger\.app\/Canary$/, impaired: { 'status.phase': /^Failed/ } },
  { of: /\.toolkit\.fluxcd\.io\//, failing: { ...ready, Stalled: yes } },
  {
    of: /^kafka\.strimzi\.io\//,
    failing: { ...ready, NotReady: yes, 'status.connectorStatus|connectors.connector|tasks.state': /^FAILED/ },
    idle: { ReconciliationPaused: yes },
  },
  { of: /\.k8s\.elastic\.co\//, failing: { 'status.health': /^red/, 'status.phase': /^Invalid/ } },
  {
    of: /^ceph\.rook\.io\//,
    failing: { 'status.ceph.health': /^HEALTH_ERR/, 'status.phase|state': /Fail|^Error/ },
    impaired: { 'status.ceph.health': /^HEALTH_WARN/ },
  },
  {
    of: /^longhorn\.io\/Volume$/,
    failing: { 'status.robustness': /^faulted/ },
    impaired: { 'status.robustness': /^degraded/ },
  },
  {
    of: /^kubevirt\.io\/VirtualMachine$/,
    failing: { Failure: yes, 'status.printableStatus': /Err|BackOff/ },
    idle: { 'spec.runStrategy': /^Halted/, 'spec.running': /^false/, 'status.printableStatus': /^(Stopped|Paused)/ },
  },
  {
    of: /^kubevirt\.io\/VirtualMachineInstance$/,
    failing: { 'status.phase': /^Failed/ },
    idle: { Paused: yes, 'status.phase': /^Succeeded/ },
  },
  { of: /^cdi\.kubevirt\.io\/DataVolume$/, idle: { 'status.phase': /^(WaitForFirstConsumer|PendingPopulation)/ } },
  { of: /^(management|provisioning)\.cattle\.io\/Cluster$/, failing: ready },
  {
    of: /^postgresql\.cnpg\.io\/Cluster$/,
    failing: { ...ready, ContinuousArchiving: no, 'status.phase': /unrecoverable|^Unable/ },
    impaired: { LastBackupSucceeded: no },
  },
  { of: /^acid\.zalan\.do\/postgresql$/, failing: { 'status.PostgresClusterStatus': /Failed|Invalid/ } },
  { of: /\.percona\.com\//, failing: { 'status.state': /^(error|failed)/i }, idle: { 'spec.pause': /^true/ } },
  { of: /^(mongodbcommunity\.)?mongodb\.com\//, failing: { 'status.phase': /^Failed/ } },
  { of: /^rabbitmq\.com\//, failing: { ...ready, ClusterAvailable: no, ReconcileSuccess: no } },
  {
    of: /^monitoring\.coreos\.com\//,
    failing: { Available: no, Reconciled: no },
    impaired: { Available: /^Degraded/ },
  },
  { of: /^bitnami\.com\/SealedSecret$/, failing: { Synced: no } },
  { of: /\.(crossplane|upbound)\.io\//, failing: { ...ready, Synced: no, Healthy: no }, impaired: { Installed: no } },
  {
    of: /(^|\.)cluster\.x-k8s\.io\//,
    failing: { 'status.phase': /^Failed/, 'status.failureReason': /./ },
    idle: { Paused: yes },
  },
  { of: /\.services\.k8s\.aws\//, failing: { 'ACK.Terminal': yes }, impaired: { 'ACK.Recoverable': yes } },
  {
    of: /^velero\.io\//,
    failing: { 'status.phase': /^(Failed|Unavailable)/ },
    impaired: { 'status.phase': /PartiallyFailed/ },
  },
  { of: /^snapshot\.storage\.k8s\.io\//, impaired: { 'status.error.message': /./ } },
  { of: /^sparkoperator\.k8s\.io\/ScheduledSparkApplication$/, failing: { 'status.scheduleState': /^Failed/ } },
  { of: /^sparkoperator\.k8s\.io\//, run: 'task', impaired: { 'status.applicationState.state': /FAILED/ } },
  {
    of: /^flink\.apache\.org\//,
    impaired: {
      'status.jobStatus.state': /^FAILED/,
      'status.jobManagerDeploymentStatus': /^ERROR/,
      'status.lifecycleState': /^(FAILED|ROLLED_BACK)/,
    },
    idle: { 'spec.job.state': /^suspended/ },
  },
  {
    of: /^operators\.coreos\.com\//,
    failing: { 'status.phase': /^Failed/, InstallPlanFailed: yes, ResolutionFailed: yes },
  },
  { of: /^(config|operator|machineconfiguration)\.openshift\.io\//, failing: { Degraded: yes, Available: no } },
  { of: /^projectcontour\.io\/HTTPProxy$/, failing: { 'status.currentStatus': /^invalid/ } },
  { of: /^gateway\.networking\.k8s\.io\//, failing: { Accepted: no, Programmed: no, ResolvedRefs: no } },
  // A Revision that failed stays for days after it was replaced. While it is in use, its Route reports the failure.
  { of: /\.knative\.dev\/PodAutoscaler$/, failing: ready, idle: { 'spec.reachability': /^Unreachable/ } },
  { of: /(^|\.)keda\.sh\//, failing: ready, impaired: { Fallback: yes } },
  {
    of: /(^|\.)(cert-manager\.io|external-secrets\.io|knative\.dev|kserve\.io|k8s\.mariadb\.com|k8s\.keycloak\.org|cnrm\.cloud\.google\.com)\//,
    failing: ready,
  },
];

export const operatorHealthOf = (apiVersion: string, kind: string): OperatorHealth | undefined =>
  operatorHealthTable.find(({ of }) => of.test(`${apiVersion.split('/')[0]}/${kind}`));

export const isHealthFieldPath = (key: string): boolean => /^(spec|status)\./.test(key);
