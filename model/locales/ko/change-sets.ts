/** Recorded changes, and their undo. */
export const changeSetTexts = {
  'the engine reports a fault of just what it changed': '엔진이 바로 이 변경 대상의 장애를 보고함',
  'it reaches the workload that is at fault': '원인 워크로드에 영향을 줌',
  'it reaches a workload that fails': '장애 중인 워크로드에 영향을 줌',
  'the errors name it, or its new value': '오류에 이 대상이나 새 값이 나옴',
  'it reaches a dependency of what fails': '장애 대상의 의존성에 영향을 줌',
  'it takes something away': '무언가를 줄이거나 없앰',
  'nothing else changed at that time': '그 시점에 다른 변경이 없음',
  'the fault began soon after it took effect': '적용 직후 장애가 시작됨',
  'and {0} more of the same change set': '같은 변경 세트의 변경 {0}건 더',
  'the change may have been intended: {0}': '의도한 변경일 수 있습니다: {0}',
  'no change {0} is on record': '변경 {0}의 기록이 없습니다',
  'to have the change back later, apply it again': '나중에 변경을 되살리려면 다시 적용하세요',
  'Undo this change: {0}': '이 변경 되돌리기: {0}',
  'The values: homeostat change ls': '값 보기: homeostat change ls',
  'Change sets of the last day: {0}': '지난 하루의 변경 세트: {0}',
  'no change is on record': '기록된 변경이 없습니다',
  'List what was changed in the last day: who, when, the diff, and its undo':
    '지난 하루의 변경 목록: 변경자, 시각, diff, 되돌리는 방법',
  'Propose to undo a change set, or one change of it; an undo always needs an approval':
    '변경 세트나 그중 한 변경의 되돌리기를 제안합니다. 항상 승인이 필요합니다',
  'What was changed in the cluster, and its undo': '클러스터의 변경과 되돌리기',
  'WHAT CHANGED': '변경 내용',
  'the {0} {1}': '{0} {1}',
  'a setting of TLS or authentication in {0}': '{0}의 TLS 또는 인증 설정',
  'a limit on privileges, host access or exposure in {0}': '{0}의 권한, 호스트 접근 또는 노출 제한',
  '{0} was created at {1} by {2}': '{0} 생성됨 ({1}, 변경자: {2})',
  '{0} was changed at {1} by {2}': '{0} 변경됨 ({1}, 변경자: {2})',
  '{0} was deleted and created again at {1} by {2}': '{0} 삭제 후 다시 생성됨 ({1}, 변경자: {2})',
  '{0} was deleted at {1} by {2}': '{0} 삭제됨 ({1}, 변경자: {2})',
  'an author that the engine does not record': '엔진에 기록되지 않음',
  'the undo removes a protection: {0}': '되돌리면 보호 장치가 없어집니다: {0}',
  'Likely cause: {0}': '유력한 원인: {0}',
  'Also changed: {0}': '그 밖의 변경: {0}',
  '  why: {0}': '  근거: {0}',
  '  undo: {0}': '  되돌리기: {0}',
  '  no undo: {0}': '  되돌릴 수 없음: {0}',
  '{0}; the limit does not hold back the undo of what fails already':
    '{0}. 이미 장애 중인 대상의 되돌리기에는 이 한도를 적용하지 않습니다',
  'the agent made it; `homeostat outstanding ls` lists what the agent can give back':
    '에이전트가 한 변경입니다. 원복할 수 있는 변경은 `homeostat outstanding ls`에 나옵니다',
  'it has been taken back': '이미 되돌려졌습니다',
  'its fields have been written again since': '그 뒤에 필드가 다시 변경되었습니다',
  'the agent does not write objects of the kind {0}': '에이전트는 {0} 종류의 객체를 쓰지 않습니다',
  'the agent deletes nothing that was created, except a new restriction':
    '에이전트는 새 제한 외에는 생성된 것을 삭제하지 않습니다',
  'it would restore a credential': '자격 증명을 복원하게 됩니다',
  'its earlier values were not kept in full': '이전 값이 온전히 보관되지 않았습니다',
  '{0} holds data, which its earlier version may no longer be able to read':
    '{0}에 데이터가 있으며, 이전 버전이 더는 읽지 못할 수 있습니다',
  '{0} is a system namespace, or the agent’s own': '{0}: 시스템 또는 에이전트 자신의 네임스페이스입니다',
  'an operator program manages the object, and would change it again':
    '오퍼레이터 프로그램가 관리하는 객체이므로 다시 변경됩니다',
  'a `homeostat.dev/` mark or a setting of its volumes forbids it':
    '`homeostat.dev/` 표시 또는 볼륨 설정 때문에 할 수 없습니다',
  'an undo does not write files on the host; restore {0}, and restart its container':
    '되돌리기는 호스트의 파일을 쓰지 않습니다. {0} 파일을 복원하고 컨테이너를 재시작하세요',
  'recreating containers is off; set `rollback: true` in the settings of the integration':
    '컨테이너 재생성이 꺼져 있습니다. 연동 설정에 `rollback: true`를 설정하세요',
  'it changed which volumes are mounted': '마운트되는 볼륨이 바뀐 변경입니다',
  'Compose copied {0} into the container; restore its content, and run `docker compose up --force-recreate`':
    'Compose가 {0} 파일을 컨테이너에 복사했습니다. 내용을 복원한 뒤 `docker compose up --force-recreate`를 실행하세요',
  'it was reported from outside, and no engine has its earlier values':
    '외부에서 보고된 변경이라 이전 값을 가진 엔진이 없습니다',
  '    no undo: {0}': '    되돌릴 수 없음: {0}',
  'undoes: {0}': '되돌릴 변경: {0}',
  'What was changed in the cluster': '클러스터의 변경 내용',
  'Propose to undo a change set': '변경 세트 되돌리기 제안',
  'What changed:': '변경 내용:',
  'Propose the undo': '되돌리기 제안',
  'Propose to undo {0}? An approver decides.': '{0} 되돌리기를 제안할까요? 승인자가 결정합니다.',
  'What changed': '변경 내용',
  'Undo the deletion of {0}': '{0} 삭제 되돌리기',
  'Undo the creation of {0}': '{0} 생성 되돌리기',
  'Undo the change of {0} in {1}': '{1}의 {0} 변경 되돌리기',
  '{0} changed {1}, which the agent cannot undo: {2}':
    '{0}이(가) {1}을(를) 변경했으며, 에이전트는 이를 되돌릴 수 없습니다: {2}',
  '{0} keeps its new {1}; to undo that afterwards: {2}': '{0}의 새 {1} 값은 유지됩니다. 나중에 되돌리려면: {2}',
  'to take all of it back, run: {0}': '전체를 되돌리려면 실행하세요: {0}',
  'Roll back the whole deploy': '배포 전체 롤백',
  'the agent cannot write all of it': '에이전트가 일부를 쓸 수 없습니다',
  'it is part of the same deploy': '같은 배포의 일부입니다',
  'it is not known whether version {0} of {1} has earlier credentials':
    '{1}의 버전 {0}에 이전 자격 증명이 있는지 알 수 없습니다',
  'the rollback restores earlier credentials of {0}: {1}': '롤백하면 {0}의 이전 자격 증명이 복원됩니다: {1}',
  '{0} cannot resolve {1}, although {2} exists': '{2}이(가) 있지만 {0}이(가) {1}의 주소를 찾지 못합니다',
  'Check that {0} is the DNS domain of this cluster; the default is cluster.local':
    '{0}이(가) 이 클러스터의 DNS 도메인인지 확인하세요. 기본값은 cluster.local입니다',
};
