/** API keys, private files, and the limits on cost and on the size of input. */
export const safeDefaultTexts: Readonly<Record<string, string>> = {
  '{0} is sent no API key, because {1} is not set': '{1}이(가) 설정되지 않아 {0}에 API 키를 보내지 않습니다',
  'if the server needs a key, set {0}, llm.apiKeyEnv or llm.apiKeyFile':
    '서버에 키가 필요하면 {0}, llm.apiKeyEnv 또는 llm.apiKeyFile을 설정하세요',
  'names the topic of an example, which anybody can read; use a random one, such as the output of openssl rand -hex 16':
    '누구나 읽을 수 있는 예제의 토픽입니다; openssl rand -hex 16의 출력 같은 무작위 토픽을 사용하세요',
  'the file is larger than the limit of {0} MiB': '파일이 한도인 {0} MiB보다 큽니다',
  'the file has more than the limit of {0} keys, values and punctuation marks':
    '파일의 키, 값, 구두점이 한도인 {0}개를 넘습니다',
  'a list has more than the limit of {0} items': '목록의 항목이 한도인 {0}개를 넘습니다',
  'a mapping has more than the limit of {0} keys': '매핑의 키가 한도인 {0}개를 넘습니다',
  'the file is nested deeper than the limit of {0} levels': '파일의 중첩이 한도인 {0}단계보다 깊습니다',
  'the file has more than the limit of {0} errors, so the rest are not listed':
    '파일의 오류가 한도인 {0}개를 넘어 나머지는 표시하지 않습니다',
  'check that this is the right file, or shorten it': '올바른 파일인지 확인하거나 파일을 줄이세요',
  'check that this is the right file, and correct the listed errors first':
    '올바른 파일인지 확인하고, 표시된 오류부터 고치세요',
  'flatten it, and check that no YAML alias is inside the value that it repeats':
    '중첩을 줄이고, YAML 별칭이 자신이 반복하는 값 안에 있지 않은지 확인하세요',
  '{0} tests are more than the limit of {1} for a policy with {2} rules':
    '테스트 {0}개는 규칙이 {2}개인 정책의 한도인 {1}개를 넘습니다',
  'keep the tests that matter most; they all run whenever the policy is loaded':
    '가장 중요한 테스트만 남기세요. 정책을 읽을 때마다 모든 테스트가 실행됩니다',
  '{0} of {1} tokens, {2} of {3} requests': '토큰 {1}개 중 {0}개, 요청 {3}회 중 {2}회',
  'cost {0} of {1}': '비용 {1} 중 {0}',
  'Model {0} in the last 24 h: {1}': '최근 24시간의 모델 {0}: {1}',
  "The model's daily limit ({0}) is reached, so the rules decide alone":
    '모델의 일일 한도({0})에 도달해 규칙만으로 결정합니다',
  "the model's daily limit is reached, so the rules decide alone": '모델의 일일 한도에 도달해 규칙만으로 결정합니다',
};
