export const nodeAutoscalerTexts: Readonly<Record<string, string>> = {
  'Starting node': '시작 중인 노드',
  'The node autoscaler reports: {0}': '노드 오토스케일러 보고: {0}',
  'Check the limits, quota and health of the node group that the pod is meant for':
    '파드가 실행될 노드 그룹의 한도, 할당량, 상태를 확인하세요',
  '{0} still waits for the node that was ordered for it: {1}': '{0}: 요청된 노드를 아직 기다리고 있습니다: {1}',
  'Check the autoscaler’s log, and the new machine’s boot log, join token and network':
    '오토스케일러 로그와 새 머신의 부팅 로그, 조인 토큰, 네트워크를 확인하세요',
  'machine {0} was deleted without having joined': '머신 {0}: 클러스터에 참여하지 못한 채 삭제되었습니다',
  '{0} waits for a node that is starting: {1}': '{0}: 시작 중인 노드를 기다리고 있습니다: {1}',
  'the node that would fit, {0}, is being removed': '배치할 수 있는 노드({0})가 제거되는 중입니다',
  'Check why no node takes its place': '대체 노드가 추가되지 않는 이유를 확인하세요',
};
