export const kubernetesSemanticsTexts: Readonly<Record<string, string>> = {
  'Set enableServiceLinks to false, or set {0} in the container':
    'enableServiceLinks를 false로 설정하거나 컨테이너에 {0}을(를) 설정하세요',
  '{0} gets {1} as a service link, which Kubernetes injects for the Service {2}':
    '{0}에 Kubernetes가 Service {2}의 서비스 링크로 {1}을(를) 주입합니다',
  '{0} is defined later in env: move it before {1}': '{0}이(가) env에서 더 뒤에 정의되어 있습니다. {1} 앞으로 옮기세요',
  '{0} is not defined: add it to env before {1}': '{0}이(가) 정의되지 않았습니다. env에서 {1}보다 앞에 추가하세요',
  'No shell reads {1}. Kubernetes expands only $({0}), and only in env values, command and args':
    '{1}은(는) 셸을 거치지 않습니다. Kubernetes는 env 값, command, args의 $({0})만 치환합니다',
  '{0} gets the literal text {1} in {2}: the reference is not expanded':
    '{0}의 {2}에서 참조가 치환되지 않아 {1}이(가) 그대로 전달됩니다',
  'Remove the extra characters from {0} in {1}': '{1}의 {0}에서 불필요한 문자를 제거하세요',
  '{0} gets {1} from {2}: the trailing newline, whitespace or quotes are part of the value':
    '{0}이(가) {2}에서 {1}을(를) 받습니다. 끝의 줄바꿈, 공백, 따옴표도 값에 포함됩니다',
  '{0}. A value from a Secret may have a trailing newline': '{0}. Secret의 값 끝에 줄바꿈이 있을 수 있습니다',
  'Check how the value was encoded: echo without -n adds a newline':
    '값을 인코딩한 방법을 확인하세요. -n 없는 echo는 줄바꿈을 추가합니다',
  '{0}. {1} is defined twice, and the last definition applies: {2} overrides {3}':
    '{0}. {1}이(가) 두 번 정의되어 마지막 정의가 우선합니다: {2}이(가) {3}을(를) 덮어씁니다',
  'Check which definition of {0} is intended': '{0}의 어느 정의가 의도한 것인지 확인하세요',
  'subPath {0} is not a key of volume {1} ({2}), so an empty directory is mounted':
    'subPath {0}이(가) 볼륨 {1}의 키({2})가 아니어서 빈 디렉터리가 마운트됩니다',
  'Set subPath to the key that holds the file': 'subPath를 그 파일이 담긴 키로 설정하세요',
  'Check the path. To add one file to a directory, mount it with subPath':
    '경로를 확인하세요. 디렉터리에 파일 하나만 추가하려면 subPath로 마운트하세요',
  'Volume {0} is mounted without subPath, so {1} is a directory':
    '볼륨 {0}이(가) subPath 없이 마운트되어 {1}이(가) 디렉터리입니다',
  '{0} is not in volume {1}, which is mounted over {2} and hides any files that the image has there':
    '{0}이(가) 볼륨 {1}에 없습니다. 이 볼륨은 {2}에 마운트되어 이미지의 그 위치에 있는 파일을 가립니다',
  'The files of volume {0} belong to root and have defaultMode {1}':
    '볼륨 {0}의 파일은 root 소유이며 defaultMode가 {1}입니다',
  'Check defaultMode, which is decimal without a leading 0: an executable needs 0755, and a private file 0440 with fsGroup':
    'defaultMode를 확인하세요. 앞에 0이 없으면 십진수입니다. 실행 파일에는 0755가, 비공개 파일에는 0440과 fsGroup이 필요합니다',
  'It runs as user {0}, and no fsGroup gives that user access to volume {1}':
    '사용자 {0}(으)로 실행되지만 볼륨 {1}의 접근 권한을 주는 fsGroup이 없습니다',
  'Check the owner of the files, or set securityContext.fsGroup':
    '파일 소유자를 확인하거나 securityContext.fsGroup을 설정하세요',
  'Let it write to a writable volume, such as an emptyDir': 'emptyDir처럼 쓰기 가능한 볼륨에 쓰게 하세요',
  'readOnlyRootFilesystem is set, and {0} is on no volume':
    'readOnlyRootFilesystem이 설정되어 있고 {0}은(는) 볼륨에 속하지 않습니다',
  '{0} is on volume {1}, and ConfigMap and Secret volumes are always read-only':
    '{0}은(는) 볼륨 {1}에 있으며 ConfigMap과 Secret 볼륨은 항상 읽기 전용입니다',
  'Volume {0} is mounted with readOnly': '볼륨 {0}이(가) readOnly로 마운트되어 있습니다',
  'Remove readOnly only if the container is meant to write there':
    '컨테이너가 그곳에 써야 하는 경우에만 readOnly를 제거하세요',
  '{0} is the root of a volume, where a new file system has lost+found':
    '{0}은(는) 볼륨의 루트이며 새 파일 시스템에는 lost+found가 있습니다',
  'If the volume holds no data yet, use a subdirectory or subPath':
    '볼륨에 아직 데이터가 없다면 하위 디렉터리나 subPath를 사용하세요',
  'The flag {0} is run as the program: command replaces the ENTRYPOINT of the image, and args replaces its CMD':
    '플래그 {0}이(가) 프로그램으로 실행됩니다. command는 이미지의 ENTRYPOINT를, args는 CMD를 대체합니다',
  'sh -c runs only its first argument, {0}, and ignores the others: join them into a single string':
    'sh -c는 첫 인수 {0}만 실행하고 나머지는 무시합니다. 하나의 문자열로 합치세요',
  '"{0}" is passed as a single argument, since no shell reads it: split it into separate list items':
    '셸을 거치지 않으므로 "{0}"이(가) 하나의 인수로 전달됩니다. 별도의 목록 항목으로 나누세요',
  'Write the size in Mi or Gi: m means millibytes, and a plain number means bytes':
    '크기를 Mi나 Gi로 쓰세요. m은 밀리바이트, 단위 없는 숫자는 바이트입니다',
  '{0} has the {1} limit {2}, which is {3} bytes': '{0}의 {1} 한도 {2}은(는) {3}바이트입니다',
  '{0}. Its heap setting {1} does not fit into that limit': '{0}. 힙 설정 {1}이(가) 그 한도 안에 들어가지 않습니다',
  'Lower the heap size, or raise the memory limit above it': '힙 크기를 줄이거나 메모리 한도를 그보다 높이세요',
  '{0}. Files in {1} count against that limit, because the emptyDir {2} has medium Memory':
    '{0}. emptyDir {2}의 medium이 Memory이므로 {1}의 파일도 그 한도에 포함됩니다',
  '{0} is not in the template: it is the default of LimitRange {1}':
    '{0}은(는) 템플릿에 없으며 LimitRange {1}의 기본값입니다',
  'The template has no {0} request, so the request defaults to the limit':
    '템플릿에 {0} 요청이 없어 한도가 요청 값으로 쓰입니다',
  'The container has no port named {0}': '컨테이너에 이름이 {0}인 포트가 없습니다',
  'The kubelet connects from the node to the host {0} instead of the pod IP: remove host from the probe':
    'kubelet이 파드 IP 대신 노드에서 호스트 {0}(으)로 연결합니다. 프로브에서 host를 제거하세요',
  'The scheme of the probe, HTTP or HTTPS, is not that of the port':
    '프로브의 scheme(HTTP 또는 HTTPS)이 포트와 맞지 않습니다',
  'A probe sends the pod IP as its Host header: check httpHeaders and scheme':
    '프로브는 Host 헤더로 파드 IP를 보냅니다. httpHeaders와 scheme을 확인하세요',
  'The answer takes longer than timeoutSeconds ({0})': '응답이 timeoutSeconds({0})보다 오래 걸립니다',
  'It has at most {0} s to start listening (initialDelaySeconds + failureThreshold × periodSeconds)':
    '최대 {0}초 안에 수신을 시작해야 합니다(initialDelaySeconds + failureThreshold × periodSeconds)',
  'Let it listen on 0.0.0.0 if other pods are meant to reach it':
    '다른 파드가 접근해야 한다면 0.0.0.0에서 수신하게 하세요',
  '{0} listens on {1}, a loopback address that Services and probes cannot reach':
    '{0}이(가) Service와 프로브가 접근할 수 없는 루프백 주소 {1}에서 수신합니다',
  '{0} cannot resolve {1}: with hostNetwork, dnsPolicy ClusterFirst uses the resolver of the node':
    '{0}이(가) {1}을(를) 조회하지 못합니다. hostNetwork에서는 dnsPolicy ClusterFirst가 노드의 리졸버를 사용합니다',
  '{0}. Container {1} of the same pod also uses port {2}': '{0}. 같은 파드의 컨테이너 {1}도 포트 {2}을(를) 사용합니다',
  '{0}. With hostNetwork it shares its ports with everything on its node':
    '{0}. hostNetwork에서는 노드의 모든 프로세스와 포트를 공유합니다',
  '{0}. A privileged port, below 1024, needs root or NET_BIND_SERVICE':
    '{0}. 1024 미만의 특권 포트에는 root나 NET_BIND_SERVICE가 필요합니다',
  'Listen on a higher port, and point the targetPort of the Service at it':
    '더 높은 포트에서 수신하고 Service의 targetPort를 그 포트로 지정하세요',
  'Raise the CPU limit, for example to {0}, or find out what uses the CPU':
    'CPU 한도를 예를 들어 {0}(으)로 높이거나 CPU를 쓰는 원인을 찾으세요',
  '{0} is throttled at its CPU limit of {1}': '{0}이(가) CPU 한도 {1}에서 스로틀링됩니다',
  'It uses about {0}% of that limit': '그 한도의 약 {0}%를 사용합니다',
  'It is throttled in about {0}% of the periods in which it runs': '실행된 주기의 약 {0}%에서 스로틀링됩니다',
  '{0} misses its runs: startingDeadlineSeconds ({1}) passes before the controller starts them':
    '{0}이(가) 실행을 놓칩니다. 컨트롤러가 시작하기 전에 startingDeadlineSeconds({1})가 지납니다',
  'No recent run of {0} has completed: concurrencyPolicy Replace deletes each when the next is due':
    '{0}의 최근 실행이 하나도 완료되지 않았습니다. concurrencyPolicy Replace가 다음 실행 시각에 이전 실행을 삭제합니다',
  'A container of * is slowed by its CPU limit': '*의 컨테이너가 CPU 한도 때문에 느려짐',
  'If the new template corrects this, resume the rollout or lower its partition, so that it reaches pod {0}':
    '새 템플릿이 이 문제를 고친다면 파드 {0}에 적용되도록 롤아웃을 재개하거나 partition을 낮추세요',
  'If the new template corrects this, delete pod {0}: the controller does not replace it by itself':
    '새 템플릿이 이 문제를 고친다면 파드 {0}을(를) 삭제하세요. 컨트롤러가 스스로 교체하지 않습니다',
  '{0}. The pod still runs an old revision: {1} keeps the updated template from it':
    '{0}. 파드가 아직 이전 리비전을 실행합니다. {1} 때문에 새 템플릿이 적용되지 않습니다',
  '{0}. It seems to wait for its peers, but podManagementPolicy OrderedReady creates {1} only once it is ready':
    '{0}. 피어를 기다리는 것으로 보이지만 podManagementPolicy OrderedReady는 이 파드가 준비된 뒤에야 {1}을(를) 만듭니다',
  'Use a readiness probe that needs no peers, or podManagementPolicy Parallel, which requires recreating the StatefulSet with --cascade=orphan':
    '피어가 필요 없는 readiness 프로브를 쓰거나 podManagementPolicy Parallel을 사용하세요. 후자는 --cascade=orphan으로 StatefulSet을 다시 만들어야 합니다',
  '{0}. Without publishNotReadyAddresses, the Service {1} has no DNS records for unready pods':
    '{0}. publishNotReadyAddresses가 없으면 Service {1}에 준비되지 않은 파드의 DNS 레코드가 없습니다',
  '{0}. It waits for its old pod {1}, which is still Terminating':
    '{0}. 아직 Terminating 상태인 이전 파드 {1}을(를) 기다립니다',
  '{0}. A pod named {1} already exists, which it does not own': '{0}. 소유하지 않은 파드 {1}이(가) 이미 있습니다',
  'The claim {0} cannot bind: PersistentVolume {1} is Released, and its claimRef still names a deleted claim':
    '클레임 {0}을(를) 바인딩할 수 없습니다. PersistentVolume {1}이(가) Released 상태이고 claimRef가 삭제된 클레임을 가리킵니다',
  'If its data is meant for this claim, let spec.claimRef of the volume name the claim, without a uid. Do not delete the volume':
    '그 데이터가 이 클레임의 것이라면 볼륨의 spec.claimRef가 uid 없이 이 클레임을 가리키게 하세요. 볼륨은 삭제하지 마세요',
  'The claim {0} cannot bind: PersistentVolume {1} does not match its {2}':
    '클레임 {0}을(를) 바인딩할 수 없습니다. PersistentVolume {1}이(가) {2}와(과) 맞지 않습니다',
  'The autoscalers {0} all target {1}, so none of them scales it':
    '오토스케일러 {0}이(가) 모두 {1}을(를) 대상으로 하여 어느 것도 스케일하지 않습니다',
  'Merge them into one autoscaler with all their metrics': '모든 메트릭을 가진 하나의 오토스케일러로 합치세요',
  'The selector of {0} overlaps with the pods of {1}, which its autoscaler counts too':
    '{0}의 셀렉터가 {1}의 파드와 겹쳐 오토스케일러가 그 파드도 계산합니다',
  'Give the two workloads labels that tell their pods apart': '두 워크로드의 파드를 구분할 수 있는 레이블을 지정하세요',
  'Pod {0} cannot be evicted from node {1}: more than one PodDisruptionBudget selects it ({2})':
    '파드 {0}을(를) 노드 {1}에서 축출할 수 없습니다. 둘 이상의 PodDisruptionBudget({2})이 선택합니다',
  'The unready pod {0} cannot be evicted from node {1}: PodDisruptionBudget {2} is not met, and its unhealthyPodEvictionPolicy is not AlwaysAllow':
    '준비되지 않은 파드 {0}을(를) 노드 {1}에서 축출할 수 없습니다. PodDisruptionBudget {2}이(가) 충족되지 않았고 unhealthyPodEvictionPolicy가 AlwaysAllow가 아닙니다',
  'Make room for one more pod, or let an old one stop first with maxUnavailable 1':
    '파드 하나가 더 들어갈 여유를 만들거나, maxUnavailable을 1로 하여 이전 파드가 먼저 중지되게 하세요',
  '{0}. Its old pods leave no room for the extra pod of the rollout (maxSurge), and maxUnavailable ({1}) lets none of them stop':
    '{0}. 이전 파드 때문에 롤아웃의 추가 파드(maxSurge)가 들어갈 여유가 없고, maxUnavailable({1}) 때문에 어느 것도 중지할 수 없습니다',
  '{0}. Pod {1} of the same Deployment holds the volume {2}':
    '{0}. 같은 Deployment의 파드 {1}이(가) 볼륨 {2}을(를) 점유하고 있습니다',
  'Run one replica, or give each its own volume with a StatefulSet':
    '레플리카를 하나만 실행하거나 StatefulSet으로 각각에 볼륨을 주세요',
  'Use the strategy Recreate, which stops the old pod first. Each rollout then has a short downtime':
    '이전 파드를 먼저 중지하는 Recreate 전략을 사용하세요. 롤아웃마다 짧은 중단이 생깁니다',
  '{0}. Its old pod holds the hostPort, and maxSurge keeps that pod running':
    '{0}. 이전 파드가 hostPort를 점유하고 있고 maxSurge 때문에 계속 실행됩니다',
  'Set maxSurge to 0 and maxUnavailable to 1': 'maxSurge를 0으로, maxUnavailable을 1로 설정하세요',
  '* listens only on a loopback address': '*이(가) 루프백 주소에서만 수신함',
};
