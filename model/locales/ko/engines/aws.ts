export const awsEngineTexts = {
  '{0} may also size the group, and `takeOver` is not set':
    '{0}도 그룹 크기를 정할 수 있고 `takeOver`가 설정되지 않았습니다',
  'cannot have both `autoscaled: true` and `takeOver: true`':
    '`autoscaled: true`와 `takeOver: true`를 함께 지정할 수 없습니다',
  'set `autoscaled: true` if something scales it in, or `takeOver: true` to let the agent do that':
    '그룹을 축소하는 주체가 있으면 `autoscaled: true`를, 에이전트에 맡기려면 `takeOver: true`를 설정하세요',
  'nothing shows that {0} scales the group in, so its minimum is not raised for forecasts':
    '{0}이(가) 그룹을 축소한다는 근거가 없어 예측에 따라 최소 크기를 올리지 않습니다',
  '{0} may also size the group, so the agent grows it but terminates no machine':
    '{0}도 그룹 크기를 정할 수 있어 에이전트는 그룹을 늘리기만 하고 머신을 종료하지 않습니다',
  '{0}: the response is not that of AWS; check endpoint': '{0}: AWS의 응답이 아닙니다. endpoint를 확인하세요',
  'there is no Auto Scaling group {0} in {1}': '{1}에 Auto Scaling 그룹 {0}이(가) 없습니다',
  '{0} is not among the configured groups': '{0}은(는) 설정된 그룹이 아닙니다',
  'the process {0} is suspended': '{0} 프로세스가 일시 중단되어 있습니다',
  'AWS is rebalancing the zones of {0}': 'AWS가 {0}의 가용 영역을 재조정하고 있습니다',
  'correct the group, or remove it from groups': '그룹을 수정하거나 groups에서 제거하세요',
  'docs/engines/{0}.md lists what it needs': '필요한 조건은 docs/engines/{0}.md 참고',
  '{0} instances desired, between {1} and {2}': '희망 인스턴스 {0}개, 범위 {1}~{2}',
  '{0} controls the node count; the agent changes only the minimum size':
    '{0}이(가) 개수를 관리하므로 에이전트는 최소 크기만 조정합니다',
  'new instances have scale-in protection, so the agent cannot remove them':
    '새 인스턴스에 축소 보호가 적용되어 에이전트가 제거할 수 없습니다',
  'turn it off for the group': '그룹에서 이 설정을 끄세요',
  'the last launch failed: {0}': '마지막 시작이 실패했습니다: {0}',
  'see the group’s activity history': '그룹의 활동 기록을 확인하세요',
  'an instance refresh is in progress': '인스턴스 새로 고침이 진행 중입니다',
  'lifecycle hook {0} may delay {1} by {2} s': '수명 주기 후크 {0}이(가) {1}을(를) {2}초 지연시킬 수 있습니다',
  'the request timed out': '응답 시간 초과',
  'no AWS credentials: {0}': 'AWS 자격 증명이 없습니다: {0}',
  '{0} measures its capacity in {1}, so its nodes cannot be counted':
    '{0}은(는) 용량을 {1} 단위로 측정하므로 노드 수를 셀 수 없습니다',
  '{0} has weighted instance types, so its nodes cannot be counted':
    '{0}에는 가중치가 있는 인스턴스 유형이 있어 노드 수를 셀 수 없습니다',
  'an EKS managed node group': 'EKS 관리형 노드 그룹',
  'scaling policy {0}': '조정 정책 {0}',
  'an autoscaler': '오토스케일러',
  'it has scale-in protection': '축소 보호가 적용되어 있습니다',
  'its lifecycle state is {0}': '수명 주기 상태가 {0}입니다',
  'EC2 Auto Scaling groups, as node capacity': '노드 용량으로 사용하는 EC2 Auto Scaling 그룹',
  'the AWS SDK, which is installed separately, and credentials with the IAM policy in docs/engines/aws.md':
    '별도로 설치하는 AWS SDK와 docs/engines/aws.md의 IAM 정책이 적용된 자격 증명',
  'the AWS SDK is not installed; run npm install --global {0}, or build the image with --aws (docs/install.md)':
    'AWS SDK가 설치되지 않았습니다. npm install --global {0}을(를) 실행하거나 --aws로 이미지를 빌드하세요 (docs/install.md)',
  'names a group twice': '같은 그룹이 두 번 지정되었습니다',
};
