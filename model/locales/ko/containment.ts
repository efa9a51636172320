export const containmentTexts: Readonly<Record<string, string>> = {
  'you can approve your own unblock only as the sole approver, with approval.ownUnblock: true':
    '본인의 차단 해제는 유일한 승인자이고 approval.ownUnblock: true일 때만 승인할 수 있습니다',
  '{0} (via {1})': '{0}({1} 경유)',
  'needs a user or a namespace, because anybody can choose a name':
    '이름은 누구나 정할 수 있으므로 user 또는 namespace가 필요합니다',
  '{0}: past logins cannot be read, so an operator’s address may be blocked: {1}':
    '{0}: 과거 로그인을 읽을 수 없어 운영자의 주소가 차단될 수 있습니다: {1}',
  'run homeostat hosts setup again': 'homeostat hosts setup을 다시 실행하세요',
  '{0}: not all past logins were read; list your bastions in containment.neverBlock':
    '{0}: 과거 로그인을 모두 읽지 못했습니다. 배스천을 containment.neverBlock에 등록하세요',
  'the address has logged in with a key that was known before the block':
    '이 주소가 차단 전부터 알려진 키로 로그인했습니다',
  'a block on {0} ends early only after a login with a key that was known before it':
    '{0}의 차단은 그 전부터 알려진 키로 로그인한 뒤에만 조기 해제됩니다',
  '{0} blocks {1} address(es) for {2} min': '{0}에서 주소 {1}개를 {2}분 동안 차단합니다',
  '{0} has the evidence. To see the addresses, and to lift a block:':
    '증거는 {0}에 있습니다. 주소를 확인하고 차단을 해제하려면:',
  'Blocked destinations on *': '* 목적지 차단',
  'Block destinations on *': '*에서 목적지 차단',
  '{0} is in a private range, and may be a database or a backup server':
    '{0} 주소는 사설 대역에 있으며 데이터베이스나 백업 서버일 수 있습니다',
  'the host may depend on this destination, and containment.askForDestinations is true':
    '호스트가 이 목적지에 의존할 수 있으며 containment.askForDestinations가 true입니다',
  'policy file that names the expected privileged workloads': '예상되는 특권 워크로드를 지정한 정책 파일',
};
