export const agentTexts = {
  'a restart cannot cure {0}: {1}': '{0}의 문제는 재시작으로 해결되지 않습니다: {1}',
  '{0} exited after it logged: {1}': '{0}이(가) 다음 로그를 남기고 종료되었습니다: {1}',
  'the target has a fault that a restart cannot cure': '대상에 재시작으로 해결되지 않는 장애가 있습니다',
  '{0} (in mode {1}; the file sets {2})': '{0} ({1} 모드 기준, 파일의 모드는 {2})',
  '{0}, and {1}': '{0}, 그리고 {1}',
  '{0} times the typical deviation away from its recent level': '최근 수준에서 평소 편차의 {0}배만큼 벗어남',
  'a new pattern ({0} times more different from earlier patterns than is typical)':
    '이전의 모든 형태와 평소의 {0}배만큼 다른 형태',
  'a rare sequence of values ({0} times rarer than a typical one)': '평소보다 {0}배 드문 값의 순서',
  'it fluctuates {0} times as much as normal': '평소보다 {0}배 크게 변동',
  '{0} times the typical deviation away from its seasonal baseline': '평소 편차의 {0}배만큼 벗어남',
  'no value to judge': '판단할 값이 없음',
  'usual {0} to {1}': '평소 {0}~{1}',
  'usual {0} to {1} at this hour': '이 시간대 평소 {0}~{1}',
  'too little history for a baseline': '평소 수준을 아직 알 수 없음',
  '{0} rows before the incident are too few for a baseline': '장애 전 {0}행으로는 평소 수준을 알 수 없습니다',
  'at least {0} rows from before the incident': '장애 전 데이터 {0}행 이상',
  'no service was clearly worse during the incident than its baseline': '평소보다 뚜렷이 나빠진 서비스가 없습니다',
  '--at with the start of the incident': '장애 시작 시점(--at)',
  'the metric that triggered the alert': '알림이 난 지표',
  '--graph: without the call graph, the callers of a slow service rank as high as the service itself':
    '--graph: 없으면 느린 서비스와 그것을 기다리는 호출자를 구분하지 못합니다',
  '--alert: together with --graph, it limits the suspects to the dependencies of that service':
    '--alert: 그래프와 함께 주면 그 서비스가 호출하는 대상만 의심합니다',
  'a metric named {0}, to weight the rows by traffic': '{0} 지표: 없으면 모든 행의 가중치가 같습니다',
  'less than 36 h of data, so daily seasonality is not modelled': '36시간보다 짧아 시간대별 패턴은 보지 않습니다',
  'a baseline needs {0} values, and there are {1}': '평소 수준을 알려면 값이 {0}개 필요합니다(현재 {1}개)',
  'every value is {0}: there is nothing to compare': '모든 값이 {0}입니다. 비교할 것이 없습니다',
  'its log repeats lines with: {0}': '로그에 다음을 포함한 줄이 반복됨: {0}',
  '{0} uses {1} CPU cores, against a peak of {2} before; no load, deploy or job explains it':
    '{0}의 CPU 사용량 {1}코어(이전 최고 {2}), 부하, 배포, 작업으로 설명되지 않음',
  '{0} sent {1} MiB to the new destination {2}, against a peak of {3} MiB to any other':
    '{0}에서 새 목적지 {2}(으)로 {1} MiB 전송(다른 목적지 최고 {3} MiB)',
  '{0} logged in from {1} after {2} failed attempts from that address': '{1}에서 {2}회 실패한 뒤 {0} 로그인 성공',
  '{0} logged in from the new address {1} after {2} failed attempts from {3} addresses':
    '주소 {3}개에서 {2}회 실패한 뒤 새 주소 {1}에서 {0} 로그인 성공',
  '{0} failed logins from {1}, for accounts that do not exist': '{1}에서 존재하지 않는 계정으로 로그인 {0}회 실패',
  '{0} failed logins from {1}, for {2}': '{1}에서 {2} 계정으로 로그인 {0}회 실패',
  '{0} failed logins for {1} from {2} addresses': '주소 {2}개에서 {1} 계정으로 로그인 {0}회 실패',
  '{0} failed logins from {1} addresses': '주소 {1}개에서 로그인 {0}회 실패',
  'Ask the owner of the account. If the login was not theirs, lock the account and end its sessions. The incident stays open until you accept it.':
    '계정 소유자에게 확인하세요. 본인의 로그인이 아니면 계정을 잠그고 세션을 종료하세요. 장애는 수용할 때까지 열려 있습니다.',
  'Check that the change was intended. If not, revert it and rotate the credentials that made it.':
    '의도한 변경인지 확인하세요. 아니라면 되돌리고 사용된 자격 증명을 교체하세요.',
  'Check what was sent, and who owns the destination. Accept the incident if it is expected.':
    '전송된 내용과 목적지의 소유자를 확인하세요. 예상된 것이면 장애를 수용하세요.',
  'Inspect the process before you restart it: a restart destroys the evidence. Accept the incident if it is expected.':
    '재시작하면 증거가 사라지므로 먼저 프로세스를 조사하세요. 예상된 것이면 장애를 수용하세요.',
  'Inspect the process that the alert names before you restart it.':
    '재시작하기 전에 알림에 나온 프로세스를 조사하세요.',
  'Consider turning off password authentication.': '비밀번호 인증을 끄는 것을 고려하세요.',
  '{0} on {1}: {2}': '{0} {1}에서: {2}',
  '{0} on {1}, unverified: {2}': '{0} {1}에서(미검증): {2}',
  '{0} failed and {1} accepted logins': '로그인 실패 {0}회, 성공 {1}회',
  'the password of {0} was changed': '{0}의 비밀번호가 변경됨',
  '{0} was added to the group {1}': '{0} 계정이 {1} 그룹에 추가됨',
  'the account {0} was created with UID {1}': '{0} 계정이 UID {1}(으)로 생성됨',
  'sudo refused {0}: {1}': 'sudo가 {0}의 명령을 거부함: {1}',
  '{0} ran with sudo: {1}': '{0}의 sudo 실행: {1}',
  'the rule {0} fired: {1}': '{0} 규칙 발동: {1}',
  '{0} granted cluster-admin with {1} to {2}': '{0}이(가) {1}(으)로 {2}에게 cluster-admin을 부여함',
  '{0} made {1} privileged: {2}': '{0}이(가) {1}에 특권을 부여함: {2}',
  '{0} ran a command in {1}: {2}': '{0}이(가) {1}에서 명령을 실행함: {2}',
  'no security events from {0} for {1} in {2} min, so intrusions there cannot be detected':
    '{0}에서 {1}의 보안 이벤트가 {2}분간 없음. 그곳의 침입은 감지되지 않습니다',
  'Node group {0} cannot grow: the cloud quota is used up':
    '노드 그룹 {0}을(를) 확장할 수 없습니다: 클라우드 할당량이 소진되었습니다',
  'Raise the quota, or delete unused machines of the project. Failed and parked machines use quota too.':
    '할당량을 늘리거나 프로젝트의 미사용 머신을 삭제하세요. 실패한 머신과 절전 중인 머신도 할당량을 사용합니다.',
  'Node group {0} cannot grow: the cloud has no capacity for its machine type':
    '노드 그룹 {0}을(를) 확장할 수 없습니다: 클라우드에 해당 머신 유형의 용량이 없습니다',
  'Add zones or machine types to the group, or add hosts to the cloud.':
    '그룹에 영역이나 머신 유형을 추가하거나 클라우드에 호스트를 추가하세요.',
  'A machine of node group {0} could not be created, or has failed':
    '노드 그룹 {0}의 머신을 생성하지 못했거나 머신이 실패했습니다',
  'Check the image, network and permissions in the group’s template against the provider’s error.':
    '공급자의 오류를 참고하여 그룹 템플릿의 이미지, 네트워크, 권한을 확인하세요.',
  'A new machine of node group {0} has not become a ready node within `joinWithin`':
    '노드 그룹 {0}의 새 머신이 `joinWithin` 안에 준비된 노드가 되지 않았습니다',
  'Check its boot log, join token and network. If it did join, its node name or provider id does not match.':
    '부팅 로그, 합류 토큰, 네트워크를 확인하세요. 이미 합류했다면 노드 이름이나 공급자 ID가 일치하지 않는 것입니다.',
  'The cloud has given notice that it will reclaim a spot machine of node group {0}':
    '클라우드가 노드 그룹 {0}의 스팟 머신 회수를 통지했습니다',
  'Drain the node. The agent does that for a group with `mode: act`.':
    '노드를 드레인하세요. `mode: act`인 그룹에서는 에이전트가 수행합니다.',
  'machine {0} is {1}': '머신 {0}의 상태: {1}',
  'machine {0} has an interruption notice': '머신 {0}에 중단 통지가 있습니다',
  'it is not listed in `capacity.nodes.groups`': '`capacity.nodes.groups`에 없습니다',
  'the floor is {0} nodes': '하한은 노드 {0}대입니다',
  '{0} of {1} nodes are enough for the current and the forecast replicas':
    '노드 {1}대 중 {0}대로 현재 및 예측된 레플리카를 수용할 수 있습니다',
  'no further node is expected to be needed': '추가 노드가 필요하지 않을 것으로 예상됩니다',
  'the current replicas use {0} nodes': '현재 레플리카가 노드 {0}대를 사용합니다',
  '{0} nodes are needed for the current replicas, plus {1} forecast, {2} pending and {3} to be moved':
    '현재 레플리카와 예측 {1}개, 대기 {2}개, 이동할 {3}개에 노드 {0}대가 필요합니다',
  'the cloud is rebalancing the zones of {0}': '클라우드가 {0}의 영역을 재조정하고 있습니다',
  'scale-in waits while nodes are starting or being replaced':
    '다른 노드가 시작 또는 교체 중일 때는 노드를 줄이지 않습니다',
  '{0} failed machines must be removed first': '실패한 머신 {0}대를 먼저 제거해야 합니다',
  'backing off after {0} failed launches': '시작이 {0}회 실패하여 재시도를 늦춥니다',
  'the quota allows {0} more': '할당량에 {0}대의 여유가 있습니다',
  '{0} has failed': '{0}이(가) 실패했습니다',
  '{0} never joined the cluster': '{0}이(가) 클러스터에 합류하지 않았습니다',
  'The error budget is unknown, and a violation may go unnoticed. Check the queries and names:':
    '오류 예산을 알 수 없어 위반을 놓칠 수 있습니다. 쿼리와 이름을 확인하세요:',
  '{0} is predicted to fail, with a probability of {1} %': '{0}의 장애가 {1} % 확률로 예측됩니다',
  '{0} was drained because it is failing': '{0}은(는) 장애가 예상되어 드레인되었습니다',
  '{0} could not be drained and removed in time': '{0}을(를) 제때 비우고 제거하지 못했습니다',
  'the agent created machine {0} in node group {1}, and nothing has run on it for over 1 h':
    '에이전트가 노드 그룹 {1}에 만든 머신 {0}에서 1시간 넘게 아무것도 실행되지 않았습니다',
  'the minimum of node group {0} is still raised to {1}; set it back to {2}':
    '노드 그룹 {0}의 최솟값이 아직 {1}(으)로 올라가 있습니다. {2}(으)로 되돌리세요',
  'node group {0} still has {1} nodes reserved; delete the placeholders':
    '노드 그룹 {0}에 아직 노드 {1}대가 예약되어 있습니다. 플레이스홀더를 삭제하세요',
  'only an operator may propose {0}': '{0}은(는) 운영자만 제안할 수 있습니다',
  '{0} cannot be proposed; only a playbook plans it': '{0}은(는) 제안할 수 없으며 플레이북만 계획합니다',
  'the evidence against {0} does not come from a trusted source (the kernel or the API server)':
    '{0}에 대한 증거가 신뢰할 수 있는 출처(커널 또는 API 서버)에서 온 것이 아닙니다',
  'no step before {0} saves the evidence from {1}': '{0} 앞에 {1}의 증거를 저장하는 단계가 없습니다',
  'the agent’s own account on {0} is unknown': '{0}에서 에이전트가 쓰는 계정을 알 수 없습니다',
  '{0} is root, the agent’s account or in containment.neverLock':
    '{0}은(는) root, 에이전트 계정 또는 containment.neverLock에 있는 계정입니다',
  'the agent’s address as {0} sees it is unknown; run homeostat doctor':
    '{0}에서 보이는 에이전트 주소를 알 수 없습니다. homeostat doctor를 실행하세요',
  'the address of node {0} is unknown; set containment.clusterNetworks':
    '노드 {0}의 주소를 알 수 없습니다. containment.clusterNetworks를 설정하세요',
  '{0} is a loopback, link-local or multicast address': '{0}은(는) 루프백, 링크 로컬 또는 멀티캐스트 주소입니다',
  '{0} is the agent’s own address': '{0}은(는) 에이전트 자신의 주소입니다',
  '{0} belongs to a cluster member': '{0}은(는) 클러스터 멤버의 주소입니다',
  '{0} is a gateway or name server of the host': '{0}은(는) 호스트의 게이트웨이 또는 네임 서버입니다',
  '{0} is in containment.neverBlock': '{0}은(는) containment.neverBlock에 있습니다',
  'the block would last {0} s; containment.blockFor is {1} s':
    '차단이 {0}초 지속됩니다. containment.blockFor는 {1}초입니다',
  '{0} addresses would be blocked on {1}; containment.blocksMax is {2}':
    '{1}에서 주소 {0}개가 차단됩니다. containment.blocksMax는 {2}입니다',
  '{0} is suspected of an intrusion, and this would destroy the evidence':
    '{0}에 침입이 의심되며, 이 조치는 증거를 없앱니다',
  '{0} would revert the change; set {1} there': '{0}이(가) 변경을 되돌립니다. 그곳에서 {1}(으)로 설정하세요',
  '{0} is not reporting': '{0}이(가) 보고하지 않습니다',
  '{0} is not a member of {1}': '{0}은(는) {1}의 멤버가 아닙니다',
  '{0} can be removed without losing instances or data': '{0}은(는) 인스턴스나 데이터 손실 없이 제거할 수 있습니다',
  '{0} does not apply to {1}, which is controlled by `{2}`':
    '`{2}` 방식으로 제어되는 {1}에는 {0}을(를) 적용할 수 없습니다',
  'the price of {0} is unknown; set its `nodeHour` in the policy':
    '{0}의 가격을 알 수 없습니다. 정책에 `nodeHour`를 설정하세요',
  'node groups would cost {0} {1} an hour; `spendPerHour` is {2}':
    '노드 그룹 비용이 시간당 {0} {1}이(가) 됩니다. `spendPerHour`는 {2}입니다',
  '{0} is protected from scale-in': '{0}은(는) 축소 보호 대상입니다',
  '{0} runs the engine member {1}; decommission that first':
    '{0}에서 엔진 멤버 {1}이(가) 실행 중입니다. 먼저 해제하세요',
  '{0} holds {1}, which a drain cannot move': '{0}에 드레인으로 옮길 수 없는 {1}이(가) 있습니다',
  '{0} is not drained: it still holds {1}': '{0}이(가) 드레인되지 않았습니다: {1}이(가) 남아 있습니다',
  'no integration reports what {0} holds': '{0}에 무엇이 있는지 보고하는 연동이 없습니다',
  '{0} is not drained: node {1} is not cordoned':
    '{0}이(가) 드레인되지 않았습니다: 노드 {1}이(가) cordon되지 않았습니다',
  '{0} is pending, and its only copy of data may be on {1}':
    '{0}이(가) 대기 중이며 유일한 데이터 사본이 {1}에 있을 수 있습니다',
  'replica group {0} is not fully in sync, and {1} may hold a copy that it needs':
    '복제 그룹 {0}이(가) 완전히 동기화되지 않았고 필요한 사본이 {1}에 있을 수 있습니다',
  'test {0}: {1}': '테스트 {0}: {1}',
  '{0} by {1}': '{0} ({1})',
  '{0} decided: {1}': '{0} 규칙의 판정: {1}',
  'expected {0}, got {1}': '기대 {0}, 실제 {1}',
  'expected {0} to decide, got {1}': '기대한 규칙 {0}, 실제 {1}',
  'expected {0} approvals, got {1}': '기대한 승인 {0}명, 실제 {1}명',
  'row {0} is recorded in the anchor file, but missing from the journal': '앵커에 기록된 {0}행이 없습니다',
  'the hash of row {0} differs from the anchor file': '{0}행이 앵커에 기록된 것과 다릅니다',
  'row {0} follows row {1}': '{1}행 다음에 {0}행이 나옵니다',
  'rows {0} to {1} are missing': '{0}~{1}행이 없습니다',
  'row {0} is marked erased and has content': '{0}행은 삭제로 표시되었는데 내용이 남아 있습니다',
  'row {0} has neither content nor its hash': '{0}행에 내용도 해시도 없습니다',
  'row {0} breaks the hash chain: it or an earlier row was edited': '{0}행이 앞 행과 이어지지 않거나 수정되었습니다',
  'row {0} was erased without an erasure record': '{0}행을 삭제한 사유가 기록에 없습니다',
  'This page was delayed; {0} has been resolved since.': '이 호출은 지연되었으며, 그사이 {0} 장애는 해결되었습니다.',
  'Resolved: {0}': '해결됨: {0}',
  'is a {0}, should be a {1}': '{1} 타입이어야 하는데 {0}입니다',
  'does not type-check': '타입이 맞지 않습니다',
  'compare it with a value, such as > 0.5': '> 0.5처럼 값과 비교하세요',
  'write a number as 2.0': '숫자는 2.0처럼 쓰세요',
  'functions: {0}': '함수: {0}',
  'did you mean {0}?': '혹시 {0}인가요?',
  'signal kind': '신호 종류',
  metric: '지표',
  '"{0}" is not a {1}': '알 수 없는 {1}: "{0}"',
  'known: {0}': '가능한 값: {0}',
  'did you mean "{0}"?': '혹시 "{0}"인가요?',
  'list a measured or engine-reported signal first, or declare a cause under causes: in homeostat.yaml':
    '측정값이나 엔진이 보고한 신호를 맨 앞에 두거나, homeostat.yaml의 causes:에 원인을 선언하세요',
  'the signal {0} cannot trigger an action': '{0} 신호로는 조치를 시작할 수 없습니다',
  '{0} is not a metric': '{0} 지표는 없습니다',
  'name and from: named go together': 'name과 from: named는 함께 써야 합니다',
  'set both, or neither': '둘 다 설정하거나 둘 다 빼세요',
  'a fallback playbook may only page': '폴백 플레이북은 호출만 할 수 있습니다',
  'list its causes in trigger.causes instead': '대신 trigger.causes에 원인을 나열하세요',
  'the trigger names no cause': '트리거에 원인이 없습니다',
  'set trigger.causes, or trigger.fallback: true': 'trigger.causes 또는 trigger.fallback: true를 설정하세요',
  '{0} is not an entity parameter': '대상 매개변수가 아닙니다: {0}',
  '{0} applies to a {1}, but {2} is a {3}': '{0} 조치는 {1}용인데 {2}의 종류는 {3}입니다',
  'declare {0} as type: {1}': '{0}의 선언을 바꾸세요: type: {1}',
  'it takes none': '매개변수가 없습니다',
  'parameters of {0}': '{0}의 매개변수',
  '{0} does not take {1}': '{0}에 {1} 매개변수는 없습니다',
  'see docs/reference/actions.md': 'docs/reference/actions.md 참고',
  '{0} of {1}: {2}': '{1}의 {0}: {2}',
  '{0} is not a number parameter': '숫자 매개변수가 아닙니다: {0}',
  'number parameters: {0}': '숫자 매개변수: {0}',
  none: '없음',
  '`until` is not allowed on the last step': '마지막 단계에는 `until`을 쓸 수 없음',
  'move the conditions to verify.expect': '조건을 verify.expect로 옮기세요',
  'the last step cannot be skipped': '마지막 단계는 건너뛸 수 없습니다',
  'move the conditions to checks': '조건을 checks로 옮기세요',
  'only workload.scale can be reduced': 'workload.scale만 줄일 수 있습니다',
  'remove reducible': 'reducible을 삭제하세요',
  '{0} conditions are required, {1} are given: it could never run':
    '조건 {0}개가 필요한데 {1}개뿐이라 실행될 수 없습니다',
  'at most {0}': '최대 {0}',
  '{0} has no inverse: {1}': '{0} 조치는 되돌릴 수 없습니다: {1}',
  'write undo: { reason: ... }': 'undo: { reason: ... } 형식으로 쓰세요',
  'is not a lower-case name with dashes': '이름에는 소문자와 하이픈을 써야 합니다',
  'no plan': '계획 없음',
  '{0} must name one of the containments of {1}': '{0}에는 {1}의 봉쇄 대상 중 하나를 지정해야 합니다',
  'contained there: {0}': '봉쇄된 대상: {0}',
  'is not a quantile from p50 to p99.9': 'p50~p99.9 사이의 분위수가 아닙니다',
  'is less than 10%': '10% 미만입니다',
  'is not between 10s and 1d': '10s~1d 범위를 벗어납니다',
  'is not between 1m and 1d': '1m에서 1d 사이가 아닙니다',
  'is not a currency code such as EUR': '통화 코드(예: KRW)가 아닙니다',
  'is not a timestamp such as 2027-03-01T09:00:00+01:00': '2027-03-01T09:00:00+09:00 같은 시각이 아닙니다',
  '`takes` is longer than `within`': '`takes`가 `within`보다 깁니다',
  'is not between 1s and 5m': '1s~5m 범위를 벗어납니다',
  'has a floor above its ceiling': '하한이 상한보다 큽니다',
  'evaluates to a {0}; it must be true or false': '결과가 참·거짓이 아니라 {0}입니다',
  'variables: {0}; numbers compare with numbers': '변수: {0}. 숫자는 숫자와 비교하세요',
  'is not an IP address or a CIDR range such as 10.0.0.0/8': 'IP 주소나 10.0.0.0/8 같은 CIDR 범위가 아닙니다',
  'is not between 1s and 7d': '1s에서 7d 사이가 아닙니다',
  'such as 2026-03-07T10:00 or 2026-03-07T10:00Z': '예: 2026-03-07T10:00, 2026-03-07T10:00Z',
  'at: {0} is not a time': 'at: {0} 값은 시각이 아닙니다',
  'facts: {0}, target.labels.NAME': '지정 가능: {0}, target.labels.NAME',
  'must be a name, or a prefix followed by *, such as postgresql*':
    '이름이거나 postgresql*처럼 *로 끝나는 접두사여야 합니다',
  'is not between 1s and 1d': '1s와 1d 사이가 아닙니다',
  'is shorter than 1m': '1m보다 짧습니다',
  '{0} is not a time zone': '{0} 시간대는 없습니다',
  'an IANA name such as Europe/Berlin or UTC': 'Asia/Seoul, UTC 같은 IANA 이름을 쓰세요',
  '{0} has role {1}': '{0}의 역할은 {1}입니다',
  'approvals need role: approver': '승인에는 role: approver가 필요합니다',
  '{0} is not a group of people': '{0} 그룹은 없습니다',
  'one of: {0}': '가능한 값: {0}',
  'minute hour day month weekday': '분 시 일 월 요일',
  '{0} is not a window of this policy': '{0}: 이 정책에 없는 시간대입니다',
  'a rule named {0} exists already': '{0} 규칙이 이미 있습니다',
  'rename one of them': '한쪽 이름을 바꾸세요',
  '`earned` has no effect on a rule with effect: {0}': 'effect가 {0}인 규칙에서는 `earned`가 적용되지 않음',
  'use effect: auto': 'effect: auto를 쓰세요',
  'condition: {0}': '조건식: {0}',
  '{0} is not an action': '{0} 조치는 없습니다',
  'need: {0} is lower than approval.need': 'need: {0}은(는) approval.need보다 작음',
  'the policy requires {0}': '정책은 {0}명을 요구합니다',
  'one approval from each of {0} groups needs at least {1} people':
    '{0}개 그룹에서 한 명씩 승인하려면 {1}명 이상 필요합니다',
  'is not an id: lower-case letters, digits and dashes': '아이디에는 소문자, 숫자, 하이픈만 쓸 수 있습니다',
  'is empty; it is shown when an action is denied': '거부 사유로 표시되므로 비워 둘 수 없습니다',
  'such as "1 per 30m"': '예: "1 per 30m"',
  '"{0}" is not a rate': '빈도 형식이 아닙니다: "{0}"',
  'cannot be turned off: losing a quorum stops writers': '끌 수 없습니다. 정족수를 잃으면 쓰기가 멈춥니다',
  'is not a Slack user-group id such as S0ONCALL': '올바른 Slack 사용자 그룹 ID(예: S0ONCALL)가 아닙니다',
  'is not an identity such as unix:maria, slack:U012AB or token:ci':
    'unix:maria, slack:U012AB, token:ci 같은 사용자 ID가 아닙니다',
  'has no members': '구성원이 없습니다',
  'add users or a slackGroup': 'users나 slackGroup을 추가하세요',
  'is required: windows have no default time zone': '필수입니다. 기본 시간대는 없습니다',
  'if that is not intended, remove {0} from limits.recovery.keep':
    '의도한 것이 아니라면 limits.recovery.keep에서 {0} 항목을 제거하세요',
  'if that is not intended, add {0} to limits.recovery.setAside':
    '의도한 것이 아니라면 limits.recovery.setAside에 {0} 항목을 추가하세요',
  '{0} holds back recovery: while it is open, nothing that is down is started':
    '{0} 때문에 복구가 지연됩니다: 이 시간대에는 중단된 인스턴스를 시작하지 않습니다',
  '{0} holds back recovery: while it is open, every start needs an approval':
    '{0} 때문에 복구가 지연됩니다: 이 시간대에는 시작할 때마다 승인이 필요합니다',
  'limits.targetsAtOnce holds back recovery: instances are started {0} at a time':
    'limits.targetsAtOnce 때문에 복구가 지연됩니다: 인스턴스를 한 번에 {0}개씩 시작합니다',
  'limits.{0} holds back recovery: once the budget is spent, instances stay down':
    'limits.{0} 때문에 복구가 지연됩니다: 예산을 다 쓰면 인스턴스가 중단된 채로 남습니다',
  'limits.{0} holds back recovery: a large outage is not remediated automatically':
    'limits.{0} 때문에 복구가 지연됩니다: 대규모 장애를 자동으로 복구하지 않습니다',
  'limits.errorBudget holds back recovery: an outage that has spent the error budget is not remediated automatically':
    'limits.errorBudget 때문에 복구가 지연됩니다: 오류 예산을 소진한 장애를 자동으로 복구하지 않습니다',
  'name those that you want in a rule, or set actionCatalogue: {0}':
    '필요한 조치를 규칙에 명시하거나 actionCatalogue: {0} 설정을 추가하세요',
  '"*" in rule {0} also grants the actions that catalogue {1} added: {2}':
    '규칙 {0}의 "*"는 카탈로그 {1}에서 추가된 조치도 허용합니다: {2}',
  'set actionCatalogue: {0} to confirm that, or actionCatalogue: 1 to exclude them':
    '그대로 두려면 actionCatalogue: {0}, 제외하려면 actionCatalogue: 1 설정을 추가하세요',
  '{0} is not a number': '숫자가 아닙니다: {0}',
  '{0} is neither true nor false': 'true나 false가 아닙니다: {0}',
  '{0} is not one of: {1}': '{0} 값은 쓸 수 없습니다. 가능한 값: {1}',
  '{0} is not a fact that can be set': '{0} 항목은 지정할 수 없습니다',
  'never matches a date': '시작되는 때가 없습니다',
  'no engine reports anything to act on': '조치할 대상을 보고하는 엔진이 없습니다',
};
