export const policyLintTexts = {
  'YAML drops the leading !, so the condition is not negated': 'YAML이 맨 앞의 !를 버리므로 조건이 부정되지 않습니다',
  'put the whole condition in single quotes': '조건 전체를 작은따옴표로 감싸세요',
  'takes a name or a list such as [a, b], with * as the only wildcard; to exclude a name, use when: with !=':
    '이름 또는 [a, b] 같은 목록이어야 하며 와일드카드는 *뿐입니다. 이름을 제외하려면 when:에서 !=를 쓰세요',
  'window {0} opens on each of its days of the month, and also on each of its weekdays':
    '기간 {0}은(는) 지정한 날짜마다, 그리고 지정한 요일마다 열립니다',
  'set only one of the two fields; MON#1 is the first Monday of a month':
    '두 필드 중 하나만 지정하세요. MON#1은 매월 첫 월요일입니다',
  'window {0} covers most of every year': '기간 {0}이(가) 매년 대부분을 차지합니다',
  'check whether from and to are swapped': 'from과 to가 뒤바뀌지 않았는지 확인하세요',
  '{0} can never hold': '{0} 조건은 성립할 수 없습니다',
  '{0} is not a date': '{0}은(는) 날짜가 아닙니다',
  'only one of the two dates has a year': '두 날짜 중 하나에만 연도가 있습니다',
  'the window ends before it begins': '기간이 시작하기 전에 끝납니다',
  '{0}: nothing in the cluster has {1} "{2}"': '{0}: 클러스터에 {1} 값이 "{2}"인 대상이 없습니다',
  'correct the condition, or remove it': '조건을 고치거나 삭제하세요',
  'between {0} and {1}': '{0} 이상 {1} 이하',
  'compare it with a whole number in that range': '이 범위의 정수와 비교하세요',
  'compare it with a number in that range': '이 범위의 숫자와 비교하세요',
  '{0} always has the same result: the value is {1}': '{0}의 결과는 항상 같습니다. 값의 범위: {1}',
  '{0} is never "{1}"': '{0} 값은 "{1}"일 수 없습니다',
  '* is not a wildcard in a condition; use a pattern under match: or actions:, or startsWith() without the *':
    '조건에서 *는 와일드카드가 아닙니다. match: 또는 actions:에 패턴을 쓰거나 * 없이 startsWith()를 쓰세요',
  'the nearest are: {0}': '가장 비슷한 값: {0}',
  '"{0}" in rule {1} does not grant these newer actions: {2}':
    '규칙 {1}의 "{0}"은(는) 다음 새 조치를 허용하지 않습니다: {2}',
  'any of its actions': '나열된 모든 조치',
  'it can never match {0}': '{0}에 일치할 수 없습니다',
  'the action or its target never has the values that the rule tests (docs/reference/conditions.md); to select the workloads behind a node or a queue, use match:':
    '조치나 대상이 규칙에서 검사하는 값을 가질 수 없습니다(docs/reference/conditions.md). 노드나 큐에 연결된 워크로드를 선택하려면 match:를 쓰세요',
  'one of its alternatives can never hold': 'OR 조건 중 하나가 성립할 수 없습니다',
  '{0} is not a valid name for a namespace': '네임스페이스 이름은 {0}일 수 없습니다',
  'write it in lower case, without spaces or curly quotes': '공백이나 둥근 따옴표 없이 소문자로 쓰세요',
  'a page never waits for approval, so person.page runs without asking':
    '호출은 승인을 기다리지 않으므로 person.page는 묻지 않고 실행됩니다',
  'move it to an auto rule, or to a deny rule to forbid pages':
    'auto 규칙으로 옮기거나, 호출을 금지하려면 deny 규칙으로 옮기세요',
  'its conditions can never all hold': '조건이 동시에 성립할 수 없습니다',
  'no value of {0} satisfies all parts; check the bounds, and whether && should be ||':
    '모든 조건을 만족하는 {0} 값이 없습니다. 범위를 확인하고 && 대신 ||를 써야 하는지 확인하세요',
  'rule {0}: {1}': '규칙 {0}: {1}',
  '{0}; until that is corrected, its actions need an approval': '{0}. 고칠 때까지 이 규칙의 조치에는 승인이 필요합니다',
  'these are granted only by name: {0}': '다음 조치는 이름을 적어야만 허용됩니다: {0}',
  '{0} grants no action': '{0}은(는) 어떤 조치도 허용하지 않습니다',
  'it never decides, because a stricter rule always matches too: {0}':
    '더 엄격한 규칙이 항상 함께 일치하므로 판정에 쓰이지 않습니다: {0}',
  'the strictest rule wins in any order, and what no rule allows is denied; narrow the stricter rule, or remove one':
    '순서와 관계없이 가장 엄격한 규칙이 적용되고, 허용 규칙이 없는 조치는 거부됩니다. 엄격한 규칙의 범위를 좁히거나 하나를 삭제하세요',
  'nobody may approve, so whatever asks is denied': '승인할 수 있는 사람이 없어 승인이 필요한 조치는 모두 거부됩니다',
  'add a group with role: approver under people': 'people에 role: approver인 그룹을 추가하세요',
  'an approval request expires at once': '승인 요청이 즉시 만료됩니다',
  'set a duration such as 10m': '10m 같은 시간을 지정하세요',
  'add members under people, or require fewer approvals': 'people에 구성원을 추가하거나 필요한 승인 수를 줄이세요',
  '{0} people must approve, but only {1} may ({2})': '{0}명의 승인이 필요하지만 승인할 수 있는 사람은 {1}명입니다({2})',
  'there is not a different approver for each of {0}': '{0} 그룹마다 서로 다른 승인자를 정할 수 없습니다',
  'window {0} has no duration': '기간 {0}의 길이가 0입니다',
  'window {0} ended on {1}': '기간 {0}은(는) {1}에 끝났습니다',
  'remove it, or leave out the years to repeat it every year': '삭제하거나, 매년 반복하려면 연도를 빼세요',
  'modelMayChoose: {0} is not a playbook': 'modelMayChoose: {0}은(는) 플레이북이 아닙니다',
  'write either cron and lasts, or from and to': 'cron과 lasts를 쓰거나 from과 to를 쓰세요',
  'the window has both dates and a schedule': '기간에 날짜와 반복 일정이 함께 있습니다',
  'such as from: 2026-12-20, to: 2027-01-03, or for every year from: 12-20, to: 01-03':
    '예: from: 2026-12-20, to: 2027-01-03. 매년 반복하려면 from: 12-20, to: 01-03',
  'is empty, so it would select everything; add a key, or remove it':
    '비어 있어 모든 대상을 선택하게 됩니다; 키를 추가하거나 삭제하세요',
  'policy warning: {0}': '정책 경고: {0}',
  playbooks: '플레이북',
  'exit with 8 if there is a warning': '경고가 있으면 종료 코드 8로 끝냅니다',
  '{0} loads, with warnings: {1}': '{0}: 불러올 수 있지만 경고가 {1}건 있습니다',
  'POLICY WARNINGS': '정책 경고',
  names: '이름',
  '{0}: the cluster has no {1}': '{0}: 클러스터에 {1}이(가) 없습니다',
  'write the full id': '전체 ID를 적으세요',
  '{0}: "{1}" is an alias, which restricts but never grants or exempts':
    '{0}: "{1}"은(는) 별칭이므로 제한에만 쓰이며, 허용이나 예외에는 쓰이지 않습니다',
  'platform policy: {0}': '플랫폼 정책: {0}',
  'rule {0} has a condition that can never hold, so its actions need an approval; run homeostat policy lint':
    '규칙 {0}에 성립할 수 없는 조건이 있어 해당 조치에 승인이 필요합니다. homeostat policy lint를 실행하세요',
  'rule {0} has an invalid value ({1}), so its actions need an approval; run homeostat policy lint':
    '규칙 {0}에 잘못된 값({1})이 있어 해당 조치에 승인이 필요합니다. homeostat policy lint를 실행하세요',
  'a rule about the action has a mistake that `policy lint` reports':
    '이 조치에 관한 규칙에 `policy lint`가 보고하는 오류가 있습니다',
  'target.holdsData is always true for the role {0}': '역할이 {0}이면 target.holdsData는 항상 true입니다',
  'set only one of the two facts': '두 값 중 하나만 지정하세요',
};
