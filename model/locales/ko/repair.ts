export const repairTexts = {
  'the undo would remove a protection, which needs `limits.undoProtections: true` in the policy':
    '되돌리면 보호 장치가 제거되므로 정책에 `limits.undoProtections: true` 설정이 있어야 합니다',
  '{0} must be an existing file, and its edit must have the texts "replace" and "with", and at most a "line"':
    '{0} 항목은 기존 파일이어야 하며, 편집에는 "replace"와 "with" 문자열이 필요하고 "line"만 추가할 수 있습니다',
  '{0} does not have that text or line, or has a secret there. Read the file, and copy the text exactly':
    '{0}에 해당 텍스트나 줄이 없거나 그 줄에 비밀 값이 있습니다. 파일을 읽고 텍스트를 그대로 복사하세요',
  '{0} has that text more than once. Quote more of it, or add its "line"':
    '{0}에 해당 텍스트가 여러 번 나옵니다. 더 길게 인용하거나 "line"을 추가하세요',
  'at most 10 lines of a file may change': '파일은 최대 10줄까지 바꿀 수 있습니다',
  'it changes a block, an escape or a quotation, and with it the meaning of other lines':
    '블록, 이스케이프 또는 따옴표를 바꾸어 다른 줄의 의미가 달라집니다',
  'it may move or replace data, or expose or overwrite files':
    '데이터를 옮기거나 교체하거나, 파일을 노출하거나 덮어쓸 수 있습니다',
  '{0} holds data: a wrong setting can lose or damage it, and an undo does not bring it back':
    '{0}에는 데이터가 있습니다. 잘못된 설정으로 데이터가 유실되거나 손상될 수 있으며, 되돌려도 복구되지 않습니다',
  'the object no longer has the patched values': '오브젝트에 패치한 값이 더 이상 없습니다',
  'no instance is known to run with it yet': '아직 이 패치로 실행 중인 인스턴스가 확인되지 않았습니다',
  'reported since the patch: {0}': '패치 이후 보고됨: {0}',
  'it is less than 1Mi; m means millibytes, and a plain number means bytes':
    '1Mi보다 작습니다. m은 밀리바이트, 단위 없는 숫자는 바이트입니다',
  'at most one pod, or 25%, may be unavailable': '사용 불가 파드는 최대 1개 또는 25%입니다',
  'a later variable of the same name overrides it': '뒤에 있는 같은 이름의 변수가 이 값을 덮어씁니다',
  'the probe would need more than an hour to fail': '프로브가 실패하기까지 한 시간 넘게 걸립니다',
  'it may be executed, or decide which code is loaded': '실행되거나 로드할 코드를 결정할 수 있습니다',
  'it may set credentials or authentication': '자격 증명이나 인증을 설정할 수 있습니다',
  'a command or probe expands it': '명령이나 프로브가 이 값을 확장합니다',
  'it has a new address that is no Service of the cluster': '클러스터의 Service가 아닌 새 주소가 있습니다',
  'only a value of up to 1,000 printable characters can be patched':
    '출력 가능한 1,000자 이하의 값만 패치할 수 있습니다',
  'only the volumes of ConfigMaps and their mounts may change': 'ConfigMap 볼륨과 그 마운트만 변경할 수 있습니다',
  'the mount would cover system files or another mount': '마운트가 시스템 파일이나 다른 마운트를 가립니다',
  'the ConfigMap or its key does not exist, or is too long to be checked':
    'ConfigMap이나 그 키가 없거나 너무 길어 검사할 수 없습니다',
  'it must be a quantity above zero, and a limit cannot be removed':
    '0보다 큰 수량이어야 하며 limit은 제거할 수 없습니다',
  'a probe cannot be removed or get another type, and one with exec or host cannot change':
    '프로브는 제거하거나 종류를 바꿀 수 없고 exec나 host가 있는 프로브는 변경할 수 없습니다',
  'the object has never had this value, or forbids rollbacks': '오브젝트가 이 값을 가진 적이 없거나 롤백을 금지합니다',
  'it could place pods on the control plane': '파드가 컨트롤 플레인에 배치될 수 있습니다',
  'a toleration must name the key of its taint': '톨러레이션에는 테인트의 키가 있어야 합니다',
  'a selector cannot be added or removed as a whole': '셀렉터 전체를 추가하거나 제거할 수 없습니다',
  'the Service is exposed, and would send traffic to a workload of another name':
    '외부에 노출된 Service가 이름이 다른 워크로드로 트래픽을 보내게 됩니다',
  'the Service is exposed, and would gain a port, or reach one that its pods do not declare':
    '외부에 노출된 Service에 포트가 추가되거나 파드가 선언하지 않은 포트에 연결됩니다',
  'only the port or a misspelled name of a backend in the same namespace may change':
    '같은 네임스페이스에 있는 백엔드의 포트나 오타가 난 이름만 변경할 수 있습니다',
  'A {0} cannot be patched; these can: {1}. A person must make this change':
    '{0}은(는) 패치할 수 없습니다. 가능한 종류: {1}. 사람이 직접 변경해야 합니다',
  'Nothing is patched in {0}, a system namespace or that of the agent. A person must make this change':
    '{0}은(는) 시스템 또는 에이전트의 네임스페이스이므로 패치하지 않습니다. 사람이 직접 변경해야 합니다',
  '{0} is not a field that a patch may change. Check its spelling, or let a person make this change':
    '{0}은(는) 패치할 수 있는 필드가 아닙니다. 철자를 확인하거나 사람이 직접 변경하세요',
  '{0} cannot be patched like this: {1}. Choose another change, or let a person make this one':
    '{0}을(를) 이렇게 패치할 수 없습니다: {1}. 다른 변경을 선택하거나 사람이 직접 변경하세요',
  'A value has the wrong type. Read the object, and keep the shape of its fields':
    '값의 타입이 잘못되었습니다. 오브젝트를 확인하고 필드의 형태를 유지하세요',
  'Listed objects': '오브젝트 목록',
  'Spec and status': '스펙과 상태',
  '{0} runs no instance that could show the repair': '{0}에 복구를 확인할 인스턴스가 없습니다',
  'the patch asks for {0}; the ceiling is {1}': '패치가 {0}을(를) 요청하지만 상한은 {1}입니다',
  'the patch tolerates the taint {0}, which the policy does not list': '패치가 정책에 없는 테인트 {0}을(를) 허용합니다',
  'old values are restored only to undo a patch': '이전 값은 패치를 되돌릴 때만 복원합니다',
  'No integration can patch {0}': '{0}을(를) 패치할 수 있는 연동이 없습니다',
  'Several clusters may have {0}. Propose the patch for an incident in one of them':
    '여러 클러스터에 {0}이(가) 있을 수 있습니다. 그중 한 클러스터의 인시던트에 패치를 제안하세요',
  'permissions to patch objects': '오브젝트 패치 권한',
  '{0} generates this object, and would revert a patch. Change that resource instead':
    '{0}이(가) 이 오브젝트를 생성하므로 패치가 되돌려집니다. 그 리소스를 변경하세요',
  '{0} does not exist, or its namespace is not watched. Check its kind, namespace and name':
    '{0}이(가) 없거나 그 네임스페이스를 감시하지 않습니다. 종류, 네임스페이스, 이름을 확인하세요',
  '{0} already has these values': '{0}에 이미 이 값이 설정되어 있습니다',
  'The diff is too long for an approver to read: at most {0} fields of {1} characters. Change less at once':
    '승인자가 읽기에 diff가 너무 깁니다. 필드는 최대 {0}개, 각 {1}자까지입니다. 나누어 변경하세요',
  'The API server forbids the patch: {0}. Run homeostat doctor to check the permissions':
    'API 서버가 패치를 금지했습니다: {0}. homeostat doctor로 권한을 확인하세요',
  'The patch cannot be applied: {0}': '패치를 적용할 수 없습니다: {0}',
  'The dry run failed: {0}. Try again': '드라이 런에 실패했습니다: {0}. 다시 시도하세요',
  '{0} is not a field path. Write it like spec.template.spec.containers[name=web].resources.limits.cpu':
    '{0}은(는) 필드 경로가 아닙니다. spec.template.spec.containers[name=web].resources.limits.cpu처럼 쓰세요',
  '{0} does not say which container is meant. Begin it with containers[name=NAME].':
    '{0}만으로는 어느 컨테이너인지 알 수 없습니다. containers[name=NAME].으로 시작하세요',
  '{0} goes through a list item or map that the object lacks or has twice. Read the object, and correct it or use an index':
    '{0}의 경로에 없거나 중복된 목록 항목이나 맵이 있습니다. 오브젝트를 확인하고 고치거나 인덱스를 쓰세요',
  ' back to the old values': ' 이전 값으로',
  'the patch asks for more than the policy allows': '패치가 정책의 허용 범위를 넘습니다',
  'Request {0} instead of {1}, whose unit is probably wrong':
    '단위가 잘못된 것으로 보이는 {1} 대신 {0}을(를) 요청하세요',
  'on a copy of the objects, the finding is gone and no new one appears':
    '오브젝트 사본에서는 문제가 사라지고 새 문제도 생기지 않습니다',
  'on a copy of the objects, no new finding appears; only running shows whether it helps':
    '오브젝트 사본에서는 새 문제가 생기지 않습니다. 효과는 실행해야 알 수 있습니다',
  'on a copy of the objects, the finding remains: {0}': '오브젝트 사본에서도 문제가 남습니다: {0}',
  'on a copy of the objects, a new finding appears: {0}': '오브젝트 사본에서 새 문제가 생깁니다: {0}',
  'the change could not be tried on a copy of the objects': '오브젝트 사본에서 변경을 시험하지 못했습니다',
  'on a copy of the objects, the change leaves the fault or causes another':
    '오브젝트 사본에서 변경 후에도 장애가 남거나 다른 장애가 생깁니다',
  'No known node can run the pods of {0}': '{0}의 파드를 실행할 수 있는 노드가 없습니다',
  'A probe of {0} names the port {1}, which its container does not declare':
    '{0}의 프로브가 컨테이너에 선언되지 않은 포트 {1}을(를) 가리킵니다',
  'Apply the suggested fix to {0}': '{0}에 제안된 수정 적용',
  'still reported: {0}': '여전히 보고됨: {0}',
  'the rollout of {0} has not finished': '{0}의 롤아웃이 끝나지 않았습니다',
  'the patch is kept, but reaches the instances only when they are replaced or next run; {0}':
    '패치는 유지되지만 인스턴스가 교체되거나 다음에 실행될 때에만 반영됩니다. {0}',
};
