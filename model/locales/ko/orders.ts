export const orderTexts = {
  '{0} is scaled to {1}, so {2} would scale it down.': '{0}의 레플리카는 {1}개이므로 {2}개로 바꾸면 줄어듭니다.',
  '{0} is scaled to {1}, so {2} would scale it up.': '{0}의 레플리카는 {1}개이므로 {2}개로 바꾸면 늘어납니다.',
  'Say what you want done: {0}': '원하는 작업을 입력하세요: {0}',
  'Slack did not list the members of {0}, so your role is unknown; try again':
    'Slack에서 {0} 구성원을 조회하지 못해 역할을 확인할 수 없습니다. 다시 시도하세요',
  '{0} is already approved: {1}': '{0} 이미 승인됨: {1}',
  '{0} waits for approval: {1}': '{0} 승인 대기: {1}',
  'Nothing has changed yet: {0}.': '아직 아무것도 바뀌지 않았습니다. {0}.',
  '{0} is still open; see: homeostat why {1}': '{0} 계획은 아직 끝나지 않았습니다. 확인: homeostat why {1}',
  'the effect did not hold for {0} s': '효과가 {0}초 동안 유지되지 않았습니다',
  'the effect held for {0} s': '효과가 {0}초 동안 유지되었습니다',
  'not restarted: {0}': '재시작 제외: {0}',
  'leaves out {0}, since too few healthy instances would remain; ask again once all are healthy':
    '정상 인스턴스가 너무 적게 남으므로 {0} 제외. 모두 정상이 되면 다시 요청하세요',
  '{0} was modified after the agent started': '에이전트가 시작된 뒤 {0} 파일이 수정되었습니다',
  'restart api': 'api 재시작',
  'scale worker to 6': 'worker 6개로 늘려줘',
  'roll back api': 'api 롤백',
  'drain node-2': 'node-2 드레인',
  'run ACTION': 'ACTION 실행',
  'PROPOSE A CHANGE': '변경 제안',
  'To act on the cluster, use restart, scale, rollback, drain or run, or propose a step from "{0}".':
    '클러스터에 조치하려면 restart, scale, rollback, drain, run 명령을 쓰거나 "{0}"에서 단계를 골라 제안하세요.',
  'The agent has not read the cluster yet.': '에이전트가 아직 클러스터를 읽지 못했습니다.',
  'This command takes a {0}, not the {1} {2}.': '이 명령의 대상은 {0}입니다. {1} {2}에는 쓸 수 없습니다.',
  'The agent knows no earlier version of {0}.': '에이전트가 아는 {0}의 이전 버전이 없습니다.',
  '{0} is already scaled to {1}.': '{0}의 레플리카는 이미 {1}개입니다.',
  'The configuration declares no action "{0}".': '설정에 "{0}" 조치가 선언되어 있지 않습니다.',
  'For one instance, send "{0}". In a shell, an approver\'s "{1}" makes a plan for each.':
    '인스턴스 하나만 재시작하려면 "{0}" 명령을 보내세요. 승인자가 셸에서 "{1}" 명령을 실행하면 인스턴스마다 계획을 만듭니다.',
  'Propose to restart an instance, or all of a workload in turn': '인스턴스 재시작 또는 워크로드 순차 재시작 제안',
  'Propose a number of replicas': '레플리카 수 변경 제안',
  'Propose to roll a workload back to its previous version': '워크로드를 이전 버전으로 롤백하도록 제안',
  'Propose to move all work off a node': '노드의 모든 작업을 옮기도록 제안',
  'Propose an action that the configuration declares': '설정에 선언된 조치 제안',
  'is approved, but cannot start yet': '승인되었지만 아직 시작할 수 없음',
  'The measured result follows here.': '측정 결과는 여기에 알려 드립니다.',
  'Propose "{0}"?': '"{0}" 작업을 제안할까요?',
  'Its card comes next. Nothing changes until it is approved.':
    '다음 화면에 카드가 표시됩니다. 승인 전에는 아무것도 바뀌지 않습니다.',
  '{0} asked for it, so it stays until someone adopts it or gives it back':
    '{0}의 요청이므로 누군가 인수하거나 되돌릴 때까지 유지됩니다',
  '{0} has made the same change': '{0} 계획이 같은 변경을 이미 수행했습니다',
  'a request': '요청',
  'the diagnosis has changed to: {0}': '진단이 바뀌었습니다: {0}',
  '{0} has changed nothing. Check "status", and ask again if it is still needed.':
    '{0} 계획은 아무것도 바꾸지 않았습니다. "status"로 확인하고, 여전히 필요하면 다시 요청하세요.',
  'Not carried out: {0}': '수행하지 않은 단계: {0}',
  'the signal "{0}" of {1}': '{1}의 "{0}" 신호',
  'Running plans count toward the limit. Ask again after {0}.':
    '실행 중인 계획도 한도에 포함됩니다. {0} 종료 후 다시 요청하세요.',
  '{0} made the same change {1} ago': '{0} 계획이 {1} 전에 같은 변경을 수행했습니다',
  '{0} of the replicas of {1}, chosen by the engine; {2} of capacity': '{1}의 레플리카 {0}개(엔진이 선택), 용량의 {2}',
  'this brings back {0}, which {1} rolled back': '{1} 계획이 롤백한 {0} 버전으로 되돌아갑니다',
  'the agent removes only containers that it added, so {0} cannot go below {1}':
    '에이전트는 직접 추가한 컨테이너만 제거하므로 {0}의 최소 개수는 {1}개입니다',
  'lower the count where you set it, such as in the Compose file': 'Compose 파일 등 개수를 설정한 곳에서 줄이세요',
  'a second replica of {0} would take more connections of {1}': '{0}의 두 번째 복제본은 {1}의 연결을 더 차지합니다',
  '{0} cannot go above {1}, because a copy would share a host port or a volume':
    '복제본이 호스트 포트나 볼륨을 공유하게 되므로 {0}의 최대 개수는 {1}개입니다',
  'give each replica its own, and raise the count where you set it':
    '레플리카마다 따로 지정한 뒤 개수를 설정한 곳에서 늘리세요',
  'brings back {0} of the instances of {1}': '{1}의 인스턴스 {0}개를 복구합니다',
  '{0} scaled to {1}': '{0} 레플리카 {1}개',
  'The change may be partly made, or still running. Check its target, which stays on hold until it is resumed; see "status".':
    '변경이 일부만 적용되었거나 아직 실행 중일 수 있습니다. 대상을 확인하세요. 재개할 때까지 보류됩니다. "status"를 참고하세요.',
};
