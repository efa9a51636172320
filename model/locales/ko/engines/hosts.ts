export const hostsEngineTexts = {
  '{0}; the rest of the file is skipped': '{0}. 파일의 나머지는 건너뜁니다',
  '{0} is dynamic or encrypted, and is skipped; install Ansible, or save the output of `ansible-inventory --list` and name that file':
    '{0}은(는) 동적이거나 암호화되어 건너뜁니다. Ansible을 설치하거나 `ansible-inventory --list`의 출력을 저장해 그 파일을 지정하세요',
  'Ansible could not read all of it; `ansible-inventory --inventory {0} --list` says why':
    'Ansible이 전부 읽지 못했습니다. 이유는 `ansible-inventory --inventory {0} --list`로 확인하세요',
  '{0} is encrypted, so its variables are skipped': '{0}은(는) 암호화되어 있어 변수를 건너뜁니다',
  '{0}; the file has no connection variable, and is skipped': '{0}. 접속 변수가 없는 파일이므로 건너뜁니다',
  '{0} is not a group, and is skipped': '{0}은(는) 그룹이 아니므로 건너뜁니다',
  'host {0} is skipped: {1}': '호스트 {0}을(를) 건너뜁니다: {1}',
  "the key for {0} has a certificate, so it may be a person's login; create a key for the agent alone":
    '{0}의 키에 인증서가 있어 사람의 로그인용일 수 있습니다. 에이전트 전용 키를 만드세요',
  'A version that was rolled back is installed again on *': '*에 롤백했던 버전이 다시 설치됨',
  'Versions that were rolled back on {0} are installed again, probably by its own updater':
    '{0}에서 롤백했던 버전이 다시 설치되었습니다. 호스트의 자동 업데이트가 설치한 것으로 보입니다',
  'turn off the timer that `homeostat doctor` names, and check the services; the old packages are in /var/lib/homeostat/packages/files':
    '`homeostat doctor`가 알려 주는 타이머를 끄고 서비스를 확인하세요. 이전 패키지는 /var/lib/homeostat/packages/files에 있습니다',
  '{0}: rolled back, but installed again: {1}': '{0}: 롤백했지만 다시 설치됨: {1}',
  '{0}: {1} installs updates too, without a canary, and would undo a rollback':
    '{0}: {1}도 카나리 없이 업데이트를 설치하므로 롤백이 무효가 될 수 있습니다',
  'once rollouts patch these hosts, run `systemctl disable --now {0}` on them':
    '롤아웃으로 이 호스트를 패치하게 되면 호스트에서 `systemctl disable --now {0}` 명령을 실행하세요',
  'change {0} on the host; see docs/reference/rules/vulnerabilities.md':
    '호스트에서 {0} 설정을 변경하세요. docs/reference/rules/vulnerabilities.md를 참고하세요',
  'updates need a reboot, which the setting `reboot` does not allow':
    '업데이트에 재부팅이 필요하지만 `reboot` 설정이 허용하지 않습니다',
  'reboot by hand after the rollout, or set `reboot` and run `homeostat hosts setup` again':
    '롤아웃 후 직접 재부팅하거나, `reboot`를 설정하고 `homeostat hosts setup`을 다시 실행하세요',
  '{0} has too little free space for updates': '{0}에 업데이트할 여유 공간이 부족합니다',
  'free some space; in /boot, remove old kernels with the package manager':
    '공간을 확보하세요. /boot에서는 패키지 관리자로 오래된 커널을 제거하세요',
  'must be the name of a service, in which * stands for any characters':
    '서비스 이름이어야 하며, *는 임의의 문자를 뜻합니다',
  'a quote is not closed': '따옴표가 닫히지 않았습니다',
  'expected key=value': 'key=value 형식이어야 합니다',
  'expected :vars or :children': ':vars 또는 :children이어야 합니다',
  'group {0} is used and never defined': '그룹 {0}이(가) 사용되지만 정의되지 않았습니다',
  '{0} must be a mapping': '{0}은(는) 매핑이어야 합니다',
  'group {0} has the key {1}; expected hosts, vars or children':
    '그룹 {0}에 키 {1}이(가) 있습니다. hosts, vars, children만 쓸 수 있습니다',
  'it has more than {0} hosts': '호스트가 {0}개를 넘습니다',
  'group {0} is its own descendant': '그룹 {0}이(가) 자기 자신의 하위 그룹입니다',
  '{0} has an invalid range; write it as [01:20] or [a:f]':
    '{0}의 범위가 잘못되었습니다. [01:20] 또는 [a:f]처럼 쓰세요',
  'is not a host name': '호스트 이름이 아닙니다',
  '{0} is a template, encrypted or not a string; set it to a plain value':
    '{0}이(가) 템플릿이거나 암호화되었거나 문자열이 아닙니다. 일반 값으로 설정하세요',
  '{0} is invalid: {1}': '{0}이(가) 잘못되었습니다: {1}',
  'ansible_connection is {0}, not ssh; leave the host out with `limit`':
    'ansible_connection이 ssh가 아니라 {0}입니다. `limit`으로 이 호스트를 제외하세요',
  '{0} is not supported': '{0}은(는) 지원되지 않습니다',
  'the forced command did not run: {0}': '강제 명령이 실행되지 않았습니다: {0}',
  'its forced command is outdated': '강제 명령이 최신이 아닙니다',
  'the connection was closed': '연결이 닫혔습니다',
  'is not a user name': '사용자 이름이 아닙니다',
  'is shorter than 1s': '1s보다 짧습니다',
  'run the output of `homeostat hosts setup` on the host as root':
    '`homeostat hosts setup`의 출력을 호스트에서 root로 실행하세요',
  'check the network, the jump host and sshd': '네트워크, 점프 호스트, sshd를 확인하세요',
  'verify the fingerprint on the host itself, then put its key into known_hosts':
    '호스트에서 직접 지문을 확인한 뒤 키를 known_hosts에 넣으세요',
  'install openssh-client, or use the image whose tag ends in -ssh':
    'openssh-client를 설치하거나 태그가 -ssh로 끝나는 이미지를 사용하세요',
  'check that the host runs systemd, and that its login scripts print nothing':
    '호스트가 systemd를 실행하는지, 로그인 스크립트가 아무것도 출력하지 않는지 확인하세요',
  '{0} is unreachable over SSH, so the state of its units is unknown':
    'SSH로 {0}에 접속할 수 없어 유닛 상태를 알 수 없습니다',
  'The forced command of {0} does not match the configuration': '{0}의 강제 명령이 설정과 일치하지 않습니다',
  '{0} of {1} reachable': '{1}대 중 {0}대 접속 가능',
  'Linux hosts and their systemd units, over SSH': 'SSH로 접속하는 Linux 호스트와 systemd 유닛',
  'the program `ssh`, known host keys, and on each host what `homeostat hosts setup` prints':
    '`ssh` 프로그램, 등록된 호스트 키, 각 호스트에 설치한 `homeostat hosts setup`의 출력',
  'the last journal entries of the unit': '유닛의 최근 저널 항목',
  'it is still being read': '아직 읽는 중입니다',
  'it contains no OSV record': 'OSV 레코드가 없습니다',
  '{0} of {1} records are unreadable, such as {2}': '레코드 {1}개 중 {0}개를 읽을 수 없습니다. 예: {2}',
  'the folder is empty': '폴더가 비어 있습니다',
  'it is not the KEV catalog in JSON: vulnerabilities[].cveID is missing':
    'JSON 형식의 KEV 카탈로그가 아닙니다: vulnerabilities[].cveID가 없습니다',
  'it contains no line of the form cve,epss,percentile': 'cve,epss,percentile 형식의 줄이 없습니다',
  'its packages cannot be read: {0}': '패키지를 읽을 수 없습니다: {0}',
  'The package lists of {0} cannot be refreshed or read, so updates may be missing':
    '{0}의 패키지 목록을 갱신하거나 읽을 수 없어 누락된 업데이트가 있을 수 있습니다',
  'check the mirror with `apt-get update` or `dnf makecache` on the host':
    '호스트에서 `apt-get update` 또는 `dnf makecache`로 미러를 점검하세요',
  'Packages of {0} are half installed, which blocks every patch':
    '{0}의 패키지가 일부만 설치되어 모든 패치가 막혀 있습니다',
  'run `dpkg --configure -a`, or `dnf check`, on the host':
    '호스트에서 `dpkg --configure -a` 또는 `dnf check`를 실행하세요',
  packages: '패키지',
  'pending updates: {0}, for security: {1}, hosts read: {2}':
    '대기 중인 업데이트: {0}, 보안 업데이트: {1}, 읽은 호스트: {2}',
  'vulnerability feed': '취약점 피드',
  'update the feed, or correct `packages.feeds.{0}`': '피드를 갱신하거나 `packages.feeds.{0}` 설정을 고치세요',
  'is shorter than 5s': '5s보다 짧습니다',
  'is longer than 1h': '1h보다 깁니다',
  'Pending updates of * are unknown': '*의 대기 중인 업데이트를 알 수 없음',
  'A package installation was interrupted on *': '*에서 패키지 설치가 중단됨',
  'host {0} is listed twice; remove one entry from `hosts`':
    '호스트 {0}이(가) 두 번 나옵니다. `hosts`에서 하나를 지우세요',
  '`limit` names {0}, which is not a host or group': '`limit`의 {0}은(는) 호스트도 그룹도 아닙니다',
  'no hosts are configured; set `hosts` or `inventory`':
    '설정된 호스트가 없습니다. `hosts` 또는 `inventory`를 설정하세요',
  containment: '봉쇄',
  '{0} has no nft, so no address can be blocked': '{0}에 nft가 없어 주소를 차단할 수 없습니다',
  'install nftables': 'nftables를 설치하세요',
  '{0} does not report the agent’s source address, so no address can be blocked safely':
    '{0}에서 에이전트의 접속 주소가 보이지 않아 주소를 차단하지 않습니다',
  'run homeostat hosts setup again: sudo must keep SSH_CONNECTION':
    'homeostat hosts setup을 다시 실행하세요. sudo가 SSH_CONNECTION을 유지해야 합니다',
  '{0} is not a configured host': '{0}은(는) 설정된 호스트가 아닙니다',
  'the account on {0} is not known; set `user`': '{0}의 계정을 알 수 없습니다. `user`를 설정하세요',
  'no public key was found for {0}; pass its file with --key':
    '{0}에 쓸 공개 키를 찾지 못했습니다. --key로 파일을 지정하세요',
  'the program `ssh` is not on the PATH': 'PATH에 `ssh` 프로그램이 없습니다',
  'no reply before the timeout': '제한 시간 안에 응답이 없습니다',
  'the host sent more output than the limit': '호스트가 요청한 것보다 많은 출력을 보냅니다',
  'its host key has changed': '호스트 키가 바뀌었습니다',
  'its host key is not known': '호스트 키가 등록되어 있지 않습니다',
  'systemd does not report its state': 'systemd가 상태를 보고하지 않습니다',
  '* is unreachable over SSH': 'SSH로 *에 접속할 수 없음',
  'The forced command of * is outdated': '*의 강제 명령이 최신이 아님',
  'systemd has restarted {0} on {1} {2} times; last exit code {3}':
    'systemd가 {1}의 {0}을(를) {2}번 재시작했습니다. 마지막 종료 코드 {3}',
  'Read its journal on the host': '호스트에서 해당 유닛의 저널을 확인하세요',
  'is not a service such as nginx, kafka@1.service or kafka@*':
    'nginx, kafka@1.service, kafka@* 같은 서비스 이름이 아닙니다',
  'is not a service': '서비스가 아닙니다',
  'systemd keeps restarting *': 'systemd가 *을(를) 계속 재시작함',
  units: '유닛',
  '{0} found': '{0}개 발견',
  '{0} was not found on any reachable host': '접속 가능한 호스트 중 {0}이(가) 있는 곳이 없습니다',
  'correct its name under `units`': '`units`에서 이름을 바로잡으세요',
  'the probe of {0} cannot run': '{0}의 프로브를 실행할 수 없습니다',
  'install its program on the host: curl or wget for http, bash for tcp':
    '호스트에 프로그램을 설치하세요. http에는 curl 또는 wget, tcp에는 bash가 필요합니다',
};
