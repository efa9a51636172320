export const stormTexts: Readonly<Record<string, string>> = {
  '{0} workloads': '워크로드 {0}개',
  '{0} components': '구성 요소 {0}개',
  '{0} are affected by a fault of their dependency {1}': '{0}가 의존 대상 {1}의 장애에 영향을 받습니다',
  '{0} are affected by the loss of {1}': '{0}가 {1} 손실에 영향을 받습니다',
  '{0} are affected by a fault of their node {1}': '{0}가 노드 {1}의 장애에 영향을 받습니다',
  '{0} went wrong after they were changed together': '{0}가 함께 변경된 뒤 문제가 생겼습니다',
  '{0} nodes went down, such as {1}': '{1} 등 노드 {0}개 다운',
  '{0} nodes went down together: {1}': '노드 {0}개가 함께 다운됨: {1}',
  '{0} have the same fault': '{0}에 같은 장애가 있습니다',
  '{0}, such as: {1}': '{0}. 예: {1}',
  'the request of a storm runs only through its parts': '대규모 장애의 승인 요청은 그에 속한 계획으로만 실행됩니다',
  'it runs in wave {0} of the storm’s repair, which has at most {1} plans':
    '대규모 장애 복구의 {0}번째 웨이브에서 실행되며, 이 웨이브의 계획은 최대 {1}개입니다',
  'it waits until most of the {1} plans of wave {0} have helped':
    '{0}번째 웨이브의 계획 {1}개 중 과반이 효과를 낼 때까지 기다립니다',
  'the same repair has not helped elsewhere in this storm: {0} of the {1} plans of a wave failed, such as {2}':
    '이 대규모 장애의 다른 곳에서 같은 복구가 효과가 없었습니다. 한 웨이브의 계획 {1}개 중 {0}개가 실패했습니다(예: {2})',
  'the repair of a storm runs in waves, and the current wave is full':
    '대규모 장애의 복구는 웨이브 단위로 실행되며, 현재 웨이브가 가득 찼습니다',
  'a wave of the same repair did not help': '같은 복구의 한 웨이브가 효과가 없었습니다',
  'nothing; it goes ahead in a later wave': '조치가 필요 없습니다. 다음 웨이브에서 진행됩니다',
  '{0} plans in waves: at most {1} at first, and {2} times as many after each wave that helps':
    '계획 {0}개를 웨이브로 실행합니다. 처음에는 최대 {1}개이고, 효과가 있는 웨이브마다 {2}배로 늘립니다',
  'each of its plans is rehearsed by itself': '각 계획은 따로 리허설합니다',
  'none of its plans needs this approval any more': '이 승인이 필요한 계획이 더는 없습니다',
  '{0} of its plans succeeded, {1} did not, and {2} did not run':
    '계획 {0}개는 성공했고, {1}개는 성공하지 못했으며, {2}개는 실행되지 않았습니다',
  '{0} of {1} repairs have succeeded in {2}': '복구 {1}건 중 {0}건 성공: {2}',
  '{0} workload(s): {1}': '워크로드 {0}개: {1}',
  Affected: '대상',
  'Every target is listed by: {0}': '모든 대상을 보려면: {0}',
  'The agent ran {0} repair(s) for its faults.': '에이전트가 이에 속한 장애에 복구 {0}건을 실행했습니다.',
  'More has failed; see {0}': '장애가 더 발생했습니다. {0} 참고',
  '{0} more; read them with: {1}': '{0}개 더 있습니다. 보려면: {1}',
  '{0} of the {1} plans of {2} are offered again, and one request will hold them in a moment':
    '{2}의 계획 {1}개 중 {0}개를 다시 제안했으며, 곧 하나의 승인 요청으로 묶입니다',
  'Affected workloads ({0})': '영향받은 워크로드({0}개)',
  'Faults ({0} of {1} open)': '장애({1}건 중 {0}건 진행 중)',
  'It is one fault of the storm {0}.': '대규모 장애 {0}에 속한 장애입니다.',
  'in waves; {0} of {1} faults are still open': '웨이브로 진행 중이며, 장애 {1}건 중 {0}건이 남았습니다',
  'is overloaded, and does less': '과부하로 일부 작업을 줄였습니다',
  'it updates no forecasts and repeats no rehearsals': '예측을 갱신하지 않고 리허설을 반복하지 않습니다',
  'it does not inspect or sample containers by itself, or search for abnormal series':
    '컨테이너를 자동으로 점검하거나 샘플링하지 않고, 이상 시계열도 검색하지 않습니다',
  'it plans for a few incidents at a time': '한 번에 몇 개의 인시던트만 계획합니다',
  'it still detects faults, pages and obeys STOP, and resumes the rest by itself; if this lasts, raise `ownLimits` or divide the cluster among several agents':
    '장애 감지, 호출, STOP은 계속 동작하며 나머지는 자동으로 재개됩니다. 이 상태가 계속되면 `ownLimits`를 높이거나 클러스터를 여러 에이전트로 나누세요',
  'its memory reached {0} MiB, and `ownLimits.memory` is {1} MiB':
    '메모리가 {0} MiB에 이르렀고 `ownLimits.memory`는 {1} MiB입니다',
  'its CPU use reached {0} cores, and `ownLimits.cpuRatio` is {1}':
    'CPU 사용량이 {0}코어에 이르렀고 `ownLimits.cpuRatio`는 {1}입니다',
  'its control loop runs every {0} s': '제어 루프가 {0}초마다 실행됩니다',
  'the agent is overloaded: {0}; so {1}': '에이전트가 과부하 상태입니다: {0}. 그래서 {1}',
  'the cluster has {0} instances, and one agent is known to keep up with {1}':
    '클러스터의 인스턴스는 {0}개이고, 에이전트 하나로 확인된 규모는 {1}개입니다',
  'divide its namespaces or hosts among {0} agents, each with `ownLimits.memory: {1}`':
    '네임스페이스나 호스트를 에이전트 {0}개로 나누고, 각각 `ownLimits.memory: {1}`로 설정하세요',
  'the cluster has {0} instances, for which the agent may need more than its {1} MiB, and would then shed work':
    '클러스터의 인스턴스가 {0}개여서 에이전트에 {1} MiB보다 많은 메모리가 필요할 수 있으며, 그러면 작업을 줄이게 됩니다',
  "set `ownLimits.memory: {0}`, and give the agent's container more than that":
    '`ownLimits.memory: {0}`로 설정하고, 에이전트 컨테이너에는 그보다 많이 할당하세요',
  'cluster size': '클러스터 규모',
};
