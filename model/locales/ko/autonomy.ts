/** Proven evidence, and what a policy does unattended. */
export const autonomyTexts = {
  '{0} did not crash: it was stopped or exited normally':
    '{0}은(는) 비정상 종료가 아니라 중지되었거나 정상 종료했습니다',
  '{0} ended before the agent began to watch, so somebody may have stopped it':
    '{0}: 에이전트가 감시를 시작하기 전에 종료되어, 누군가 중지했을 수 있습니다',
  '{0} has never run': '{0}은(는) 실행된 적이 없습니다',
  'the engine reports that {0} has failed': '엔진이 {0}의 실패를 보고합니다',
  'the engine does not report how {0} ended, so somebody may have stopped it':
    '엔진이 {0}의 종료 경위를 보고하지 않으므로, 누군가 중지했을 수 있습니다',
  'the log of {0} is not read, so a migration would not show':
    '{0}의 로그를 읽지 않으므로 마이그레이션이 있어도 알 수 없습니다',
  'no replica of {0} is listed, so what it ran after the change is unknown':
    '{0}의 레플리카가 목록에 없으므로, 변경 후 무엇을 실행했는지 알 수 없습니다',
  '{0} may have files outside its volumes, which its replacement would not have; if none matter, confirm the role of {1} under `roles`, or set readOnlyRootFilesystem':
    '{0}의 볼륨 밖에 파일이 있을 수 있으며, 교체하면 사라집니다. 중요한 파일이 없다면 `roles`에서 {1}의 역할을 확정하거나 readOnlyRootFilesystem을 설정하세요',
  '{0} exited with code {1}': '{0}이(가) 코드 {1}(으)로 종료되었습니다',
  'the journal holds no recent change or unfinished plan for {0}':
    '저널에 {0}에 대한 최근 변경이나 끝나지 않은 계획이 없습니다',
  '{0} has stopped or changed {1}': '{0}이(가) {1}을(를) 중지하거나 변경했습니다',
  'nothing is known of its target': '대상에 대해 알려진 것이 없습니다',
  '{0} has passed its health check since its start': '{0}은(는) 시작 후 상태 검사를 통과한 적이 있습니다',
  '{0} has served since its start: {1} counted': '{0}은(는) 시작 후 작업을 처리했습니다: {1}건',
  '{0} was not seen to serve since its start': '{0}이(가) 시작 후 작업을 처리하는 것을 보지 못했습니다',
  '{0} is not running': '{0}이(가) 실행 중이 아닙니다',
  '{0} fails its health check': '{0}의 상태 검사가 실패합니다',
  'work waits for {0} in {1}': '{1}에서 작업이 {0}을(를) 기다립니다',
  '{0} does not answer; {1}': '{0}이(가) 응답하지 않습니다. {1}',
  '{0} fails no health check, and no work is known to wait for it':
    '{0}은(는) 실패한 상태 검사도, 알려진 대기 작업도 없습니다',
  'no finished work of {0} is counted': '{0}의 완료된 작업이 집계되지 않았습니다',
  '{0} last finished work {1} s ago': '{0}의 마지막 작업 완료는 {1}초 전입니다',
  'the CPU use of {0} is not measured': '{0}의 CPU 사용량이 측정되지 않습니다',
  '{0} uses {1} cores; idle is below {2}': '{0}이(가) {1}코어를 사용합니다. 유휴 기준은 {2} 미만입니다',
  '{0} does not run enough to move data': '{0}은(는) 데이터를 옮길 만큼 실행되고 있지 않습니다',
  'the I/O of {0} is not measured now': '지금 {0}의 I/O가 측정되지 않습니다',
  '{0} moves {1} KiB/s over the network, and moved {2} KiB/s while it worked':
    '{0}의 네트워크 전송량은 {1} KiB/s이며, 정상일 때는 {2} KiB/s였습니다',
  '{0} moves {1} KiB/s; idle is below {2}': '{0}의 I/O는 {1} KiB/s입니다. 유휴 기준은 {2} 미만입니다',
  'no progress was seen in the log of {0}': '{0}의 로그에서 진행을 보지 못했습니다',
  'the log of {0} has not been read lately': '{0}의 로그를 최근에 읽지 못했습니다',
  '{0} has been seen silent for {1} s, and a long task may report only every {2} s':
    '{0}의 로그가 없는 것을 확인한 시간은 {1}초이며, 긴 작업은 {2}초에 한 번만 보고할 수도 있습니다',
  '{0} last logged progress {1} s ago': '{0}의 마지막 진행 로그는 {1}초 전입니다',
  'the change of {0} was not recorded': '{0}의 변경이 기록되지 않았습니다',
  '{0} was created, deleted or scaled, which may be meant to last':
    '{0}의 생성, 삭제 또는 규모 조정은 의도된 것일 수 있습니다',
  '{0} got a release, setting or limit {1} s ago': '{0}의 릴리스, 설정 또는 한도가 {1}초 전에 바뀌었습니다',
  'the earlier state of {0} has not run with the present one of {1}':
    '{0}의 이전 상태는 {1}의 현재 상태와 함께 실행된 적이 없습니다',
  'the earlier state of {0} was not measured as good': '{0}의 이전 상태가 정상으로 측정되지 않았습니다',
  'before the change, {0}': '변경 전: {0}',
  '{0} had been ready for {1} s before the change': '{0}은(는) 변경 전 {1}초 동안 준비 상태였습니다',
  'since the change, {0}': '변경 후: {0}',
  'neither work nor readiness is measured to have gone bad right after the change of {0}':
    '{0}의 변경 직후 작업이나 준비 상태의 악화가 측정되지 않았습니다',
  'the log of {0} mentions a migration': '{0}의 로그에 마이그레이션이 언급됩니다',
  'no log, command or job near {0} mentions a migration': '{0} 주변의 로그, 명령, 작업에 마이그레이션 언급이 없습니다',
  '{0} may run a migration': '{0}이(가) 마이그레이션을 실행할 수 있습니다',
  'it has not been undone before': '이전에 되돌린 적이 없습니다',
  '{0} has undone this before, and it is in place again': '{0}에서 되돌린 적이 있으나 다시 적용되어 있습니다',
  'it is taken back unless work gets better': '작업이 나아지지 않으면 원래대로 돌립니다',
  'it could not be taken back': '원래대로 돌릴 수 없습니다',
  'it does not only add replicas or memory that {0} can give back':
    '{0}이(가) 반납할 수 있는 복제본이나 메모리만 추가하는 계획이 아닙니다',
  '{0} was not killed at its present memory limit': '{0}은(는) 현재 메모리 한도에서 강제 종료되지 않았습니다',
  'the demand on {0} is not measured': '{0}의 수요가 측정되지 않습니다',
  'the demand on {0} is {1}/s, and was {2}/s': '{0}의 수요는 {1}/s이며 이전에는 {2}/s였습니다',
  '{0} is not measured to be the stage that is full': '{0}이(가) 포화된 단계로 측정되지 않았습니다',
  '{0} gets {1}; its owner set {2}': '{0}을(를) {1}(으)로 늘립니다. 소유자의 값은 {2}입니다',
  'nobody has scaled {0} down in the last hour': '지난 한 시간 동안 아무도 {0}을(를) 축소하지 않았습니다',
  'the nodes can schedule {0} more of {1}': '노드에 {1}을(를) {0}개 더 배치할 수 있습니다',
  'no room for more of {0} is known': '{0}을(를) 늘릴 여유가 확인되지 않습니다',
  'it needs {0} MiB, and {1} has {2} MiB free': '{0} MiB가 필요하며 {1}의 여유는 {2} MiB입니다',
  '{0} was not enlarged on this evidence': '{0}은(는) 이 증거로 증설되지 않았습니다',
  'a model or a person chose it': '모델이나 사람이 선택했습니다',
  'it was learnt from an operator': '운영자에게서 배운 조치입니다',
  'it is a guess': '추측입니다',
  'it rests on log text or pushed telemetry': '로그 텍스트나 푸시된 텔레메트리에 근거합니다',
  'it follows from engine-reported or queried facts': '엔진이 보고했거나 조회한 사실에 근거합니다',
  'this move has not failed on {0}': '이 조치는 {0}에서 실패한 적이 없습니다',
  'this move failed in {0}; `homeostat record reset {1}` grants it again':
    '이 조치는 {0}에서 실패했습니다. `homeostat record reset {1}`(으)로 다시 허용합니다',
  'no dependency of {0} is down, failing or slow ({1} known)':
    '{0}의 의존 대상 중 중단, 실패, 지연된 것이 없습니다(알려진 대상 {1}개)',
  'it depended on {0}, which is gone': '의존하던 {0}이(가) 사라졌습니다',
  'it depends on {0}: {1}': '{0}에 의존합니다: {1}',
  '{0} is a data store': '{0}은(는) 데이터 저장소입니다',
  'it has no health check, and its work is not counted': '상태 검사가 없고 작업도 집계되지 않습니다',
  'it has no memory limit, and its demand is not measured': '메모리 한도가 없고 수요도 측정되지 않습니다',
  'it undoes a change set, or a person’s recent change': '변경 묶음이나 사람의 최근 변경을 되돌림',
  'no integration offers it': '이를 제공하는 연동이 없습니다',
  'the mode is {0}': '모드가 {0}입니다',
  'once the fault is proven': '장애가 입증되면',
  '{0}, if {1}': '{0}, 조건: {1}',
  '{0} Not proven: {1}': '{0} 입증되지 않음: {1}',
  'it restricts proposals, but not the moves that the model chooses':
    '제안은 제한하지만 모델이 고른 조치는 제한하지 않습니다',
  'test plan.origin instead: != "rules" covers the model and operators, and == "model" the model alone':
    '대신 plan.origin을 검사하세요. != "rules"는 모델과 운영자에, == "model"은 모델에만 적용됩니다',
  'it never acts by itself: without proven evidence, a stricter rule always matches too':
    '단독으로는 실행되지 않습니다. 입증된 증거가 없으면 더 엄격한 규칙이 항상 함께 일치합니다',
  'give it the id of the preset’s rule that it should replace': '대체할 프리셋 규칙의 id를 지정하세요',
  'it never acts, because {0} has the mode {1}': '{0}의 모드가 {1}이므로 자동 실행되지 않습니다',
  'set mode: guarded, or extends: {0}': 'mode: guarded 또는 extends: {0}을(를) 설정하세요',
  'it never acts, because its actions ask in every mode':
    '모든 모드에서 승인이 필요한 조치이므로 자동 실행되지 않습니다',
  'write effect: ask': 'effect: ask로 적으세요',
  'it never acts, because the mode guarded asks for what cannot be undone':
    'guarded 모드는 되돌릴 수 없는 조치에 승인을 요구하므로 자동 실행되지 않습니다',
  'set mode: autonomous, or write effect: ask': 'mode: autonomous를 설정하거나 effect: ask로 적으세요',
  'It crashed, and nobody stopped or changed it.': '비정상 종료되었고, 아무도 중지하거나 변경하지 않았습니다.',
  'It has served, and is measured to make no progress.':
    '작업을 처리한 적이 있으나 지금은 진행이 없는 것으로 측정됩니다.',
  'It was good before the change, and went bad right after it.': '변경 전에는 정상이었고 변경 직후 나빠졌습니다.',
  'What is full gets at most double, and gives it back later.': '포화된 대상을 최대 두 배로 늘리고 나중에 반납합니다.',
  'starting point of the policy: observe, ask, guarded, autonomous or stateless':
    '정책의 시작점: observe, ask, guarded, autonomous 또는 stateless',
  'With nobody awake': '아무도 깨어 있지 않을 때',
  'choose observe (changes nothing), ask (every change needs an approval), guarded (runs what is reversible and has earned it), autonomous (repairs what it can prove, and tries what costs little) or stateless (restarts and scales what holds no data)':
    'observe(변경 없음), ask(모든 변경에 승인 필요), guarded(되돌릴 수 있고 실적이 있는 조치 실행), autonomous(입증한 장애 복구, 비용이 적은 조치는 시도), stateless(데이터 없는 대상의 재시작과 규모 조정) 중에서 고르세요',
  '{0} would have acted alone': '{0}이었다면 자동 실행',
  '{0} would have acted alone in {1} of the {2} with a remediation.':
    '{0}이었다면 조치가 있는 {2}건 중 {1}건에서 자동 실행했습니다.',
  '{0} would have done this alone: {1}': '{0}이었다면 자동 실행했을 조치: {1}',
  'none is needed for a bounded trial': '제한된 시도에는 입증이 필요하지 않음',
  'none, and it is no bounded trial either': '없으며, 제한된 시도에도 해당하지 않음',
  '{0} is proven': '{0} 입증됨',
  '{0} is not proven': '{0} 입증되지 않음',
  proof: '입증',
  '{0}; {1} would have run this alone': '{0}. {1}이었다면 자동 실행했습니다',
  met: '충족',
  unmet: '미충족',
  '{0} (not observed): {1}': '{0} (관찰되지 않음): {1}',
  '{0}; the proven evidence answers that': '{0}. 입증된 증거가 이를 대신합니다',
  'start what crashed': '비정상 종료된 대상 시작',
  'restart what hangs': '멈춘 대상 재시작',
  'undo a harmful change': '해로운 변경 되돌리기',
  'add replicas or memory': '복제본 또는 메모리 추가',
  'Would have run alone': '자동 실행되었을 조치',
  'Alone: {0} ({1}).': '자동 실행: {0} ({1}).',
  'Asks: {0} ({1}).': '승인 요청: {0} ({1}).',
  'Never: {0} ({1}).': '실행 안 함: {0} ({1}).',
  'nothing that exchanges data with {0} has changed since':
    '그 뒤로 {0}와(과) 데이터를 주고받는 대상은 바뀌지 않았습니다',
  'no new replica of {0} is still preparing to serve': '{0}의 새 레플리카 중 아직 서비스를 준비하는 것은 없습니다',
  'the new version has not begun to serve, but is busy: {0}':
    '새 버전이 아직 서비스를 시작하지 않았지만 작업 중입니다: {0}',
  '{0} finishes little good work; {1}': '{0}이(가) 정상 처리하는 작업이 거의 없습니다; {1}',
  'a restart of {0} would interrupt work; {1}': '{0}을(를) 재시작하면 작업이 중단됩니다; {1}',
  '{0} shows no sign of a long task': '{0}에는 긴 작업의 징후가 없습니다',
  'a long task may be in progress: {0}': '긴 작업이 진행 중일 수 있습니다: {0}',
  '{0} logs failures of an outside service that its settings name':
    '{0}이(가) 설정에 있는 외부 서비스의 실패를 로그에 남기고 있습니다',
  '{0} logs failed calls, which may be to an outside service that its settings name':
    '{0}의 로그에 실패한 호출이 있으며, 설정에 적힌 외부 서비스로 보낸 호출일 수 있습니다',
  'no failure of an outside service is logged': '외부 서비스의 실패는 로그에 없습니다',
  'work is harmed now; {0}': '지금 작업에 피해가 있습니다; {0}',
  'only single routes fail, and their clients could fake that':
    '일부 경로만 실패하며, 이는 클라이언트가 꾸며낼 수 있습니다',
  'no trusted SLI of {0} shows harm now': '{0}의 신뢰할 수 있는 SLI 중 지금 피해를 보이는 것이 없습니다',
  'it is the first choice of the language model': '언어 모델의 첫 번째 선택입니다',
  'it is not the first choice of the language model': '언어 모델의 첫 번째 선택이 아닙니다',
  'the agent has watched {0} start after a change': '에이전트가 변경 후 {0}의 시작을 지켜보았습니다',
  'the agent did not watch {0} start after the change, so it may have migrated':
    '에이전트가 변경 후 {0}의 시작을 지켜보지 못했으므로 마이그레이션이 있었을 수 있습니다',
  'the agent has watched for at least {0} s': '에이전트가 {0}초 이상 감시했습니다',
  'the agent has watched for less than {0} s': '에이전트가 감시한 지 {0}초가 되지 않았습니다',
  'it restarts one replica at a time': '레플리카를 한 번에 하나씩 재시작합니다',
  'it rests on no drafted profile that awaits confirmation': '확인을 기다리는 초안 프로필에 의존하지 않습니다',
  'the agent did not watch {0} before the change, so the harm may be older':
    '에이전트가 변경 전의 {0}을(를) 관찰하지 못했으므로 피해가 그보다 먼저 시작되었을 수 있습니다',
  '{0} was changed after the harm began, perhaps to repair it':
    '{0}은(는) 피해가 시작된 뒤에 변경되었으며, 복구하려는 변경일 수 있습니다',
  '{0} was changed before the harm began': '{0}은(는) 피해가 시작되기 전에 변경되었습니다',
  'the language model has named a risk of repairing this fault':
    '언어 모델이 이 장애를 복구할 때의 위험을 지적했습니다',
  'it is the first choice of the rules, and no guess': '규칙의 첫 번째 선택이며 추측이 아닙니다',
  'it is not the first choice of the rules': '규칙의 첫 번째 선택이 아닙니다',
  'it restarts the next replica of {0} before the first is seen to work':
    '첫 레플리카의 작업을 확인하기 전에 {0}의 다음 레플리카를 재시작합니다',
  'it is trial {0} of at most {1}': '최대 {1}번 중 {0}번째 시도입니다',
  '{0} were already tried unattended': '{0}을(를) 이미 자동으로 시도했습니다',
  'the language model has named a risk of this plan': '언어 모델이 이 계획의 위험을 지적했습니다',
  'Work is harmed or about to be, and this action costs little if it is wrong.':
    '작업에 피해가 있거나 곧 발생하며, 이 조치는 틀려도 비용이 작습니다.',
  '{0}, or as a trial while work is harmed': '{0}, 또는 작업이 피해를 입는 동안 시험 조치로',
  'as a trial while work is harmed': '작업이 피해를 입는 동안 시험 조치로',
  'if a replica is killed at its memory limit': '복제본이 메모리 한도에서 종료되면',
  'more memory': '메모리 추가',
  'if the new version crashes or fails its health check': '새 버전이 비정상 종료하거나 상태 검사에 실패하면',
  'taken to hold data, because {0}': '데이터를 보관하는 것으로 봅니다. 이유: {0}',
  'Without a model (--llm), only a service that hangs is restarted unattended, not one that answers with errors.':
    '모델(--llm)이 없으면 멈춘 서비스만 승인 없이 재시작하며, 오류로 응답하는 서비스는 재시작하지 않습니다.',
  'Check `roles` in homeostat.yaml: they say which services hold no data, and why.':
    'homeostat.yaml의 `roles`를 확인하세요. 어느 서비스가 데이터를 보관하지 않는지와 그 이유가 적혀 있습니다.',
  'undo of a crash': '비정상 종료 되돌리기',
  'no metric counts its work, so harm is read from its log': '작업을 세는 메트릭이 없어 로그에서 피해를 읽습니다',
  'has no word to look for, or is a line of an access log': '찾을 단어가 없거나 접근 로그의 줄입니다',
  'write words of a line, as in `log: job done`, or use `name: access-log`':
    '`log: job done`처럼 줄의 단어를 쓰거나 `name: access-log`를 쓰세요',
  'takes either `probe` or `log`': '`probe`와 `log` 중 하나만 받습니다',
  'write an entry for each': '각각 항목을 따로 쓰세요',
  '`trusted` needs `name: access-log`': '`trusted`에는 `name: access-log`가 필요합니다',
  'the engine reports this role': '엔진이 이 역할을 보고합니다',
  'it runs the data store {0}': '데이터 저장소를 실행합니다: {0}',
  'it writes to the volume {0}': '볼륨에 씁니다: {0}',
  'it fetches its own work, and nothing calls it': '작업을 스스로 가져오며, 호출하는 곳이 없습니다',
  'it may be called, and writes to the folder {0}': '호출될 수 있고 폴더에 씁니다: {0}',
  'it runs the proxy {0}': '프록시를 실행합니다: {0}',
  'it serves a protocol that is not known, and may keep data in memory':
    '알 수 없는 프로토콜을 제공하며 데이터를 메모리에 둘 수 있습니다',
  'somebody has scaled {0} in the last hour, perhaps down':
    '지난 한 시간 안에 누군가 {0}의 규모를 바꿨으며, 줄였을 수도 있습니다',
};
