export const kubernetesServerlessTexts = {
  'its {0} scale bounds are not numbers, or are outside the cluster’s limits':
    '{0} 스케일 범위가 숫자가 아니거나 클러스터의 제한을 벗어납니다',
  'this version of {0} ignores a changed minimum; `homeostat doctor` names the version needed':
    '이 버전의 {0}은(는) 최소값 변경을 무시합니다. 필요한 버전은 `homeostat doctor`에서 확인하세요',
  'its version and default scale bounds are unknown: {0}': '버전과 기본 스케일 범위를 알 수 없습니다: {0}',
  'for warm-ups, use Knative 1.21 or newer, and let the agent read the ConfigMap {0}':
    '예열하려면 Knative 1.21 이상을 사용하고 에이전트가 ConfigMap {0}을(를) 읽을 수 있게 하세요',
  'for warm-ups, use Knative 1.21 or newer': '예열하려면 Knative 1.21 이상을 사용하세요',
  'the labels of the ConfigMap {0} name no version': 'ConfigMap {0}의 레이블에 버전이 없습니다',
  'version {0} ignores a changed minimum, so nothing is warmed up':
    '버전 {0}은(는) 최소값 변경을 무시하므로 예열하지 않습니다',
  'version {0} supports warm-ups': '버전 {0}은(는) 예열을 지원합니다',
  '{0} wants replicas, but {1} has stayed at zero for over {2} min':
    '{0}에 레플리카가 필요하지만 {1}이(가) {2}분 넘게 0개에 머물러 있습니다',
};
